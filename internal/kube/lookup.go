package kube

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/verdict"
)

// Lookup returns a function that reads each object once. It needs the permission to list the kind in
// the object's namespace, like the other reads of an audit. It is not safe for concurrent use.
func Lookup(ctx context.Context, reader client.Reader) func(verdict.Object) (*document.Node, error) {
	type result struct {
		root *document.Node
		err  error
	}
	results := map[verdict.Object]result{}
	return func(object verdict.Object) (*document.Node, error) {
		r, known := results[object]
		if !known {
			r.root, r.err = listOne(ctx, reader, object)
			results[object] = r
		}
		return r.root, r.err
	}
}

func listOne(ctx context.Context, reader client.Reader, object verdict.Object) (*document.Node, error) {
	list := &unstructured.UnstructuredList{}
	list.SetAPIVersion(object.APIVersion)
	list.SetKind(object.Kind + "List")
	if err := reader.List(ctx, list, client.InNamespace(object.Namespace), client.MatchingFields{"metadata.name": object.Name}); err != nil {
		return nil, err
	}
	if len(list.Items) == 0 {
		return nil, fmt.Errorf("the %s does not exist", object.Kind)
	}
	raw, err := list.Items[0].MarshalJSON()
	if err != nil {
		return nil, err
	}
	return document.ParseJSON(raw)
}
