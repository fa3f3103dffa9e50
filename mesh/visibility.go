package mesh

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/surroundings"
)

// ExportAnnotation limits the namespaces whose proxies know a Service.
const ExportAnnotation = "networking.istio.io/exportTo"

// Exported reports whether proxies in the namespace to see a Service, ServiceEntry or
// VirtualService in the namespace from. node is the deciding field of the object, or nil if the
// mesh's default decides (IsServiceVisible in pilot/pkg/model).
func Exported(config surroundings.Mesh, object *document.Node, from, to string) (exported bool, node *document.Node) {
	kind, fallback := surroundings.KindOf(object), "defaultServiceExportTo"
	if kind == surroundings.VirtualService {
		fallback = "defaultVirtualServiceExportTo"
	}
	node = object.At("spec", "exportTo")
	list := textsOf(node)
	if kind == surroundings.Service {
		node = object.At("metadata", "annotations", ExportAnnotation)
		list = strings.FieldsFunc(node.Text(), func(r rune) bool { return r == ',' || r == ' ' })
	}
	if len(list) == 0 {
		list, node = textsOf(config.Config.Get(fallback)), nil
	}
	return len(list) == 0 || slices.Contains(list, "*") || slices.Contains(list, to) || from == to && slices.Contains(list, "."), node
}

func textsOf(list *document.Node) []string {
	return strs.Of(list.Items(), func(item *document.Node) string { return item.Value })
}
