package rbacsync

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/util/version"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// userOperator is a Strimzi User Operator that manages the cluster's ACLs. It deletes those that no
// KafkaUser declares, so writing them would start a fight.
type userOperator struct {
	kafka   string
	ignored strimzi.IgnoredUsers
	// old is true if the operator predates the pattern of ignored users.
	old bool
	// users holds the principals that KafkaUsers may stand for.
	users map[string]bool
}

type userOperators []userOperator

// objection explains why the ACLs of a principal must be left to Strimzi, or is empty.
func (all userOperators) objection(principal string) string {
	name, isUser := strings.CutPrefix(principal, "User:")
	for _, o := range all {
		switch ignored := o.ignored.Ignores(name); {
		case !isUser:
		case o.users[principal]:
			return fmt.Sprintf("%s belongs to a KafkaUser; declare its ACLs there", principal)
		case o.old:
			return fmt.Sprintf("the User Operator of Kafka %s would delete the ACLs of %s; upgrade to Strimzi 0.48 or later and set %s", o.kafka, principal, strimzi.IgnoredUsersVariable)
		case ignored == mesh.No:
			return fmt.Sprintf("the User Operator of Kafka %s would delete the ACLs of %s; make %s match it, as %s does for service accounts",
				o.kafka, principal, strimzi.IgnoredUsersVariable, strimzi.AllServiceAccounts)
		case ignored == mesh.Unknown:
			return fmt.Sprintf("the User Operator of Kafka %s may delete the ACLs of %s; write %s as a plain value that ends with |%s",
				o.kafka, principal, strimzi.IgnoredUsersVariable, strimzi.AllServiceAccounts)
		}
	}
	return ""
}

// userOperator returns the User Operators of this Kafka cluster: that of the Kafka resource whose
// Service is the bootstrap address, or else all in the namespace.
func (r *reconciler) userOperator(ctx context.Context) (all userOperators, err error) {
	resources, err := r.list(ctx, surroundings.StrimziKafka, r.cluster.Namespace)
	if err != nil {
		return nil, err
	}
	if i := slices.IndexFunc(resources, func(resource unstructured.Unstructured) bool {
		host, _, _ := strings.Cut(strings.ReplaceAll(r.bootstrap[0], ":", "."), ".")
		return host == resource.GetName()+"-kafka-bootstrap"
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
		if !strimzi.ManagesACLs(root) {
			continue
		}
		operator := userOperator{kafka: resource.GetName(), ignored: strimzi.ReadIgnoredUsers(ctx, root, r.cluster.Namespace, surroundings.None{}), users: map[string]bool{}}
		running, err := version.ParseGeneric(root.At("status", "operatorLastSuccessfulVersion").Text())
		operator.old = err == nil && running.LessThan(version.MajorMinor(0, 48))
		users, err := r.list(ctx, surroundings.StrimziUser, cmp.Or(root.At("spec", "entityOperator", "userOperator", "watchedNamespace").Text(), r.cluster.Namespace))
		if err != nil {
			return nil, err
		}
		for _, user := range users {
			operator.users["User:"+user.GetName()], operator.users["User:CN="+user.GetName()] = true, true
		}
		all = append(all, operator)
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
