package rbacsync

import (
	"context"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/surroundings"
)

// userOperator is a Strimzi User Operator that manages the cluster's ACLs. It deletes those that no
// KafkaUser declares, so writing them would start a fight.
type userOperator struct {
	objection func(kafka, principal string) error
	kafka     string
	// users holds the principals that KafkaUsers may stand for.
	users map[string]bool
}

type userOperators []userOperator

// strimziError explains why the ACLs of a principal must be left to Strimzi.
type strimziError struct{ error }

// objection returns a strimziError or nil.
func (all userOperators) objection(principal string) error {
	for _, o := range all {
		if o.users[principal] {
			return &strimziError{fmt.Errorf("%s belongs to a KafkaUser; declare its ACLs there", principal)}
		}
		if err := o.objection(o.kafka, principal); err != nil {
			return &strimziError{err}
		}
	}
	return nil
}

// userOperator returns the User Operators of this Kafka cluster: that of the Kafka resource whose
// Service is the bootstrap address, or else all in the namespace. It also notes if that resource has mesh identity.
func (r *reconciler) userOperator(ctx context.Context, s *state) (all userOperators, err error) {
	resources, err := r.list(ctx, surroundings.StrimziKafka, r.cluster.Namespace)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(resources, func(resource unstructured.Unstructured) bool {
		return operator.ParentAt(r.bootstrap[0]).Name == resource.GetName()
	}); i >= 0 {
		resources = resources[i : i+1]
	}
	for _, resource := range resources {
		text, err := resource.MarshalJSON()
		if err != nil {
			return nil, err
		}
		root, err := document.ParseJSON(text)
		if err != nil {
			return nil, fmt.Errorf("reading Kafka %s: %w", resource.GetName(), err)
		}
		if config := operator.Config(root); len(resources) == 1 && config != nil && config.HasMeshIdentity() && slices.Contains(config.SuperUsers(), s.self) {
			s.meshIdentity = r.usesIdentityPorts()
		}
		found := operator.UserOperator(ctx, root, r.cluster.Namespace, surroundings.None{})
		if found == nil || !operator.ManagesACLs(root) {
			continue
		}
		users, err := r.list(ctx, surroundings.StrimziUser, found.Namespace)
		if err != nil {
			return nil, err
		}
		one := userOperator{found.Objection, resource.GetName(), map[string]bool{}}
		for _, user := range users {
			one.users["User:"+user.GetName()], one.users["User:CN="+user.GetName()] = true, true
		}
		all = append(all, one)
	}
	return all, nil
}

// list returns the custom resources of a namespace, or nil if their CRD is not installed.
func (r *reconciler) list(ctx context.Context, kind surroundings.Kind, namespace string) ([]unstructured.Unstructured, error) {
	mapping, err := r.mapper.RESTMapping(schema.GroupKind{Group: kind.Group, Kind: kind.Name})
	if meta.IsNoMatchError(err) {
		return nil, nil
	}
	var list unstructured.UnstructuredList
	if err == nil {
		list.SetGroupVersionKind(mapping.GroupVersionKind.GroupVersion().WithKind(kind.Name + "List"))
		err = r.reader.List(ctx, &list, client.InNamespace(namespace))
	}
	if client.IgnoreNotFound(err) != nil { // not found: the CRD was removed
		return nil, fmt.Errorf("listing Strimzi's %s resources in namespace %s: %w", kind.Name, namespace, err)
	}
	return list.Items, nil
}
