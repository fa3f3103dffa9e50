package surroundings

import (
	"bytes"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
)

// ContextExport is the kind of the first document in an export. Its fields listed and forbidden name
// the kinds whose objects are all in the export, and those that are omitted for lack of permission.
var ContextExport = Kind{"sluice.dev", "ContextExport"}

// runningServers is the kind of the last document in an export, which internal/model/running writes and reads.
var runningServers = Kind{ContextExport.Group, "RunningServers"}

// ExportedKinds returns the kinds that an export holds in addition to namespaces and the mesh config.
func ExportedKinds() []Kind {
	return append([]Kind{DestinationRule, EnvoyFilter, LimitRange, PeerAuthentication, PodDisruptionBudget, Service, ServiceAccount, Sidecar}, ConnectionKinds...)
}

// Qualified returns the kind's name with its group, as in Sidecar.networking.istio.io.
func (k Kind) Qualified() string { return strings.TrimSuffix(k.Name+"."+k.Group, ".") }

// Resource returns the name of the kind in RBAC rules, as in sidecars.networking.istio.io.
func (k Kind) Resource() string {
	name := strings.ToLower(k.Name)
	if stem, ok := strings.CutSuffix(name, "y"); ok && !strings.HasSuffix(stem, "a") {
		name = stem + "ie"
	}
	return strings.TrimSuffix(name+"s."+k.Group, ".")
}

// routingKinds are the kinds that the second release added to exports.
var routingKinds = []Kind{Gateway, ServiceEntry, Sidecar, VirtualService}

// export is a file that is, or may be, the output of "sluice context export".
type export struct {
	file string
	// header is the ContextExport, or nil in the output of earlier releases. Those are recognized by
	// their shape: sorted keys, and no metadata but names.
	header *document.Node
	// certain is true if the file has an object that nobody writes by hand. mixed is true if it has
	// one of another shape.
	certain, mixed bool
	// scopes holds the scopes of the objects that have that shape.
	scopes map[scope]bool
	// routed is true if it has objects of routingKinds. forbidden holds those that a comment says
	// are omitted.
	routed    bool
	forbidden []Kind
}

// observe notes what an object shows about the file that it is in.
func (f *Files) observe(kind Kind, object Object) {
	file := object.Document.File
	if kind == ContextExport {
		f.exports = append(f.exports, &export{file: file.Name, header: object.Root})
		return
	}
	var e *export
	if last := len(f.exports) - 1; last >= 0 && f.exports[last].file == file.Name {
		e = f.exports[last]
	}
	if e == nil && kind == NamespaceKind && isEarlierExport(kind, object.Root) {
		e = &export{file: file.Name, scopes: map[scope]bool{}}
		for _, routing := range routingKinds {
			if bytes.Contains(file.Data, []byte("\n# "+routing.Resource()+" ")) {
				e.routed, e.forbidden = true, append(e.forbidden, routing)
			}
		}
		f.exports = append(f.exports, e)
	}
	if e != nil && e.header == nil {
		e.observe(kind, object.Root)
	}
}

func (e *export) observe(kind Kind, object *document.Node) {
	if !isEarlierExport(kind, object) {
		e.mixed = true
		return
	}
	metadata := object.Get("metadata")
	at := scope{kind, metadata.Get("namespace").Text()}
	if kind == NamespaceKind {
		at.namespace = metadata.Get("name").Text()
	}
	e.scopes[at] = true
	e.certain = e.certain || kind == ServiceAccount || at == scope{NamespaceKind, "kube-public"}
	e.routed = e.routed || slices.Contains(routingKinds, kind)
}

// isEarlierExport reports whether an object has the exact shape that earlier releases exported.
func isEarlierExport(kind Kind, object *document.Node) bool {
	fields, metadataFields := "apiVersion kind metadata spec", "name namespace"
	metadata := object.Get("metadata")
	switch kind {
	case NamespaceKind:
		fields, metadataFields = "apiVersion kind metadata", "annotations labels name"
		for _, kept := range []*document.Node{metadata.Get("labels"), metadata.Get("annotations")} {
			if kept == nil || kept.Kind != document.Mapping || slices.ContainsFunc(kept.Children, func(entry *document.Node) bool { return !Matters(entry.Key) }) {
				return false
			}
		}
	case ConfigMapKind:
		fields = "apiVersion data kind metadata"
	case ServiceAccount:
		fields, metadataFields = "apiVersion kind metadata", "name namespace uid"
	}
	return keysOf(object) == fields && keysOf(metadata) == metadataFields && !metadata.Source.Flow
}

func keysOf(mapping *document.Node) string {
	return strs.Join(mapping.Entries(), " ", func(entry *document.Node) string { return entry.Key })
}

// gaps returns what the export lacks in a scope.
func (e *export) gaps(at scope) []Gap {
	if e.header == nil {
		return e.earlierGaps(at)
	}
	lists := func(field string) bool {
		return slices.ContainsFunc(e.header.Get(field).Items(), func(kind *document.Node) bool { return kind.Text() == at.kind.Qualified() })
	}
	switch {
	case lists("forbidden"):
		return []Gap{e.forbiddenGap(at.kind)}
	case !lists("listed") && slices.Contains(ExportedKinds(), at.kind):
		return []Gap{e.outdatedGap("has no " + at.kind.Name + " objects")}
	default:
		return nil
	}
}

func (e *export) earlierGaps(at scope) []Gap {
	hasObjects := false
	for other := range e.scopes {
		hasObjects = hasObjects || other.kind != NamespaceKind
	}
	switch routing := slices.Contains(routingKinds, at.kind); {
	case !e.certain && (e.mixed || !hasObjects):
		return nil
	case slices.Contains(e.forbidden, at.kind):
		return []Gap{e.forbiddenGap(at.kind)}
	case routing && !e.routed, !routing && at.kind != AuthorizationPolicy && slices.Contains(ConnectionKinds, at.kind):
		return []Gap{e.outdatedGap("has no " + at.kind.Name + " objects")}
	case e.scopes[at] && at.kind != ConfigMapKind:
		gap := e.outdatedGap("lacks the labels, annotations and creation times of " + at.kind.Name + " objects")
		gap.Partial = true
		return []Gap{gap}
	default:
		return nil
	}
}

func (e *export) outdatedGap(lack string) Gap {
	return Gap{Message: fmt.Sprintf("%s was exported by an earlier release of Sluice and %s; run \"sluice context export\" again", e.file, lack)}
}

func (e *export) forbiddenGap(kind Kind) Gap {
	resource := kind.Resource()
	if kind == MeshConfig {
		resource = "configmaps in Istio's namespace"
	}
	return Gap{Message: fmt.Sprintf("%s was exported without permission to list %s; run \"sluice context export\" again with that permission", e.file, resource)}
}
