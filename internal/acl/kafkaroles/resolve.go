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
	// Account returns the principal of a service account.
	Account func(namespace, name string) string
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

// Outcome is the result for a RoleBinding, or for the annotation of a Role.
type Outcome struct {
	Object *Object
	ACLs   []access.Binding
	// Delegated counts the names and prefixes that it delegates to namespaces.
	Delegated int
	Problems  []*Problem
}

// report limits the number of problems, but always keeps the first of each kind.
func (o *Outcome) report(reason Reason, err error, in *Object, at *document.Node) {
	problem := &Problem{reason, err, in, at}
	if len(o.Problems) < maxErrors || !slices.ContainsFunc(o.Problems, func(other *Problem) bool {
		return other.Reason == reason && other.IsHarmless() == problem.IsHarmless()
	}) {
		o.Problems = append(o.Problems, problem)
	}
}

// Result holds the outcomes for one Kafka cluster.
type Result struct {
	Outcomes []*Outcome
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

// Limits on the ACLs from one namespace, so that a team cannot exhaust the memory of the brokers.
const (
	maxTeamACLs = 20_000
	maxOwnACLs  = 200_000
)

// namespaceGroup starts the name of the Kubernetes group of a namespace's service accounts.
const namespaceGroup = "system:serviceaccounts:"

type roleKey struct{ kind, namespace, name string }

type resolver struct {
	Target
	roles map[roleKey]*Role
	// delegated holds the names that each namespace may grant.
	delegated map[string][]access.Pattern
	// used counts the ACLs that each namespace asks for, granted or not, which also bounds the work.
	used map[string]int
}

// Resolve returns what the objects grant on a Kafka cluster. Bindings in its namespace may grant
// anything. Others count only within the names that are delegated to their namespace.
func (o *Objects) Resolve(target Target) *Result { return newResolver(target).resolve(o) }

// CheckDelegated returns an error unless the bindings of a namespace may grant all the requirements.
func (o *Objects) CheckDelegated(target Target, namespace string, needs []access.Requirement) error {
	r := newResolver(target)
	r.resolve(o)
	for _, need := range needs {
		if !r.mayGrant(namespace, need.Pattern) {
			return r.notDelegated(namespace, []access.Pattern{need.Pattern})
		}
	}
	return nil
}

func newResolver(target Target) *resolver {
	return &resolver{target, map[roleKey]*Role{}, map[string][]access.Pattern{}, map[string]int{}}
}

func (r *resolver) mayGrant(namespace string, p access.Pattern) bool {
	return slices.ContainsFunc(r.delegated[namespace], func(own access.Pattern) bool { return own.Covers(p) })
}

func (r *resolver) resolve(o *Objects) *Result {
	result := &Result{}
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
	for _, binding := range bindings {
		key := roleKey{binding.RoleKind, binding.Namespace, binding.Role}
		if key.kind == ClusterRoleKind.Name {
			key.namespace = ""
		}
		if role := r.roles[key]; role != nil && len(role.Rules) > 0 && r.selects(&binding.Object) {
			if outcome := r.binding(binding, role); !binding.Context {
				result.Outcomes = append(result.Outcomes, outcome)
			}
		}
	}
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

// ErrClusterRole explains why a ClusterRole grants nothing.
var ErrClusterRole = errors.New("ACLs must be defined in a Role, not in a ClusterRole")

func (r *resolver) binding(binding *Binding, role *Role) *Outcome {
	outcome := &Outcome{Object: &binding.Object}
	if role.Kind != RoleKind.Name {
		outcome.Problems = []*Problem{{ClusterRoleUnused, ErrClusterRole, &role.Object, role.Rules[0].At}}
		return outcome
	}
	if err := r.unknownCluster(&binding.Object); err != nil {
		outcome.report(UnknownCluster, err, &binding.Object, nil)
		return outcome
	}
	if err := binding.malformed(); err != nil {
		outcome.report(Invalid, err, &binding.Object, binding.At)
	}
	granted, delegated := r.permitted(binding, role, outcome)
	for _, subject := range binding.Subjects {
		if err := r.bind(binding, subject, granted, delegated, outcome); err != nil {
			outcome.report(Invalid, err, &binding.Object, subject.At)
		}
	}
	return outcome
}

// permitted returns the part of a Role that its namespace may grant, and reports the rest.
func (r *resolver) permitted(binding *Binding, role *Role, outcome *Outcome) (granted []access.Binding, delegated []access.Pattern) {
	for i := range role.Rules {
		meaning, err := r.charge(binding, &role.Rules[i])
		if err != nil {
			outcome.Problems = []*Problem{{TooManyACLs, err, &binding.Object, nil}}
			return nil, nil
		}
		report := func(reason Reason, err error) { outcome.report(reason, err, &role.Object, role.Rules[i].At) }
		if meaning.Impossible != nil {
			report(ImpossibleName, meaning.Impossible)
		}
		for _, err := range meaning.Invalid {
			report(Invalid, err)
		}
		if role.Namespace == r.Namespace {
			granted, delegated = append(granted, meaning.ACLs...), append(delegated, meaning.Delegated...)
			continue
		}
		if len(meaning.Delegated) > 0 {
			report(NotDelegated, fmt.Errorf("the verb grant only counts in Kafka's namespace, %s", r.Namespace))
		}
		var refused []access.Pattern
		for _, b := range meaning.ACLs {
			if r.mayGrant(role.Namespace, b.Pattern) {
				granted = append(granted, b)
			} else {
				refused = append(refused, b.Pattern)
			}
		}
		if refused = slices.Compact(refused); len(refused) > 0 {
			report(NotDelegated, r.notDelegated(role.Namespace, refused))
		}
	}
	return granted, delegated
}

// bytesPerACL is the size of a name and a subject beyond which an ACL counts as several.
const bytesPerACL = 256

// charge reads a rule, and counts what it means for a binding against the limit of its namespace.
func (r *resolver) charge(binding *Binding, rule *Rule) (meaning Meaning, err error) {
	limit := maxTeamACLs
	if binding.Namespace == r.Namespace {
		limit = maxOwnACLs
	}
	if r.used[binding.Namespace] <= limit {
		meaning = rule.Read()
		longest, acls := 0, 0
		for _, subject := range binding.Subjects {
			longest = max(longest, len(subject.Namespace)+len(subject.Name))
		}
		for _, b := range meaning.ACLs {
			acls += (1 + (len(b.Name)+longest)/bytesPerACL) * max(len(binding.Subjects), 1)
		}
		// Words that grant nothing take work too.
		r.used[binding.Namespace] += max(acls, len(rule.Resources), len(rule.Names), len(rule.Verbs), len(binding.Subjects))
	}
	if r.used[binding.Namespace] > limit {
		return meaning, fmt.Errorf("the RoleBindings of namespace %s stand for more than %d ACLs; use prefixes such as shop.*", binding.Namespace, limit)
	}
	return meaning, nil
}

// summarize names the first of some patterns, and counts the others.
func summarize(patterns []access.Pattern) string {
	if len(patterns) > 1 {
		return fmt.Sprintf("%s and %d more", patterns[0], len(patterns)-1)
	}
	return patterns[0].String()
}

func (r *resolver) notDelegated(namespace string, refused []access.Pattern) error {
	what := summarize(refused)
	if !Delegable(refused[0].Resource) {
		return fmt.Errorf("only Kafka's namespace, %s, may grant %s", r.Namespace, what)
	}
	return fmt.Errorf("namespace %s may not grant %s; a RoleBinding in %s must give the verb grant on it to the Group %s%[1]s", namespace, what, r.Namespace, namespaceGroup)
}

// bind gives one subject the ACLs and the delegated names of a Role.
func (r *resolver) bind(binding *Binding, subject Subject, granted []access.Binding, delegated []access.Pattern, outcome *Outcome) error {
	if err := malformed(subject.At, []string{"kind", "apiGroup", "namespace", "name"}, nil, nil); err != nil {
		return fmt.Errorf("in a subject: %w", err)
	}
	var unusable error
	if team, ok := strings.CutPrefix(subject.Name, namespaceGroup); ok && subject.Kind == "Group" {
		r.delegated[team] = append(r.delegated[team], delegated...)
		outcome.Delegated += len(delegated)
	} else if len(delegated) > 0 {
		unusable = fmt.Errorf("the verb grant needs a subject of kind Group named %sNAMESPACE, not %s %s", namespaceGroup, subject.Kind, subject.Name)
	}
	if len(granted) == 0 {
		return unusable
	}
	principal, err := r.principal(binding, subject.RoleSubject)
	if err != nil {
		return err
	}
	var refused []access.Pattern
	for _, b := range granted {
		b.Principal = principal
		if binding.Namespace != r.Namespace && endsAllFetchSessions(b) {
			refused = append(refused, b.Pattern)
		} else {
			outcome.ACLs = append(outcome.ACLs, b)
		}
	}
	if len(refused) > 0 {
		outcome.report(NotDelegated, fmt.Errorf("only Kafka's namespace, %s, may grant read on %s to all principals, because every client with mesh identity then loses its fetch sessions; bind each service account",
			r.Namespace, summarize(slices.Compact(refused))), &binding.Object, subject.At)
	}
	return unusable
}

func (r *resolver) principal(binding *Binding, subject access.RoleSubject) (string, error) {
	if err := errors.Join(checkName(subject.Name), checkName(cmp.Or(subject.Namespace, "-"))); err != nil {
		return "", err
	}
	namespace, name, isAccount := subject.Account()
	if !isAccount {
		return subject.Principal("")
	}
	if namespace = cmp.Or(namespace, binding.Namespace); namespace == "" {
		return "", fmt.Errorf("the namespace of ServiceAccount %s is unknown; set it in the subject, or pass --namespace", name)
	}
	return r.Account(namespace, name), nil
}
