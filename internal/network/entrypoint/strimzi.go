package entrypoint

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// routerPort is the port that Strimzi expects of ingress controllers and routers.
const routerPort = 443

// OfListener returns the entry points that Strimzi creates for one Service of a listener: that of a broker
// pod, or the bootstrap Service if pod is empty. It returns none if the Service itself declares them.
func OfListener(kafka surroundings.Object, l strimzi.Listener, pod string, service mesh.Host) []*Point {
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
