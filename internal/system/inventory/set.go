package inventory

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
)

// Set holds the loaded ACLs and the related configuration.
type Set struct {
	Bindings []access.Binding
	// REST holds the permissions on subjects and connectors, which no broker knows.
	REST       []access.Binding
	Config     access.Config
	Partitions PartitionSupport
	// Ranges is whether the brokers match address ranges. It is empty if their version is unknown.
	Ranges mesh.Answer
	// Configured is true if an object provides the broker config. Managed is true if an operator
	// manages all ACLs.
	Configured, Managed bool
	// Proxied is true if all brokers see clients connect from their own sidecar.
	Proxied bool
	// Objects lists the objects that define the cluster's ACLs.
	Objects []*objects.ACLSource
	// Undecided is set if ACLs do not determine access. Warnings lists unknown settings that may
	// allow more.
	Undecided error
	Warnings  []error
	// Doubts lists the reasons why the declared ACLs may not be in force, or why the set may be
	// incomplete. Loading prints them, because they qualify every answer.
	Doubts []error
	// Uncertain holds the ACLs that may or may not be in force. They are not in Bindings.
	Uncertain []aclsource.Uncertain
	// Hidden is set if the user may not see all ACLs. isComplete, if set, reports whether those of a principal
	// are visible even so, and showsAllOn whether those on some names are. showsDenies is true if the Deny ACLs
	// that restrict the visible ones are.
	Hidden      error
	isComplete  func(principal string) bool
	showsAllOn  func(access.Pattern) bool
	showsDenies bool
	// withoutTokens is set if Bindings has the principals of tokens only because the brokers have such a
	// listener. It returns Bindings as they would be without it, and the mesh identities that Roles name.
	withoutTokens func() (acls []access.Binding, accounts map[string]bool)
	// Management is that of the Kafka cluster, once Roles are read. ofRoles is the range of their ACLs in
	// Bindings, and unwritten has them instead if the controller may not write them.
	Management Management
	ofRoles    [2]int
	unwritten  []access.Binding
	// hasRoles is true if the input has Roles with ACLs, and kafkaNamespace is the one that they were resolved for.
	hasRoles       bool
	kafkaNamespace string
	// Declared is true if the set comes from manifests, and Described if they include the brokers.
	Declared, Described bool
	// Cluster and Authorizer are the names of the Kafka cluster and of its authorizer class, if known.
	Cluster, Authorizer string
	// Unseen lists the warnings about settings that the brokers' manifests do not show.
	Unseen    []error
	Inventory *Inventory
	// settings lists the authorizer settings in files that are not manifests.
	settings []string
}

// Index returns the index of the ACLs that are certainly in force.
func (set *Set) Index() *access.Index { return set.IndexOf(set.Bindings) }

// IndexOf returns the index of some ACLs on the same brokers.
func (set *Set) IndexOf(acls []access.Binding) *access.Index {
	if set.Ranges == mesh.No {
		acls = withoutRanges(acls)
	}
	return set.Partitions.Index(acls, set.Config)
}

// AnyACLs returns the ACLs that allow and deny the most, to stand for those in a file that is not read.
func AnyACLs() (all []access.Binding) {
	for resource := range access.Resources() {
		for _, deny := range []bool{false, true} {
			pattern := access.Pattern{Resource: resource, Name: access.Anything}
			all = append(all, access.Binding{Pattern: pattern, Principal: access.Everybody, Host: access.Anywhere, Operation: access.All, Deny: deny})
		}
	}
	return all
}

// NoteSkipped records a doubt if a file that is not read appears to define ACLs.
func (set *Set) NoteSkipped(name, text string) {
	if aclsource.MayDefineACLs(text) {
		set.Doubts = append(set.Doubts, fmt.Errorf("%s: this file appears to define ACLs in a form that Sluice does not read; skip it with --exclude if they are not in force", name))
	}
	set.settings = append(set.settings, aclsource.Settings(document.NewString(text))...)
}

// AddListing adds the ACLs of a listing, and notes the principals that stand for others.
func (set *Set) AddListing(name string, listed []access.Binding) {
	set.Bindings = append(set.Bindings, listed...)
	for _, deny := range []bool{true, false} {
		i := slices.IndexFunc(listed, func(b access.Binding) bool {
			kind, _, _ := strings.Cut(b.Principal, ":")
			return b.Deny == deny && slices.Contains([]string{"RedpandaRole", "Group", "UserV2"}, kind)
		})
		if i < 0 {
			continue
		}
		err := fmt.Errorf("%s: the ACLs of %s may also apply to its members, which the listing does not show", name, listed[i].Principal)
		if deny {
			set.Doubts = append(set.Doubts, err)
		} else {
			set.Warnings = append(set.Warnings, err)
		}
	}
}

// Open reports whether the brokers have no authorizer.
func (set *Set) Open() bool { return errors.Is(set.Undecided, pods.ErrNoAuthorizer) }

// Removals returns what the objects delete.
func (set *Set) Removals() (all []aclsource.Removal) {
	for _, object := range set.Objects {
		all = append(all, object.Conditions.Removals...)
	}
	return all
}

// RemovalTexts describes the Removals.
func (set *Set) RemovalTexts() []string {
	return strs.Of(set.Removals(), func(removal aclsource.Removal) string { return removal.String() })
}

// Settings lists the authorizer settings in objects and files that are not known to be brokers.
func (set *Set) Settings() []string { return slices.Concat(set.settings, set.Inventory.Settings) }

// Texts returns the distinct messages of errors.
func Texts(errs []error) (all []string) {
	for _, err := range errs {
		if !slices.Contains(all, err.Error()) {
			all = append(all, err.Error())
		}
	}
	return all
}
