package surroundings

import "github.com/sluice-dev/sluice/document"

// Serves reports whether a Service selects a pod with these labels. A Service without a selector
// selects nothing.
func Serves(service Object, pod *document.Node) bool {
	selector := service.Root.At("spec", "selector")
	return len(selector.Entries()) > 0 && HasLabels(pod, selector)
}

// Headless reports whether a Service has no cluster IP, so that its name resolves to its pods.
func Headless(service Object) bool {
	return service.Root.At("spec", "clusterIP").Text() == "None"
}

// RemoteCopyLabel marks a Service that only makes a name resolve in another cluster of the mesh.
const RemoteCopyLabel = "sluice.dev/remote-copy"

// RemoteCopy stands for Services with RemoteCopyLabel. Files index them under this kind, so that the
// manifests of two clusters do not define one Service twice.
var RemoteCopy = Kind{"sluice.dev", "RemoteCopy"}

// ServicePorts summarizes the ports of a Service in a manifest. It is kept for every Service, so
// that cross-namespace lookups need not unpack documents.
type ServicePorts struct {
	Namespace string
	Headless  bool
	Ports     []int
}

// Offers returns the ports of all Services with a name. It may have conflicting entries for one
// namespace.
func (f *Files) Offers(name string) []ServicePorts { return f.offers[name] }

func (f *Files) addOffer(name, namespace string, service Object) {
	offer := ServicePorts{Namespace: namespace, Headless: Headless(service)}
	for _, port := range service.Root.At("spec", "ports").Items() {
		number, _ := port.Get("port").Int()
		offer.Ports = append(offer.Ports, int(number))
	}
	f.offers[name] = append(f.offers[name], offer)
}
