package kafkaroles

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
)

// Target is the Kafka cluster to compute ACLs for.
type Target struct {
	// Namespace is where the brokers run. Name is compared with ClusterLabel.
	Namespace, Name string
	// Account returns the principal of a service account. Also, if set, returns its second one, on brokers
	// with listeners for both mesh identity and tokens. That does not count against the limits on ACLs, so
	// adding a listener revokes nothing.
	Account, Also func(namespace, name string) string
	// Names lists all Kafka clusters, if they are known, so that a mistyped label is reported.
	Names []string
	// ListedAllows accepts Allow ACLs in a Role's annotation. The controller does not, because the
	// API server's escalation check does not see them.
	ListedAllows bool
}

// Reason classifies a Problem. The values are also the reasons of the controller's Events.
type Reason string

// The reasons why part of an object grants nothing.
const (
	Invalid           Reason = "InvalidRole"
	NotDelegated      Reason = "NotDelegated"
	ClusterRoleUnused Reason = "ClusterRoleIgnored"
	AllowInAnnotation Reason = "AllowInAnnotation"
	TooManyACLs       Reason = "TooManyACLs"
	ImpossibleName    Reason = "ImpossibleName"
	UnknownCluster    Reason = "UnknownCluster"
)

// Problem is a part of an object that grants nothing.
type Problem struct { //nolint:errname // a result that can also be printed as an error
	Reason Reason
	Err    error
	// In and At locate the cause, which for a binding may be in its Role.
	In *Object
	At *document.Node
}

// Error returns the message with the position in a manifest, or else the object's name.
func (p *Problem) Error() string {
	if p.In.Document != nil && p.At != nil {
		return fmt.Sprintf("%s: %v", p.In.Document.Position(p.At), p.Err)
	}
	return fmt.Sprintf("%s: %v", p.In, p.Err)
}

// IsHarmless reports whether the rest of the object certainly has all the access that it is meant to.
func (p *Problem) IsHarmless() bool { return errors.Is(p.Err, ErrInapplicableVerb) }

// IsRequest reports whether the problem ends when another namespace approves.
func (p *Problem) IsRequest() bool {
	_, is := errors.AsType[*RequestError](p.Err)
	return is
}

// Outcome is the result for a RoleBinding, or for the annotation of a Role.
type Outcome struct {
	Object *Object
	// Role is that of a RoleBinding, and nil for an annotation.
	Role *Object
	// ACLs are for Kafka, and REST holds the permissions on subjects and connectors.
	ACLs, REST []access.Binding
	Delegated  []Delegation
	Requests   []Request
	Problems   []*Problem
}

// report limits the number of problems, but always keeps the first of each kind.
func (o *Outcome) report(reason Reason, err error, in *Object, at *document.Node) {
	problem := &Problem{reason, err, in, at}
	if len(o.Problems) < maxErrors || !slices.ContainsFunc(o.Problems, func(other *Problem) bool {
		return other.Reason == reason && other.IsHarmless() == problem.IsHarmless() && other.IsRequest() == problem.IsRequest()
	}) {
		o.Problems = append(o.Problems, problem)
	}
}

// Result holds the outcomes for one Kafka cluster.
type Result struct {
	Outcomes    []*Outcome
	Delegations Delegations
	// DeniesUnknown is true if an annotation in Kafka's namespace could not be read, so that Deny
	// ACLs may be missing.
	DeniesUnknown bool
}

// ACLs returns the ACLs of all outcomes, which may repeat.
func (r *Result) ACLs() (all []access.Binding) {
	for _, outcome := range r.Outcomes {
		all = append(all, outcome.ACLs...)
	}
	return all
}

// REST is like ACLs for subjects and connectors.
func (r *Result) REST() (all []access.Binding) {
	for _, outcome := range r.Outcomes {
		all = append(all, outcome.REST...)
	}
	return all
}

// Limits on the ACLs from one namespace, so that a team cannot exhaust the memory of the brokers.
const (
	maxTeamACLs = 20_000
	maxOwnACLs  = 200_000
)

type roleKey struct{ kind, namespace, name string }

type resolver struct {
	Target
	roles     map[roleKey]*Role
	delegated Delegations
	// used counts the ACLs that each namespace asks for, granted or not, which also bounds the work.
	used map[string]int
}

