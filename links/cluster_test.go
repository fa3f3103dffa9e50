package links_test

import (
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// shop has Kafka in the namespace events and two clients in the namespace shop. legacy has no
// sidecar.
const shop = `
apiVersion: v1
kind: Namespace
metadata: {name: events, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Namespace
metadata: {name: shop, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Service
metadata: {name: kafka, namespace: events}
spec: {clusterIP: 10.96.0.7, selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]}
---
apiVersion: v1
kind: Service
metadata: {name: brokers, namespace: events}
spec: {clusterIP: None, selector: {app: kafka}, ports: [{name: tcp-kafka, port: 9092}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka, namespace: events}
spec:
  template:
    metadata: {labels: {app: kafka}}
    spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: orders, namespace: shop}
spec:
  template:
    metadata: {labels: {app: orders}}
    spec: {serviceAccountName: orders, containers: [{name: orders, image: "orders:1"}]}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: legacy, namespace: shop}
spec:
  template:
    metadata: {labels: {app: legacy, sidecar.istio.io/inject: "false"}}
    spec: {containers: [{name: legacy, image: "legacy:1"}]}
`

// oldBrokers adds Kafka pods without a sidecar.
const oldBrokers = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka-old, namespace: events}
spec:
  template:
    metadata: {labels: {app: kafka, sidecar.istio.io/inject: "false"}}
    spec: {containers: [{name: kafka, image: "apache/kafka:4.1.0"}]}
`

// elsewhere is a client in a namespace that no manifest describes.
const elsewhere = `
apiVersion: apps/v1
kind: Deployment
metadata: {name: stranger, namespace: elsewhere}
spec: {template: {spec: {containers: [{name: stranger, image: "stranger:1"}]}}}
`

// cluster holds the state of a set of manifests, and their workloads by name.
type cluster struct {
	t     *testing.T
	state surroundings.Surroundings
	ends  map[string]*links.End
	all   []*links.End
}

// clusterOf loads manifests and treats them as complete.
func clusterOf(t *testing.T, manifests ...string) *cluster {
	t.Helper()
	c := &cluster{t: t, state: surroundingstest.Whole{Files: surroundingstest.Files(t, manifests...)}, ends: map[string]*links.End{}}
	for _, text := range manifests {
		for doc, err := range document.Read(document.NewFile("cluster.yaml", []byte(text))) {
			if err != nil {
				t.Fatal(err)
			}
			if end := links.NewEnd(t.Context(), surroundings.Object{Root: doc.Root, Document: doc}, "", c.state); end != nil {
				c.ends[end.Object.Name] = end
				c.all = append(c.all, end)
			}
		}
	}
	return c
}

// inPart treats the manifests as incomplete.
func (c *cluster) inPart() *cluster {
	c.state = c.state.(surroundingstest.Whole).Files
	return c
}

// target returns a Service port in the namespace events.
func (c *cluster) target(service string, port int) *links.Target {
	c.t.Helper()
	found, _ := c.state.Object(c.t.Context(), surroundings.Service, "events", service)
	if found.Root == nil {
		c.t.Fatalf("Service %s not found", service)
	}
	target := &links.Target{Service: mesh.Host{Service: found, Namespace: "events", Name: service}, Port: port, Number: port}
	for _, end := range c.all {
		if end.Object.Namespace == "events" && surroundings.Serves(found, end.Pod.At("metadata", "labels")) {
			target.Pods = append(target.Pods, end)
		}
	}
	return target
}
