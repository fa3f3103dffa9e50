package app

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/overlay"
)

// unread returns a warning if a document looks like a manifest, but has content that is not checked.
func unread(in *Input, doc *document.Document, root *document.Node) error {
	items, isList := root.ListItems()
	for _, item := range items {
		if item.Kind != document.Mapping {
			return fmt.Errorf("%s: this item of the list is not an object, and was not checked", doc.Position(item))
		}
		if err := unread(in, doc, item); err != nil {
			return err
		}
	}
	kind, version := root.Get("kind").Text(), root.Get("apiVersion").Text()
	switch {
	case isList:
	case kind == "Template" && len(root.Get("objects").Items()) > 0:
		return fmt.Errorf("%s: the objects of this OpenShift template were not checked; pass the output of oc process instead", doc.Position(root))
	case kind == "Table" && strings.HasPrefix(version, "meta.k8s.io/"):
		return fmt.Errorf("%s: the rows of this table were not checked; pass the output of kubectl get -o yaml instead", doc.Position(root))
	case kind != "" && version != "", overlay.IsKustomization(in.Name) && !in.rendered:
	case !in.Found || root.Get("items") != nil || root.Get("metadata") != nil && root.Get("spec") != nil:
		missing := "kind"
		if kind != "" {
			missing = "apiVersion"
		}
		return fmt.Errorf("%s: this object has no %s, so it may not have been checked, and kubectl rejects it", doc.Position(root), missing)
	}
	return nil
}
