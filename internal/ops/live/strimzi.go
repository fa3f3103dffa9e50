package live

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/model/operator"
)

// HasUserOperator reports whether Strimzi runs the cluster, with a User Operator that manages ACLs.
// For that it gets the Kafka resource.
func (c *Cluster) HasUserOperator(ctx context.Context) (bool, error) {
	parent := operator.ParentOf(c.Pods[0].Root)
	if !parent.MayManageACLs {
		return false, nil
	}
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	reader, err := kube.NewClient(c.config)
	if err != nil {
		return false, err
	}
	resource := &unstructured.Unstructured{}
	mapping, err := reader.RESTMapper().RESTMapping(schema.GroupKind{Group: parent.Kind.Group, Kind: parent.Kind.Name})
	if err == nil {
		resource.SetGroupVersionKind(mapping.GroupVersionKind)
		err = reader.Get(ctx, client.ObjectKey{Namespace: c.Namespace, Name: parent.Name}, resource)
	}
	if err != nil {
		return false, fmt.Errorf("reading Kafka %s/%s: %w", c.Namespace, parent.Name, err)
	}
	root, err := kube.Tree(resource)
	return err == nil && operator.ManagesACLs(root), err
}
