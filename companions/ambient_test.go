package companions_test

import (
	"bytes"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
)

const (
	sidecars = "istio-injection: enabled"
	ambient  = "istio.io/dataplane-mode: ambient"
	waypoint = ambient + ", istio.io/use-waypoint: gate"
	hbone    = `{trustDomain: corp.test, defaultConfig: {proxyMetadata: {ISTIO_META_ENABLE_HBONE: "true"}}}`
	noHBONE  = `{trustDomain: corp.test}`
)

// mixedMesh returns brokers in namespace bus and a client in namespace pay, with those labels.
func mixedMesh(brokers, client string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Namespace, metadata: {name: bus, labels: {%s}}}
---
{apiVersion: v1, kind: Namespace, metadata: {name: pay, labels: {%s}}}
---
{apiVersion: gateway.networking.k8s.io/v1, kind: Gateway, metadata: {name: gate, namespace: bus},
  spec: {gatewayClassName: istio-waypoint, listeners: [{name: mesh, port: 15008, protocol: HBONE}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: log, namespace: bus}, spec: {selector: {app: log}, ports: [{name: tcp, port: 9092}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: nodes, namespace: bus},
  spec: {clusterIP: None, publishNotReadyAddresses: true, selector: {app: log}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
{apiVersion: apps/v1, kind: Deployment, metadata: {name: billing, namespace: pay}, spec: {template: {spec: {serviceAccountName: billing,
  containers: [{name: app, image: billing, env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "log.bus:9092"}]}]}}}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: log, namespace: bus}
spec:
  serviceName: nodes
  replicas: 1
  selector: {matchLabels: {app: log}}
  template:
    metadata: {labels: {app: log}}
    spec:
      serviceAccountName: log
      containers:
        - name: kafka
          image: apache/kafka:4.1.0
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://:9093"}
            - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://log-0.nodes.bus.svc:9092"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@log-0.nodes:9093"}
`, brokers, client)
}

func meshConfig(config string) string {
	return "{apiVersion: v1, kind: ConfigMap, metadata: {name: istio, namespace: istio-system}, data: {mesh: '" + config + "'}}\n"
}

func writeFile(t *testing.T, name, text string) {
	t.Helper()
	if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
}

func sluice(t *testing.T, arguments string) (stdout, stderr string) {
	t.Helper()
	var out, failed bytes.Buffer
	if code := cli.Run(t.Context(), strings.Fields(arguments), strings.NewReader(""), &out, &failed); code > 1 {
		t.Fatalf("%s: exit code %d: %s", arguments, code, failed.String())
	}
	return out.String(), failed.String()
}

func TestPoliciesForEachPairOfModesBlockNoConnection(t *testing.T) {
	for name, test := range map[string]struct {
		brokers, client, config string
		// hidden keeps the mesh config from companions.
		hidden bool
		// strict, allowed and rule are whether the PeerAuthentication, the client's principal and the DestinationRule are written.
		strict, allowed, rule bool
		says                  string
	}{
		"ambient client":             {sidecars, ambient, hbone, false, true, true, true, ""},
		"sidecar without HBONE":      {sidecars, ambient, noHBONE, false, false, false, true, "[companions/no-tunnel]"},
		"HBONE is unknown":           {sidecars, ambient, noHBONE, true, false, false, true, "[companions/mesh-unknown]"},
		"all ambient":                {ambient, ambient, hbone, false, true, true, false, "[companions/ambient]"},
		"trust domain is unknown":    {ambient, ambient, hbone, true, true, true, false, ""},
		"sidecar client of ambient":  {ambient, sidecars, hbone, false, false, false, false, "[companions/no-tunnel]"},
		"client outside the mesh":    {ambient, "", hbone, false, false, false, false, "[companions/client-outside-mesh]"},
		"waypoint":                   {waypoint, ambient, hbone, false, true, false, false, "waypoint bus/gate"},
		"sidecars skip the waypoint": {sidecars + ", istio.io/use-waypoint: gate", sidecars, hbone, false, true, true, true, ""},
	} {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			writeFile(t, "in.yaml", mixedMesh(test.brokers, test.client))
			writeFile(t, "istio.yaml", meshConfig(test.config))
			before, input := connections(t), "."
			if test.hidden {
				input = "in.yaml"
			}
			out, said := sluice(t, "companions --all-clients "+input)
			for text, want := range map[string]bool{
				"kind: PeerAuthentication": test.strict, "/ns/pay/sa/billing": test.allowed, "kind: DestinationRule": test.rule,
				"kind: AuthorizationPolicy": true, "# Not covered: port 9092": !test.allowed, "15008": false,
			} {
				if strings.Contains(out, text) != want {
					t.Errorf("want %q: %t\n%s%s", text, want, out, said)
				}
			}
			if !strings.Contains(said, test.says) {
				t.Errorf("want %q in:\n%s", test.says, said)
			}
			writeFile(t, "out.yaml", out)
			for connection, answer := range connections(t) {
				if answer != before[connection] || answer != "yes" && test.brokers != waypoint {
					t.Errorf("%s was %q and is %q\n%s", connection, before[connection], answer, out)
				}
			}
		})
	}
}

func TestFixReportsAnOpenPortUntilItHasAPolicy(t *testing.T) {
	const rule = "[security/servers-open-to-mesh]"
	t.Chdir(t.TempDir())
	writeFile(t, "in.yaml", mixedMesh(sidecars, "team: pay"))
	writeFile(t, "istio.yaml", meshConfig(hbone))
	report, fixes := sluice(t, "check --complete --fix .")
	if strings.Contains(fixes, ": fixed: any pod") || !strings.Contains(fixes, "incomplete fix: any pod") || !strings.Contains(fixes, "does not cover port 9092") {
		t.Errorf("the fix does not name the open port:\n%s", fixes)
	}
	if !strings.Contains(report, rule) || !strings.Contains(report, "port 9092") {
		t.Errorf("the finding is gone:\n%s", report)
	}

	text, err := os.ReadFile("in.yaml")
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, "in.yaml", strings.Replace(string(text), "team: pay", ambient, 1))
	report, fixes = sluice(t, "check --complete --fix .")
	if !strings.Contains(fixes, ": fixed: any pod") || strings.Contains(report, rule) {
		t.Errorf("the policy was not completed:\n%s%s", fixes, report)
	}
}