// Resolve returns what the objects grant on a Kafka cluster. Bindings in its namespace may grant
// anything. Others count only within the names that are delegated to their namespace.
func (o *Objects) Resolve(target Target) *Result { return newResolver(target).resolve(o) }

// CheckDelegated returns an error unless the bindings of a namespace may grant all the ACLs. It is a
// *RequestError if other namespaces can approve the rest.
func (o *Objects) CheckDelegated(target Target, namespace string, acls []access.Binding) (err error) {
	r := newResolver(target)
	r.resolve(o)
	for _, b := range r.delegated.split(namespace, acls) {
		for b.Operation = range (b.Operation &^ r.delegated.Allowed(namespace, b.Pattern)).Each() {
			owner := r.delegated.owner(b)
			if owner == "" {
				return r.notDelegated(namespace, []access.Binding{b})
			}
			err = &RequestError{namespace, owner, []access.Binding{b}}
		}
	}
	return err
}

func newResolver(target Target) *resolver {
	return &resolver{target, map[roleKey]*Role{}, Delegations{}, map[string]int{}}
}

func (r *resolver) resolve(o *Objects) *Result {
	result := &Result{Delegations: r.delegated}
	for _, role := range o.Roles {
		if key := (roleKey{role.Kind, role.Namespace, role.Name}); !role.Context || r.roles[key] == nil {
			r.roles[key] = role
		}
		if role.HasListed() && !role.Context && r.selects(&role.Object) {
			outcome, unknown := r.annotation(role)
			result.Outcomes, result.DeniesUnknown = append(result.Outcomes, outcome), result.DeniesUnknown || unknown
		}
	}
	// Delegations come first. After that the oldest go first, so that a new binding cannot push an
	// existing one over the limit.
	bindings := o.withoutReplaced()
	slices.SortStableFunc(bindings, func(a, b *Binding) int {
		return cmp.Or(cmp.Compare(r.rank(a), r.rank(b)), a.Created.Compare(b.Created))
	})
	var bound []*Outcome
	for _, binding := range bindings {
		key := roleKey{binding.RoleKind, binding.Namespace, binding.Role}
		if key.kind == ClusterRoleKind.Name {
			key.namespace = ""
		}
		if role := r.roles[key]; role != nil && len(role.Rules) > 0 && r.selects(&binding.Object) {
			bound = append(bound, r.binding(binding, role))
		}
	}
	settle(bound)
	result.Outcomes = append(result.Outcomes, slices.DeleteFunc(bound, func(outcome *Outcome) bool { return outcome.Object.Context })...)
	return result
}

func (r *resolver) rank(binding *Binding) int {
	if binding.Namespace == r.Namespace {
		return 0
	}
	return 1
}

// selects reports whether an object is for this cluster, or has a label that names none.
func (r *resolver) selects(object *Object) bool {
	return object.Cluster == "" || object.Cluster == r.Name || r.unknownCluster(object) != nil
}

func (r *resolver) unknownCluster(object *Object) error {
	if object.Cluster == "" || r.Names == nil || slices.Contains(r.Names, object.Cluster) {
		return nil
	}
	return fmt.Errorf("its label %s is %s, but the Kafka clusters are %s", ClusterLabel, object.Cluster, strings.Join(r.Names, ", "))
}

// annotation resolves the ACLs that a Role lists. unknown is true if some may be missing.
func (r *resolver) annotation(role *Role) (outcome *Outcome, unknown bool) {
	outcome = &Outcome{Object: &role.Object}
	report := func(reason Reason, err error) { outcome.report(reason, err, &role.Object, role.ListedAt) }
	if role.Kind != RoleKind.Name || role.Namespace != r.Namespace {
		report(NotDelegated, fmt.Errorf("the annotation %s only counts on a Role in Kafka's namespace, %s", access.RoleAnnotation, r.Namespace))
		return outcome, false
	}
	if err := r.unknownCluster(&role.Object); err != nil {
		report(UnknownCluster, err)
		return outcome, true
	}
	listed, err := role.ReadListed()
	if err != nil {
		report(Invalid, err)
		return outcome, true
	}
	for _, b := range listed {
		switch {
		case b.Deny || r.ListedAllows:
			outcome.ACLs = append(outcome.ACLs, b)
		case outcome.Problems == nil:
			report(AllowInAnnotation, fmt.Errorf("the annotation %s may only deny, but lists that %s; use a rule and a RoleBinding, or sluice acl apply", access.RoleAnnotation, b))
		}
	}
	return outcome, false
}
