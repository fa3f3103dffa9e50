package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"text/tabwriter"
	"time"
)

// The numbers of clients that are compared, and how many share a namespace.
const fewClients, manyClients, clientsPerNamespace = 200, 2000, 10

// shape is a way to admit many clients to one Kafka cluster.
type shape struct {
	title string
	// perPolicy is the number of clients in each AuthorizationPolicy.
	perPolicy int
	// routed is true if clients also have DestinationRules and Sidecars.
	routed bool
}

var shapes = []shape{
	{"one policy for all clients, as companions writes it", manyClients, false},
	{"a policy per namespace", clientsPerNamespace, true},
	{"a policy per client", 1, true},
}

const growthBrokers = `apiVersion: v1
kind: Namespace
metadata: {name: stream, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Service
metadata: {name: log, namespace: stream}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: log}
  ports: [{name: tcp-clients, port: 9092}, {name: tcp-quorum, port: 9093}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: log, namespace: stream}
spec:
  serviceName: log
  replicas: 3
  selector: {matchLabels: {app: log}}
  template:
    metadata: {labels: {app: log}}
    spec:
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,QUORUM://:9093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://$(NAME).log.stream.svc:9092"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: QUORUM}
            - {name: KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, value: "log.stream.svc:9093"}
`

const growthClient = `---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: %[2]s}
spec:
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec:
      serviceAccountName: %[1]s
      containers:
        - name: app
          image: registry.example/%[1]s:1
          env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "log.stream:9092"}]
---
apiVersion: v1
kind: Service
metadata: {name: %[1]s, namespace: %[2]s}
spec: {selector: {app: %[1]s}, ports: [{name: http, port: 80}]}
`

// manifests returns a Kafka cluster and its clients, all of which can connect.
func (s shape) manifests(clients int) string {
	var text strings.Builder
	istio := func(group, kind, name, namespace, spec string) {
		fmt.Fprintf(&text, "---\napiVersion: %s.istio.io/v1\nkind: %s\nmetadata: {name: %s, namespace: %s}\nspec: %s\n", group, kind, name, namespace, spec)
	}
	text.WriteString(growthBrokers)
	principals := []string{"cluster.local/ns/stream/sa/default"}
	for i := range clients {
		name, namespace := fmt.Sprintf("client-%d", i), fmt.Sprintf("group-%d", i/clientsPerNamespace)
		if i%clientsPerNamespace == 0 {
			fmt.Fprintf(&text, "---\napiVersion: v1\nkind: Namespace\nmetadata: {name: %s, labels: {istio-injection: enabled}}\n", namespace)
		}
		fmt.Fprintf(&text, growthClient, name, namespace)
		if s.routed {
			istio("networking", "DestinationRule", name, namespace, "{host: "+name+", trafficPolicy: {tls: {mode: ISTIO_MUTUAL}}}")
		}
		if s.routed && i%clientsPerNamespace == 0 {
			istio("networking", "Sidecar", "default", namespace, `{egress: [{hosts: ["./*", "stream/*"]}]}`)
		}
		if principals = append(principals, "cluster.local/ns/"+namespace+"/sa/"+name); (i+1)%s.perPolicy == 0 || i+1 == clients {
			istio("security", "AuthorizationPolicy", name, "stream", "{selector: {matchLabels: {app: log}}, rules: [{from: [{source: {principals: ["+strings.Join(principals, ", ")+"]}}]}]}")
			principals = nil
		}
	}
	return text.String()
}

// growth is the CPU time of check for few and many clients, and that of kubeconform for many.
type growth struct{ few, many, kubeconform time.Duration }

// measureGrowth returns the medians for each shape.
func measureGrowth(ctx context.Context, p programs, e effort) (all []growth, err error) {
	directory, err := os.MkdirTemp("", "sluice-bench-")
	if err != nil {
		return nil, err
	}
	defer func() { _ = os.RemoveAll(directory) }()
	schemas, err := writeSchemas(directory, p.schemas)
	if err != nil {
		return nil, fmt.Errorf("the schemas for kubeconform: %w", err)
	}
	for _, s := range shapes {
		var one growth
		file := filepath.Join(directory, "clients.yaml")
		for _, run := range []struct {
			into    *time.Duration
			clients int
			check   check
		}{
			{&one.few, fewClients, check{s.title, []string{p.sluice, "check", file}, "1 file,"}},
			{&one.many, manyClients, check{s.title, []string{p.sluice, "check", file}, "1 file,"}},
			{&one.kubeconform, manyClients, check{s.title, []string{
				p.kubeconform, "-strict", "-summary", "-skip", "Namespace,AuthorizationPolicy,DestinationRule,Sidecar", "-kubernetes-version", kubernetesVersion, "-schema-location", schemas, file,
			}, "Invalid: 0, Errors: 0"}},
		} {
			if err := os.WriteFile(file, []byte(s.manifests(run.clients)), 0o600); err != nil {
				return nil, err
			}
			if *run.into, err = run.check.medianCPU(ctx, e.runs); err != nil {
				return nil, fmt.Errorf("%s: %w", s.title, err)
			}
		}
		all = append(all, one)
	}
	return all, nil
}

func (c check) medianCPU(ctx context.Context, runs int) (time.Duration, error) {
	all := make([]usage, runs)
	for i := range all {
		var err error
		if all[i], err = c.run(ctx); err != nil {
			return 0, err
		}
	}
	return time.Duration(medianOf(all, func(u usage) float64 { return float64(u.CPU) })), nil
}

// printGrowth writes the results and their goals.
func printGrowth(to io.Writer, all []growth) error {
	table := tabwriter.NewWriter(to, 0, 0, 2, ' ', tabwriter.AlignRight)
	fmt.Fprintf(table, "\n%-*s\t%d clients\t%d clients\tkubeconform\t\n", titleWidth, "sluice check, CPU ms", fewClients, manyClients)
	var grows, compared float64
	for i, one := range all {
		fmt.Fprintf(table, "%-*s\t%s\t%s\t%s\t\n", titleWidth, shapes[i].title, milliseconds(one.few), milliseconds(one.many), milliseconds(one.kubeconform))
		grows, compared = max(grows, ratio(one.many, one.few)), max(compared, ratio(one.many, one.kubeconform))
	}
	if err := table.Flush(); err != nil {
		return err
	}
	return writeGoals(to, []goal{
		{"ten times the clients take at most 12 times the CPU", grows, 12},
		{"2,000 clients take no more CPU than kubeconform, which skips Istio's kinds", compared, 1},
	})
}
