package kube

import (
	"encoding/json"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
)

// Tree converts a typed or unstructured object to the tree that Sluice's models read. It sets the
// object's kind, which a typed client leaves empty, and drops its managed fields.
func Tree(object client.Object) (*document.Node, error) {
	kinds, _, err := Scheme().ObjectKinds(object)
	if err != nil {
		return nil, err
	}
	object.GetObjectKind().SetGroupVersionKind(kinds[0])
	object.SetManagedFields(nil)
	raw, err := json.Marshal(object)
	if err != nil {
		return nil, err
	}
	root, err := document.ParseJSON(raw)
	if err != nil {
		return nil, fmt.Errorf("%s %s: %w", kinds[0].Kind, client.ObjectKeyFromObject(object), err)
	}
	return root, nil
}
