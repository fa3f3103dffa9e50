// Package changes is the reviewer's half of admission: it derives the system with one object created, updated or
// deleted, and reports what that adds.
package changes

import (
	"cmp"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/rules/reviewed"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Request is the creation, update or deletion of one object.
type Request struct {
	// Object is nil for a deletion, and Old for a creation.
	Object, Old *document.Node
	DryRun      bool
	// Orphans is true for a deletion that leaves the object's pods running.
	Orphans bool
}

// root returns the object whose waivers and owner count: the stored one for a deletion.
func (r *Request) root() *document.Node { return cmp.Or(r.Object, r.Old) }

func (r *Request) kind() surroundings.Kind { return surroundings.KindOf(r.root()) }

func (r *Request) name() verdict.Object { return workload.Identify(r.root()) }

// namespace returns the one whose actions apply and whose workloads may be named, or "" for none.
func (r *Request) namespace() string {
	if r.kind() == surroundings.NamespaceKind {
		return r.name().Name
	}
	return r.name().Namespace
}

// isCleanup reports whether it is a deletion that leaves the pods running, has already begun, or is up to a controller.
func (r *Request) isCleanup() bool {
	return r.Object == nil && (r.Orphans || r.Old.At("metadata", "deletionTimestamp") != nil || workload.ControllerOf(r.Old) != nil)
}

// isUnchanged reports whether it is an update of nothing but the status or bookkeeping, such as finalizers.
func (r *Request) isUnchanged() bool {
	if r.Object == nil || r.Old == nil {
		return false
	}
	return !differ(r.Object, r.Old, func(key string) bool { return key != "metadata" && key != "status" }) &&
		!r.changesMetadata(func(key string) bool {
			return key != watch.AppliedAnnotation && key != "deployment.kubernetes.io/revision"
		})
}

// changesMetadata reports whether an update changes one of some labels and annotations.
func (r *Request) changesMetadata(counts func(key string) bool) bool {
	return differ(r.Object.At("metadata", "labels"), r.Old.At("metadata", "labels"), counts) ||
		differ(r.Object.At("metadata", "annotations"), r.Old.At("metadata", "annotations"), counts)
}

// differ reports whether two mappings differ in a key that counts.
func differ(a, b *document.Node, counts func(key string) bool) bool {
	return slices.ContainsFunc(slices.Concat(a.Entries(), b.Entries()), func(field *document.Node) bool {
		x, y := a.Get(field.Key), b.Get(field.Key)
		return counts(field.Key) && (x == nil || y == nil || !document.Equal(x, y))
	})
}

// change returns the request as the system takes it.
func (r *Request) change() system.Change {
	if r.Object == nil {
		return system.Change{Delete: []verdict.Object{r.name()}}
	}
	// Admission patches the pods of a template, and nothing else that arrives here.
	patched := slices.Contains(reviewed.Workloads, r.kind())
	return system.Change{Apply: []pipeline.Request{{Root: reconciled(r.Object), SkipMutators: !patched, Creating: r.Old == nil}}}
}

// reconciled returns an object as it will be once its operator has seen it. At admission, the status always lags.
func reconciled(root *document.Node) *document.Node {
	generation, ok := root.At("metadata", "generation").Int()
	if !ok || root.At("status", "observedGeneration") == nil {
		return root
	}
	root = root.Copy()
	document.NewEditor(root).Set(root.Get("status"), "observedGeneration", document.NewNumber(generation))
	return root
}

// Result is the answer to a Request.
type Result struct {
	// Unrelated is true if the change cannot concern Kafka or ZooKeeper.
	Unrelated bool
	// Messages are for the author of the change, and name no workload of another namespace.
	Messages []Message
	// Findings are those that the change adds, with their actions. Their text must not be shown to the author.
	Findings []verdict.Finding
	// Undecided is why the review may have missed something, or empty. Nothing is denied then.
	Undecided string
}

// Message is one line of a Result.
type Message struct {
	// Rules is empty for a line that explains the one before it.
	Rules  []string
	Text   string
	Denies bool
}
