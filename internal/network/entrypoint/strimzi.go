package entrypoint

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// routerPort is the port that Strimzi expects of ingress controllers and routers.
const routerPort = 443

// Created is what an operator creates to expose one listener of a broker.
type Created struct {
	// Service selects only that broker. It is empty for a listener inside the cluster.
	Service  string
	NodePort bool
}

// CreatedFor returns that for a pod of a cluster. ok is false unless resource declares a listener on the port.
func CreatedFor(resource *document.Node, cluster, pod string, port int) (c Created, ok bool) {
	for _, l := range listeners(resource) {
		if l.Port == port {
			if !l.InCluster() {
				c = Created{l.ServiceOf(cluster, pod), l.Type == "nodeport"}
			}
			return c, true
		}
	}
	return c, false
}

func listeners(resource *document.Node) []strimzi.Listener {
	if surroundings.KindOf(resource) != surroundings.StrimziKafka {
		return nil
	}
	return strimzi.Listeners(resource)
}

// Collector gathers the entry points that operators create for brokers, once for each Service.
type Collector struct {
	Points []*Point
	seen   map[[2]string]bool
}

// Add adds those of one pod of a cluster, and those of the cluster's bootstrap Services.
func (c *Collector) Add(ctx context.Context, state surroundings.Surroundings, resource surroundings.Object, cluster verdict.Object, pod string) {
	if c.seen == nil {
		c.seen = map[[2]string]bool{}
	}
	for _, l := range listeners(resource.Root) {
		for _, pod := range []string{"", pod} {
			name := l.ServiceOf(cluster.Name, pod)
			if l.InCluster() || c.seen[[2]string{cluster.Namespace, name}] {
				continue
			}
			c.seen[[2]string{cluster.Namespace, name}] = true
			if service, known := state.Object(ctx, surroundings.Service, cluster.Namespace, name); known == surroundings.Found {
				c.Points = append(c.Points, ofListener(resource, l, pod, mesh.Host{Service: service, Namespace: cluster.Namespace, Name: name})...)
			}
		}
	}
}

// ofListener returns the entry points that Strimzi creates for one Service of a listener: that of a broker
// pod, or the bootstrap Service if pod is empty. It returns none if the Service itself declares them.
func ofListener(kafka surroundings.Object, l strimzi.Listener, pod string, service mesh.Host) []*Point {
	configuration, own := l.Node.Get("configuration"), l.ServiceConfig(pod)
	point := Point{Service: service, ServicePort: l.Port, In: kafka, Node: l.Node}
	if kind, ok := map[string]Kind{"ingress": Ingress, "route": Route, "tlsroute": TLSRoute}[l.Type]; ok {
		point.Kind, point.Port, point.Class = kind, routerPort, configuration.Get("class")
		if host := l.Host(pod); host != "" {
			point.Hosts = []string{host}
		}
		return []*Point{&point}
	}
	if len(OfService(service)) > 0 || pod == "" && configuration.Get("createBootstrapService").Text() == "false" {
		return nil
	}
	return exposed{
		serviceType: map[string]string{"nodeport": "NodePort", "loadbalancer": "LoadBalancer"}[l.Type],
		own:         own, shared: configuration, nodePort: own.Get("nodePort"), annotations: own.Get("annotations"),
	}.points(point)
}

// Nginx is a container of the ingress-nginx controller.
type Nginx struct {
	// Class is the class of the Ingresses that it serves.
	Class string
	// Passthrough is true if it has --enable-ssl-passthrough. Arguments holds its flags.
	Passthrough bool
	Arguments   *document.Node
}

// ReadNginx returns the controller in a pod, or nil.
func ReadNginx(pod *document.Node) *Nginx {
	for _, container := range pod.At("spec", "containers").Items() {
		found, runs := Nginx{Class: "nginx", Arguments: cmp.Or(container.Get("args"), container)}, false
		for _, word := range slices.Concat(container.Get("command").Items(), container.Get("args").Items()) {
			switch flag, value, _ := strings.Cut(word.Text(), "="); flag {
			case "/nginx-ingress-controller":
				runs = true
			case "--ingress-class":
				found.Class = value
			case "--enable-ssl-passthrough":
				found.Passthrough = value != "false"
			}
		}
		if runs {
			return &found
		}
	}
	return nil
}
