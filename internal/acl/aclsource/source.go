// Package aclsource reads the ACLs that pods and the resources of ACL tools declare, and works out
// which declared ACLs are in force.
package aclsource

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// ListHint ends the errors for ACLs that cannot be determined from manifests.
const ListHint = "; read the brokers' ACLs instead, with --live, --bootstrap or the output of kafka-acls.sh --list"

// Source is what one object declares.
type Source struct {
	// ACLs are in force once the object has been applied.
	ACLs []access.Binding
	// Unreadable is set if some ACLs cannot be determined, and At is their location.
	Unreadable error
	At         *document.Node
	Conditions

	entries []Entry
}

// Conditions holds what qualifies the ACLs of an object.
type Conditions struct {
	// Uncertain lists the ACLs that may or may not be in force. Doubts lists the reasons why the
	// object may write others.
	Uncertain []Uncertain
	Doubts    []error
	// Removals lists the ACLs that the object deletes.
	Removals []Removal
	// Started and Finished are the RFC 3339 times of a completed Job, and empty otherwise.
	Started, Finished string
	// Reconciled is true if a controller restores the ACLs when they are deleted.
	Reconciled bool
	// Target is what the object reveals about its Kafka cluster without naming a resource.
	Target Target
	// Services lists the Services that a pod's commands connect to, as far as they are known.
	Services []Service
	// ConfigMaps names the ConfigMaps whose scripts are accounted for.
	ConfigMaps []string
	// Role is the name of a Jikkou role, whose ACLs have no principal. Roles names those that the
	// principal in Member gets.
	Role, Member string
	Roles        []string
}

// Target identifies a Kafka cluster. Each field is empty if it is unknown.
type Target struct {
	// Namespace is that of the bootstrap Service, and Strimzi the Kafka resource that it belongs to.
	Namespace, Strimzi string
	// Provider is the name of a Crossplane ProviderConfig.
	Provider string
}

// Service names a Kubernetes Service.
type Service struct{ Namespace, Name string }

// Uncertain is a group of ACLs that may or may not be in force.
type Uncertain struct {
	ACLs []access.Binding
	Why  error
}

// Read returns what a workload, a script in a ConfigMap or the resource of an ACL tool declares. It
// returns nil for an object that has nothing to do with ACLs.
func Read(ctx context.Context, in facts.Home, state surroundings.Surroundings) *Source {
	if w := workload.Outline(in.Root, in.Name.Namespace); w != nil {
		return readPod(ctx, w, state)
	}
	switch kind := surroundings.KindOf(in.Root); {
	case slices.Contains(CrossplaneKinds, kind):
		return readCrossplane(in.Root)
	case kind == JikkouAuthorization, kind == jikkouRole:
		return readJikkou(in.Root)
	case kind == surroundings.ConfigMapKind:
		return readConfigMap(in)
	default:
		return readOther(in.Root)
	}
}

// fail records the first reason why the source is unreadable.
func (s *Source) fail(at *document.Node, err error) {
	if s.Unreadable != nil || err == nil {
		return
	}
	if s.Unreadable = err; at != nil {
		s.At = at
	}
}

// Suspend makes all ACLs and removals uncertain, if why is not nil.
func (c *Conditions) Suspend(acls *[]access.Binding, why error) {
	if why == nil {
		return
	}
	c.Uncertain, *acls = append(c.Uncertain, Uncertain{*acls, why}), nil
	for i := range c.Removals {
		c.Removals[i].Unsure = why
	}
}

// Unresolved returns an error if a field of an ACL in a manifest is a placeholder for a tool such as
// Helm, Flux or envsubst. Any other dollar sign is part of the name, as in the group $Default.
func Unresolved(b access.Binding) error {
	for _, text := range []string{b.Principal, b.Name, b.Host} {
		if strings.Contains(text, "${") || strings.Contains(text, "$(") || strings.Contains(text, "{{") ||
			text == b.Name && b.Resource == access.Topic && strings.Contains(text, "$") {
			return fmt.Errorf("the value of %s is unknown; render the manifests first", text)
		}
	}
	return nil
}

// add appends an ACL of a tool's resource.
func (s *Source) add(at *document.Node, text access.BindingText) {
	b, err := text.Parse()
	if err == nil {
		s.entries = append(s.entries, entryOf(b, at))
		err = Unresolved(b)
	}
	if s.fail(at, err); err == nil {
		s.ACLs = append(s.ACLs, b)
	}
}
