package aclusage

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/verdict"
)

// Grant is a RoleBinding, KafkaUser or other object with its ACLs. Created may be zero.
type Grant struct {
	Object  verdict.Object
	Created time.Time
	ACLs    []access.Binding
}

// Report is the usage of one Kafka cluster's grants.
type Report struct {
	Cluster string    `json:"cluster"`
	From    time.Time `json:"from,omitzero"`
	To      time.Time `json:"to,omitzero"`
	// Unknown explains why unused grants may be missing.
	Unknown  string    `json:"unknown,omitempty"`
	Bindings []Binding `json:"bindings"`
}

// Binding is the usage of a Grant. Object is zero for the ACLs that no object declares.
type Binding struct {
	Object      verdict.Object `json:"object,omitzero"`
	Permissions []Permission   `json:"permissions"`
}

// Permission is the usage of some operations by a principal.
type Permission struct {
	Principal  string   `json:"principal"`
	Operations []string `json:"operations"`
	Resource   string   `json:"resource"`
	Name       string   `json:"name"`
	Prefixed   bool     `json:"prefixed,omitempty"`
	Answer

	on access.Pattern
}

// Text describes the permission: "Read, Write topic orders".
func (p Permission) Text() string { return strings.Join(p.Operations, ", ") + " " + p.on.String() }

// Review returns the usage of each grant, and of the ACLs that none of them declares.
func (t *Traffic) Review(cluster string, grants []Grant, acls *access.Index) Report {
	report := Report{Cluster: cluster, From: t.From, To: t.To, Unknown: t.Gap, Bindings: []Binding{}}
	declared := map[access.Binding]bool{}
	for _, grant := range grants {
		for _, b := range grant.ACLs {
			declared[b] = true
		}
	}
	rest := Grant{ACLs: slices.DeleteFunc(slices.Clone(acls.Bindings()), func(b access.Binding) bool { return declared[b] })}
	grants = slices.SortedFunc(slices.Values(grants), func(a, b Grant) int { return cmp.Compare(a.Object.String(), b.Object.String()) })
	for _, grant := range append(grants, rest) {
		binding := Binding{Object: grant.Object}
		for _, b := range merged(grant.ACLs) {
			binding.Permissions = append(binding.Permissions, t.permissions(b, grant.Created, acls)...)
		}
		if len(binding.Permissions) > 0 {
			report.Bindings = append(report.Bindings, binding)
		}
	}
	return report
}

// merged joins the Allow ACLs that differ only in their operation.
func merged(acls []access.Binding) (all []access.Binding) {
	for _, b := range slices.SortedFunc(slices.Values(acls), access.Binding.Compare) {
		if b.Operation == access.All {
			b.Operation = b.Resource.Operations()
		}
		switch last := len(all) - 1; {
		case b.Deny || b.IsReceipt():
		case last >= 0 && all[last].Pattern == b.Pattern && all[last].Principal == b.Principal && all[last].Host == b.Host:
			all[last].Operation |= b.Operation
		default:
			all = append(all, b)
		}
	}
	return all
}

func (t *Traffic) permissions(b access.Binding, created time.Time, acls *access.Index) (all []Permission) {
	q := &Question{Requester: access.Requester{Principal: b.Principal, Host: b.Host}, On: b.Pattern, ACLs: acls, SomeHosts: b.Host != access.Anywhere}
	for _, part := range t.askEach(q, b.Operation) {
		if part.State == Unused {
			var notes []string
			// A lag monitor, for example, may have Read only for the Describe that comes with it.
			for _, also := range t.askEach(q, withImplied(part.Operations)&^part.Operations&^withImplied(b.Operation&^part.Operations)) {
				if also.State != Unused {
					notes = append(notes, "keep the implied "+also.Operations.String()+", which is "+also.State.Words())
				}
			}
			if created.After(t.From) {
				notes = append(notes, "the binding was created during this period")
			}
			part.Reason = strings.Join(notes, "; ")
		}
		all = append(all, Permission{b.Principal, strings.Split(part.Operations.String(), ", "), b.Resource.Word(), b.Name, b.Prefixed, part.Answer, b.Pattern})
	}
	return all
}

// withImplied returns all that Allow ACLs for some operations permit on a topic.
func withImplied(operations access.Operations) access.Operations {
	var acls []access.Binding
	for one := range operations.Each() {
		acls = append(acls, access.Binding{Pattern: access.Pattern{Resource: access.Topic, Name: access.Anything}, Principal: access.Everybody, Host: access.Anywhere, Operation: one})
	}
	return access.New(acls, access.Config{}).Rights(access.Requester{Principal: access.Everybody}, access.Topic, "any")
}
