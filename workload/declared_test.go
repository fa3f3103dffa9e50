package workload_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// declaring returns a pod with the given annotations and containers.
func declaring(annotations, containers string) string {
	return fmt.Sprintf(`{apiVersion: v1, kind: Pod, metadata: {name: p, annotations: {%s}}, spec: {containers: [%s]}}`, annotations, containers)
}

func TestRoleAnnotation(t *testing.T) {
	const private = `{name: app, image: "registry.example.com/team/x:1"}`
	for _, test := range []struct {
		name, annotations, containers string
		want                          expectation
	}{
		{"a broker", `sluice.dev/role: broker`, private,
			expectation{"private-image", catalogue.Broker, false, false, "", workload.Unclear}},
		{"a controller", `sluice.dev/role: controller`, private,
			expectation{"private-image", catalogue.Controller, true, true, "", workload.Unclear}},
		{"both", `sluice.dev/role: "controller, broker"`, private,
			expectation{"private-image", catalogue.Broker, true, true, "", workload.Unclear}},
		{"ZooKeeper", `sluice.dev/role: zookeeper`, private,
			expectation{"private-image", catalogue.ZooKeeper, false, false, "", workload.Unclear}},
		{"a client", `sluice.dev/role: client`, private,
			expectation{"private-image", catalogue.Client, false, false, "", workload.Unclear}},
		{"the container by name", `sluice.dev/role: connect, sluice.dev/container: app`, `{name: logs, image: x},` + private,
			expectation{"private-image", catalogue.Connect, false, false, "", workload.Unclear}},
		{"kubectl's default container", `sluice.dev/role: connect, kubectl.kubernetes.io/default-container: app`, `{name: logs, image: x},` + private,
			expectation{"private-image", catalogue.Connect, false, false, "", workload.Unclear}},
		{"with a sidecar", `sluice.dev/role: broker`, `{name: istio-proxy, image: "istio/proxyv2:1.31.0"},` + private,
			expectation{"private-image", catalogue.Broker, false, false, "", workload.Unclear}},
		{"a known image with a custom command", `sluice.dev/role: broker`, `{name: app, image: "bitnami/kafka:3.9.0", command: [/company/start]}`,
			expectation{"bitnami-kafka", catalogue.Broker, false, false, "3.9.0", workload.Unclear}},
		{"a known image of another product", `sluice.dev/role: connect`, `{name: app, image: "bitnami/zookeeper:3.9.0", command: [/company/start]}`,
			expectation{"private-image", catalogue.Connect, false, false, "", workload.Unclear}},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := documenttest.Parse(t, declaring(test.annotations, test.containers))
			found := recognize(root)
			if found == nil || len(found.Processes) != 1 {
				t.Fatalf("recognized %+v", found)
			}
			expect(t, found.Processes[0], test.want)
			if wrong := workload.Misdeclared(root, found); wrong != nil {
				t.Errorf("unexpected problem: %s", wrong.Message)
			}
			if route := found.Processes[0].Route("a", "b"); route.Kind != workload.RouteNone || route.Instead == "" {
				t.Errorf("has the route %+v", route)
			}
		})
	}
}

// The wait-for annotation works without a role annotation.
func TestAPodThatWaitsIsAClient(t *testing.T) {
	const waits, two = `sluice.dev/wait-for: "kafka:9092"`, `{name: app, image: x}, {name: logs, image: y}`
	for _, test := range []struct{ name, annotations, containers, container string }{
		{"one container", waits, `{name: app, image: x}`, "app"},
		{"several", waits, two, "app"},
		{"several containers with a default container", waits + `, kubectl.kubernetes.io/default-container: logs`, two, "logs"},
		{"a missing default container", waits + `, kubectl.kubernetes.io/default-container: lgos`, two, "app"},
		{"with a sidecar and a gate", waits, `{name: istio-proxy, image: x}, {name: sluice-gate, image: x}, ` + two, "app"},
		{"tools in an image of Kafka", waits, `{name: app, image: "bitnami/kafka:3.9.0", command: [kafka-console-consumer.sh, --topic, orders]}`, "app"},
		{"a malformed annotation", `sluice.dev/wait-for: []`, `{name: app, image: x}`, "app"},
	} {
		t.Run(test.name, func(t *testing.T) {
			found := recognize(documenttest.Parse(t, declaring(test.annotations, test.containers)))
			if found == nil || len(found.Processes) != 1 || found.Processes[0].Name() != test.container {
				t.Fatalf("recognized %+v", found)
			}
			expect(t, found.Processes[0], expectation{"private-image", catalogue.Client, false, false, "", workload.Unclear})
		})
	}
	for _, test := range []struct {
		name, annotations, containers string
		roles                         []catalogue.Role
	}{
		{"a recognized image", waits, `{name: logs, image: y}, {name: app, image: "debezium/connect:2.7"}`, []catalogue.Role{catalogue.Connect}},
		{"a declared role", waits + `, sluice.dev/role: connect`, `{name: app, image: x}`, []catalogue.Role{catalogue.Connect}},
		{"an invalid role", waits + `, sluice.dev/role: brokre`, `{name: app, image: x}`, nil},
		{"no container", waits, `{name: istio-proxy, image: x}`, nil},
	} {
		t.Run(test.name, func(t *testing.T) {
			var roles []catalogue.Role
			if found := recognize(documenttest.Parse(t, declaring(test.annotations, test.containers))); found != nil {
				for _, process := range found.Processes {
					roles = append(roles, process.Role)
				}
			}
			if !slices.Equal(roles, test.roles) {
				t.Errorf("got %v, want %v", roles, test.roles)
			}
		})
	}
}

