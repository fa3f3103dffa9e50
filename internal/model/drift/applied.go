package drift

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// Changed returns the path of the first field of a running pod that no longer has the value that
// Koperator applied. It returns "" if there is none, or if Koperator does not own the pod.
func Changed(pod *document.Node) (path string, err error) {
	if workload.OwnerOf(pod).Kind != surroundings.KoperatorCluster.Name {
		return "", nil
	}
	applied, err := operator.Original(pod, nil) // the record is in the pod
	if err != nil {
		return "", err
	}
	for _, keys := range [][]string{{"spec"}, {"metadata", "annotations"}, {"metadata", "labels"}} {
		if field := firstChanged(applied.At(keys...), pod.At(keys...)); field != nil {
			return field.Path(applied), nil
		}
	}
	return "", nil
}

// firstChanged returns the first node of applied that current lacks. Like the operator, it ignores
// additions and unset values.
func firstChanged(applied, current *document.Node) *document.Node {
	switch {
	case applied == nil, applied.Kind == document.Null, applied.Kind == document.String && applied.Value == "":
	case applied.Kind == document.Mapping:
		if current == nil && len(applied.Entries()) == 0 {
			return applied
		}
		for _, entry := range applied.Entries() {
			if changed := firstChanged(entry, current.Get(entry.Key)); changed != nil {
				return changed
			}
		}
	case applied.Kind == document.Sequence:
		for _, item := range applied.Items() {
			if changed := firstChangedItem(item, current.Items()); changed != nil {
				return changed
			}
		}
	case current == nil || applied.Value != current.Value:
		return applied
	}
	return nil
}

func firstChangedItem(applied *document.Node, current []*document.Node) *document.Node {
	if slices.ContainsFunc(current, func(item *document.Node) bool { return firstChanged(applied, item) == nil }) {
		return nil
	}
	for _, item := range current {
		if name := applied.Get("name").Text(); name != "" && name == item.Get("name").Text() {
			return firstChanged(applied, item)
		}
	}
	return applied
}
