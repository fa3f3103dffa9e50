package agreement

import (
	"fmt"
	"math/rand/v2"
	"strings"
)

// setup is a Kafka cluster in the namespace bus, and clients in the namespace shop. The fields of a
// style change how it is written, and not what it means.
type setup struct {
	clients []client
	// objects are policies and other objects that affect connections.
	objects []string
}

type client struct {
	// service and port are those of its bootstrap address.
	service string
	port    int
	// metadata, spec and env are fields of its pod in flow style, each with a leading comma.
	metadata, spec, env string
}

type style struct {
	// suffix completes SERVICE.NAMESPACE.
	suffix string
	// order shuffles the objects unless it is 0.
	order uint64
}

func pick[T any](r *rand.Rand, choices ...T) T { return choices[r.IntN(len(choices))] }

func randomSetup(seed uint64) (s setup) {
	r := rand.New(rand.NewPCG(seed, 0))
	for range 1 + r.IntN(3) {
		s.clients = append(s.clients, client{
			service: pick(r, "entry", "entry", "entry", "node", "node", "entyr"),
			port:    pick(r, 9092, 9092, 9092, 9092, 9092, 9093),
			metadata: pick(r, "", "", "", "",
				`, annotations: {traffic.sidecar.istio.io/excludeOutboundPorts: "9092"}`,
				`, annotations: {traffic.sidecar.istio.io/includeOutboundIPRanges: ""}`,
				`, annotations: {sidecar.istio.io/inject: "false"}`),
			spec: pick(r, "", "", "", "", "", ", securityContext: {runAsUser: 1337}"),
			env:  pick(r, "", "", "", "", "", ", {name: KAFKA_SECURITY_PROTOCOL, value: SASL_SSL}"),
		})
	}
	for _, object := range []string{
		`{apiVersion: networking.istio.io/v1, kind: Sidecar, metadata: {name: default, namespace: shop}, spec: {egress: [{hosts: ["./*", "istio-system/*"]}]}}`,
		`{apiVersion: security.istio.io/v1, kind: PeerAuthentication, metadata: {name: default, namespace: bus}, spec: {mtls: {mode: STRICT}}}`,
		`{apiVersion: security.istio.io/v1, kind: AuthorizationPolicy, metadata: {name: not-first, namespace: bus}, spec: {action: DENY, rules: [{from: [{source: {principals: [cluster.local/ns/shop/sa/client-0]}}], to: [{operation: {ports: ["9092"]}}]}]}}`,
	} {
		if r.IntN(6) == 0 {
			s.objects = append(s.objects, object)
		}
	}
	return s
}

const nodes = `apiVersion: apps/v1
kind: StatefulSet
metadata: {name: node, namespace: bus}
spec:
  serviceName: node
  replicas: 3
  podManagementPolicy: Parallel
  selector: {matchLabels: {app: node}}
  template:
    metadata: {labels: {app: node}}
    spec:
      serviceAccountName: node
      containers:
        - name: kafka
          image: apache/kafka:4.3.1
          env:
            - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_NODE_ID, valueFrom: {fieldRef: {fieldPath: "metadata.labels['apps.kubernetes.io/pod-index']"}}}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "CLIENTS://:9092,CONTROLLER://:9093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "CLIENTS://$(POD).node.bus%[1]s:9092"}
            - {name: KAFKA_LISTENER_SECURITY_PROTOCOL_MAP, value: "CLIENTS:PLAINTEXT,CONTROLLER:PLAINTEXT"}
            - {name: KAFKA_INTER_BROKER_LISTENER_NAME, value: CLIENTS}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@node-0.node.bus%[1]s:9093,1@node-1.node.bus%[1]s:9093,2@node-2.node.bus%[1]s:9093"}`

const application = `apiVersion: apps/v1
kind: Deployment
metadata: {name: client-%[1]d, namespace: shop}
spec:
  selector: {matchLabels: {app: client-%[1]d}}
  template:
    metadata: {labels: {app: client-%[1]d}%[2]s}
    spec: {serviceAccountName: client-%[1]d%[3]s, containers: [{name: app, image: example.com/app:1, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "%[4]s"}%[5]s]}]}`

func (s setup) manifests(in style) string {
	const service = "apiVersion: v1\nkind: Service\nmetadata: {name: %s, namespace: bus}\n" +
		"spec: {%sselector: {app: node}, ports: [{name: tcp-kafka, port: 9092}, {name: tcp-controller, port: 9093}]}"
	all := []string{
		fmt.Sprintf(nodes, in.suffix),
		fmt.Sprintf(service, "node", "clusterIP: None, publishNotReadyAddresses: true, "), fmt.Sprintf(service, "entry", ""),
	}
	for _, namespace := range []string{"bus", "shop"} {
		all = append(all, "apiVersion: v1\nkind: Namespace\nmetadata: {name: "+namespace+", labels: {istio-injection: enabled}}")
	}
	for i, c := range s.clients {
		all = append(all, fmt.Sprintf(application, i, c.metadata, c.spec, fmt.Sprintf("%s.bus%s:%d", c.service, in.suffix, c.port), c.env))
	}
	for _, object := range s.objects {
		all = append(all, "# in flow style\n"+object)
	}
	if in.order != 0 {
		rand.New(rand.NewPCG(in.order, 1)).Shuffle(len(all), func(i, j int) { all[i], all[j] = all[j], all[i] })
	}
	return strings.Join(all, "\n---\n") + "\n"
}
