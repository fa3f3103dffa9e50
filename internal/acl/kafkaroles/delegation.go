package kafkaroles

import (
	"cmp"
	"errors"
	"fmt"
	"math/bits"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// GrantVerb delegates names to the namespace of a RoleBinding's subject, and a verb such as grant-read
// delegates one operation on them. The verb "*" includes neither.
const GrantVerb = "grant"

// namespaceGroup starts the name of the Kubernetes group of a namespace's service accounts.
const namespaceGroup = "system:serviceaccounts:"

// team returns the namespace to which a subject lets a binding delegate names, or "".
func (s Subject) team() string {
	if team, ok := strings.CutPrefix(s.Name, namespaceGroup); ok && s.Kind == "Group" {
		return team
	}
	return ""
}

// Delegation lets a namespace grant some operations on a name or prefix.
type Delegation struct {
	access.Pattern
	// Operations includes those that others imply. It has access.All only if it is unlimited.
	Operations access.Operations
	// Namespace is empty in the Meaning of a rule.
	Namespace string
}

// String returns a text such as "topics shop.*" or "Read, Describe on topics shop.*".
func (d Delegation) String() string {
	if d.Operations&access.All != 0 {
		return d.Pattern.String()
	}
	return d.Operations.String() + " on " + d.Pattern.String()
}

// IsReadOnly reports whether it lets its namespace change nothing. Read on a group commits its offsets.
func (d Delegation) IsReadOnly() bool {
	harmless := access.Describe | access.DescribeConfigs
	if d.Resource != access.Group {
		harmless |= access.Read
	}
	return d.Operations&^harmless == 0
}

// Overlap reports whether some name matches both patterns.
func Overlap(a, b access.Pattern) bool { return a.Covers(b) || b.Covers(a) }

// Delegable reports whether Kafka's namespace can delegate names of a resource type.
func Delegable(resource access.Resource) bool {
	return resource == access.Topic || resource == access.Group || resource == access.TransactionalID || slices.Contains(restapi.Resources, resource)
}

func isGrant(verb string) bool { return verb == GrantVerb || strings.HasPrefix(verb, GrantVerb+"-") }

// delegatedBy returns what a verb for which isGrant is true delegates on a resource type.
func delegatedBy(verb string, resource access.Resource) access.Operations {
	if verb == GrantVerb {
		return access.All | resource.Operations()
	}
	operation, _ := access.OperationNamed(strings.TrimPrefix(verb, GrantVerb+"-"))
	if operation&resource.Operations() == 0 {
		return 0
	}
	b := access.Binding{Pattern: access.Pattern{Resource: resource, Name: access.Anything}, Principal: access.Everybody, Host: access.Anywhere, Operation: operation}
	if restapi.Is(b) {
		return restapi.Implied(b)
	}
	return access.New([]access.Binding{b}, access.Config{}).Somewhere(b.Principal, b.Pattern) & resource.Operations()
}

// delegate records what the verbs for which isGrant is true mean for the valid part of a rule.
func (m *Meaning) delegate(rule access.RoleRule, verbs []string) {
	rule.Verbs = []string{"*"}
	all, _ := expand(rule) // the caller reports the same error
	all = slices.DeleteFunc(all, func(b access.Binding) bool { return !Delegable(b.Resource) })
	if len(all) == 0 {
		if len(rule.Resources) > 0 {
			m.Invalid = append(m.Invalid, errors.New("the verb grant only applies to topics, groups, transactionalids, subjects, connectors and adminpaths"))
		}
		return
	}
	operations := map[access.Resource]access.Operations{}
	for _, b := range all {
		operations[b.Resource] = 0
	}
	m.keep(verbs, func(verb string) error {
		err := fmt.Errorf("the verb %.64s delegates nothing on %.128s; write grant, or grant- and an operation that applies, as in grant-describe", verb, strings.Join(rule.Resources, " or "))
		for resource := range operations {
			if some := delegatedBy(verb, resource); some != 0 {
				operations[resource], err = operations[resource]|some, nil
			}
		}
		return err
	})
	for _, b := range all {
		switch {
		// As a prefix, orders#3* would also delegate partition 30.
		case b.MeansPartition() && checkPartition(b.Pattern) != nil:
			if len(rule.Resources) == 1 {
				m.Impossible = checkPartition(b.Pattern)
			}
		case operations[b.Resource] != 0:
			m.Delegated = append(m.Delegated, Delegation{Pattern: b.Pattern, Operations: operations[b.Resource]})
		}
	}
}

// Delegations holds those of one Kafka cluster, by namespace.
type Delegations map[string][]Delegation

// Allowed returns the operations that a namespace may grant on a pattern.
func (all Delegations) Allowed(namespace string, p access.Pattern) (operations access.Operations) {
	for _, one := range all[namespace] {
		if one.Covers(p) {
			operations |= one.Operations
		}
	}
	return operations
}

// owner returns the namespace to ask for an ACL, or "" if none may grant it. Of several, it prefers one
// that may do more than read, and then the one with the longest prefix.
func (all Delegations) owner(b access.Binding) string {
	var candidates []Delegation
	for _, own := range all {
		for _, one := range own {
			if one.Operations&b.Operation != 0 && one.Covers(b.Pattern) {
				candidates = append(candidates, one)
			}
		}
	}
	if writers := slices.DeleteFunc(slices.Clone(candidates), Delegation.IsReadOnly); len(writers) > 0 {
		candidates = writers
	}
	if len(candidates) == 0 {
		return ""
	}
	return slices.MinFunc(candidates, func(a, b Delegation) int {
		return cmp.Or(len(b.Name)-len(a.Name), bits.OnesCount(uint(b.Operations))-bits.OnesCount(uint(a.Operations)), cmp.Compare(a.Namespace, b.Namespace))
	}).Namespace
}

// Owned returns the names that a namespace owns. With a delegation that only lets it pass on read access,
// it is their owner only if it is the one to ask.
func (all Delegations) Owned(namespace string) (names []access.Pattern) {
	for _, one := range all[namespace] {
		if !slices.Contains(names, one.Pattern) && (!one.IsReadOnly() || all.owner(access.Binding{Pattern: one.Pattern, Operation: one.Operations}) == namespace) {
			names = append(names, one.Pattern)
		}
	}
	return names
}

// Owners returns the namespace to ask for each requirement that has one.
func (all Delegations) Owners(needs []access.Requirement) map[string][]access.Requirement {
	owners := map[string][]access.Requirement{}
	for _, need := range needs {
		if owner := all.owner(access.Binding{Pattern: need.Pattern, Operation: need.Operation}); owner != "" {
			owners[owner] = append(owners[owner], need)
		}
	}
	return owners
}

// split replaces All with single operations where a limited delegation covers only some. Otherwise
// taking delete out of a delegation would also revoke read and write from the team's Roles with "*".
func (all Delegations) split(namespace string, acls []access.Binding) (parts []access.Binding) {
	for _, b := range acls {
		single := b
		single.Operation = operationsOf(b)
		own := all.Allowed(namespace, b.Pattern)
		if b.Operation != access.All || own&access.All != 0 || own == 0 && (all.owner(b) != "" || all.owner(single) == "") {
			parts = append(parts, b)
			continue
		}
		for single.Operation = range operationsOf(b).Each() {
			parts = append(parts, single)
		}
	}
	return parts
}

// operationsOf returns the operations that an ACL stands for, without access.All.
func operationsOf(b access.Binding) access.Operations {
	switch {
	case b.Operation != access.All:
		return b.Operation
	case b.MeansPartition():
		return access.Read | access.Write
	default:
		return b.Resource.Operations()
	}
}
