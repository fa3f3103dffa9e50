package operator

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/surroundings"
)

// aclKeeper is the part of an Operator that concerns Kafka's ACLs.
type aclKeeper interface {
	// UserOperator returns nil unless a resource in a namespace has one. The type is Strimzi's because a
	// released struct holds it.
	UserOperator(ctx context.Context, resource *document.Node, namespace string, state surroundings.Surroundings) *strimzi.UserOperator
	// ManagesACLs reports whether the operator deletes the ACLs of a resource's users unless it has declared them.
	ManagesACLs(resource *document.Node) bool
	// StopsAt reports whether an ACL stops the operator where it manages ACLs.
	StopsAt(access.Binding) bool
	// HasStopped reports whether the status of a user's resource shows that the operator could not load the ACLs.
	HasStopped(user *document.Node) bool
	// RevealedBy reports whether the name of the inter-broker listener shows that the operator runs the
	// brokers, and so may manage their ACLs.
	RevealedBy(listener string) bool
}

// UserOperator is Operator.UserOperator for the resource of any operator.
func UserOperator(ctx context.Context, resource *document.Node, namespace string, state surroundings.Surroundings) *strimzi.UserOperator {
	return first(func(o Operator) *strimzi.UserOperator { return o.UserOperator(ctx, resource, namespace, state) })
}

// ManagesACLs is Operator.ManagesACLs for the resource of any operator.
func ManagesACLs(resource *document.Node) bool {
	return first(func(o Operator) bool { return o.ManagesACLs(resource) })
}

// HasStopped is Operator.HasStopped for the resource of any operator.
func HasStopped(user *document.Node) bool {
	return first(func(o Operator) bool { return o.HasStopped(user) })
}

// RevealedBy is Operator.RevealedBy for any operator.
func RevealedBy(listener string) bool {
	return first(func(o Operator) bool { return o.RevealedBy(listener) })
}

// ErrUnreadableACL explains why an ACL must not exist where a User Operator manages ACLs.
var ErrUnreadableACL = errors.New("the User Operator of Strimzi cannot read ACLs on delegation tokens, users or two-phase commits, and a single one stops it from reconciling any KafkaUser")

// CheckACL returns ErrUnreadableACL if an operator stops at an ACL.
func CheckACL(b access.Binding) error {
	if first(func(o Operator) bool { return o.StopsAt(b) }) {
		return ErrUnreadableACL
	}
	return nil
}

// UnreadableACLs summarizes the ACLs of a cluster that CheckACL rejects.
type UnreadableACLs struct {
	Count int `json:"count"`
	// First holds up to three of them, quoted.
	First []string `json:"first"`
}

// FindUnreadable returns the zero value if every operator can read all of the ACLs.
func FindUnreadable(acls []access.Binding) (found UnreadableACLs) {
	const listed = 3
	acls = slices.DeleteFunc(slices.Clone(acls), func(b access.Binding) bool { return CheckACL(b) == nil })
	slices.SortFunc(acls, access.Binding.Compare)
	for _, b := range acls[:min(len(acls), listed)] {
		found.First = append(found.First, fmt.Sprintf("%.300q", b))
	}
	found.Count = len(acls)
	return found
}
