package operated

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// InferredAnnotation marks a policy that is in no manifest. Its value is the assumption that it rests on.
// The API server would reject this key, so no real object has it.
const InferredAnnotation = "inferred from"

// RESTAPI is what an operator creates for the REST API of Connect workers.
type RESTAPI struct {
	Port int
	// Managed is true if the operator calls the API to manage the connectors. Policies then holds the
	// NetworkPolicy that admits only the operator and the workers, and Managers the operator's visible workloads.
	Managed  bool
	Policies []surroundings.Object
	Managers []Installed
	// Selector has the labels of the workers' pods.
	Selector *document.Node
	Service  surroundings.Object
}

// Installed is a workload or pod that runs an operator.
type Installed struct {
	surroundings.Object
	// Namespace is empty if neither the object nor the caller names one.
	Namespace string
}

// Text returns a string entry of a mapping.
func Text(key, value string) *document.Node { return document.NewString(value).WithKey(key) }

// Number returns an integer entry of a mapping.
func Number(key string, value int) *document.Node {
	return document.NewNumber(int64(value)).WithKey(key)
}

// Merge merges lists of labels or annotations. Earlier lists take precedence.
func Merge(lists ...[]*document.Node) *document.Node {
	var all []*document.Node
	seen := map[string]bool{}
	for _, entry := range slices.Concat(lists...) {
		if !seen[entry.Key] {
			seen[entry.Key], all = true, append(all, entry)
		}
	}
	return document.View(all...)
}

// Template is what the resource sets in the pods of a group. Annotations may be nil.
type Template struct {
	Labels, Annotations *document.Node
	Account             string
}

// Add builds the pod of a group, and appends the group.
func (l *Layout) Add(g *Group, t Template, ports []Port) {
	metadata := []*document.Node{Text("name", g.Workload.Name), Text("namespace", l.Object.Namespace), t.Labels.WithKey("labels")}
	if t.Annotations != nil {
		metadata = append(metadata, t.Annotations.As("annotations"))
	}
	var items []*document.Node
	for i := range ports {
		items = append(items, document.View(Text("name", ports[i].Name), Number("containerPort", ports[i].Number)))
	}
	container := document.View(Text("name", string(g.Component)), document.NewSequence(items...).WithKey("ports"))
	spec := document.View(Text("serviceAccountName", t.Account), document.NewSequence(container).WithKey("containers"))
	g.Pod = document.View(Text("apiVersion", "v1"), Text("kind", "Pod"), document.View(metadata...).WithKey("metadata"), spec.WithKey("spec"))
	l.Groups = append(l.Groups, g)
}

// Service builds a Service in the resource's namespace. A headless one also publishes pods that are not ready.
func (l *Layout) Service(name string, labels, selector *document.Node, headless bool, ports ...Port) surroundings.Object {
	var items []*document.Node
	for i := range ports {
		port := &ports[i]
		items = append(items, document.View(Text("name", port.Name), Number("port", port.Number), Number("targetPort", port.Number), Text("protocol", "TCP")))
	}
	spec := []*document.Node{selector.WithKey("selector"), document.NewSequence(items...).WithKey("ports")}
	if headless {
		spec = append(spec, Text("clusterIP", "None"), document.NewBool(true).WithKey("publishNotReadyAddresses"))
	}
	metadata := document.View(Text("name", name), Text("namespace", l.Object.Namespace), labels.WithKey("labels"))
	return surroundings.Object{Root: document.View(Text("apiVersion", "v1"), Text("kind", "Service"), metadata.WithKey("metadata"), document.View(spec...).WithKey("spec"))}
}