func TestRoleAnnotationFillsInUnknownRoles(t *testing.T) {
	found := recognize(documenttest.Parse(t, declaring(`sluice.dev/role: controller`, `{name: app, image: x, command: [kafka-server-start.sh, /etc/kafka/server.properties]}`)))
	expect(t, found.Processes[0], expectation{"plain-kafka", catalogue.Controller, true, true, "", workload.NoContract})
	if route := found.Processes[0].Route("a", "b"); route.Kind != workload.RouteArgument {
		t.Errorf("has the route %+v", route)
	}
}

func TestInvalidRoleAnnotationsAreReported(t *testing.T) {
	const two = `{name: app, image: x}, {name: logs, image: y}`
	for _, test := range []struct{ name, annotations, containers, want string }{
		{"no role", `sluice.dev/role: brokre`, `{name: app, image: x}`, `sluice.dev/role is "brokre", which is not a valid role: use one of zookeeper, controller, broker,`},
		{"an empty role", `sluice.dev/role: ""`, `{name: app, image: x}`, `is "", which is not a valid role`},
		{"a non-string role", `sluice.dev/role: [broker]`, `{name: app, image: x}`, `is ["broker"], which is not a valid role`},
		{"two incompatible roles", `sluice.dev/role: "broker,zookeeper"`, `{name: app, image: x}`, `which is not a valid role`},
		{"several containers", `sluice.dev/role: broker`, two, `set sluice.dev/container to the one with the role broker: one of app, logs`},
		{"a missing container", `sluice.dev/role: broker, sluice.dev/container: ap`, two, `sluice.dev/container is "ap", but there is no such container: use one of app, logs`},
		{"a container without a role", `sluice.dev/container: app`, two, `sluice.dev/container has no effect without sluice.dev/role`},
		{"the proxy", `sluice.dev/role: broker, sluice.dev/container: istio-proxy`, `{name: istio-proxy, image: x}, {name: app, image: x}`, `there is no such container: use one of app`},
	} {
		t.Run(test.name, func(t *testing.T) {
			root := documenttest.Parse(t, declaring(test.annotations, test.containers))
			found := recognize(root)
			if found != nil {
				t.Errorf("recognized %+v", found.Processes[0])
			}
			wrong := workload.Misdeclared(root, found)
			if wrong == nil {
				t.Fatal("no problem reported")
			}
			if wrong.Reason != verdict.RoleInvalid || !strings.Contains(wrong.Message, test.want) || wrong.Near == nil {
				t.Errorf("got %+v\nwant %s", wrong, test.want)
			}
		})
	}
}

func TestRecognitionOverridesTheRoleAnnotation(t *testing.T) {
	for _, test := range []struct{ role, container, want string }{
		{"connect", `{name: app, image: "bitnami/zookeeper:3.9.0"}`, "container app has the role connect, but it was recognized as zookeeper (Bitnami ZooKeeper)"},
		{"broker", `{name: app, image: "apache/kafka:3.9.0", env: [{name: KAFKA_PROCESS_ROLES, value: controller}]}`, "has the role broker, but it was recognized as controller"},
	} {
		root := documenttest.Parse(t, declaring("sluice.dev/role: "+test.role, test.container))
		wrong := workload.Misdeclared(root, recognize(root))
		if wrong == nil || wrong.Reason != verdict.RoleContradicted || !strings.Contains(wrong.Message, test.want) {
			t.Errorf("%s: got %+v\nwant %s", test.container, wrong, test.want)
		}
	}
}
