package surroundings

import "github.com/sluice-dev/sluice/document"

// Serves reports whether a Service selects a pod with these labels. One without a selector,
// whose endpoints somebody else keeps, selects none.
func Serves(service Object, pod *document.Node) bool {
	selector := service.Root.At("spec", "selector")
	return len(selector.Entries()) > 0 && HasLabels(pod, selector)
}

// Headless reports whether a Service has no address of its own, so that its name
// means its pods.
func Headless(service Object) bool {
	return service.Root.At("spec", "clusterIP").Text() == "None"
}

// ServicePorts is what a document says of a Service, as far as its ports go. It is kept of each, so that whoever asks for
// those of all namespaces needs no trees.
type ServicePorts struct {
	Namespace string
	Headless  bool
	Ports     []int
}

// Offers returns those of the Services of a name. Two of one namespace may disagree.
func (f *Files) Offers(name string) []ServicePorts { return f.offers[name] }

func (f *Files) addOffer(name, namespace string, service Object) {
	offer := ServicePorts{Namespace: namespace, Headless: Headless(service)}
	for _, port := range service.Root.At("spec", "ports").Items() {
		number, _ := port.Get("port").Int()
		offer.Ports = append(offer.Ports, int(number))
	}
	f.offers[name] = append(f.offers[name], offer)
}
