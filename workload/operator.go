package workload

import (
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
)

// ComparedBy returns the operator that reconciles a field of the pod, or nil. It returns nil for
// missing fields and for fields that Sluice added, even if they were changed again, because no
// operator in the catalogue reverts additions. Operators do not reconcile istio-proxy either.
func (w *Workload) ComparedBy(field *document.Node) *catalogue.Owner {
	if field == nil || !field.Source.Written {
		return nil
	}
	for at := field; at != nil; at = at.Parent() {
		if at == w.Sidecar.Container {
			return nil
		}
	}
	for _, process := range w.Processes {
		if owner := process.Owner; owner != nil && owner.ComparesNode(w.Pod, field) {
			return owner
		}
	}
	return nil
}

// WrittenBy returns the operator that generates the object, or nil if a user or chart does. The
// operator reverts any change to the object, so only its pods can be patched, when they are
// created. It always returns nil for a Pod.
func (w *Workload) WrittenBy() *catalogue.Owner {
	if w.Pod == w.Root {
		return nil
	}
	return w.MadeBy()
}

// MadeBy returns the operator that manages the pods, or nil. Changes to such pods belong in the
// operator's custom resource.
func (w *Workload) MadeBy() *catalogue.Owner {
	for _, process := range w.Processes {
		if process.Owner != nil {
			return process.Owner
		}
	}
	return nil
}
