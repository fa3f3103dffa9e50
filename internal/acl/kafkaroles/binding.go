package kafkaroles

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// ErrClusterRole explains why a ClusterRole grants nothing.
var ErrClusterRole = errors.New("ACLs must be defined in a Role, not in a ClusterRole")

func (r *resolver) binding(binding *Binding, role *Role) *Outcome {
	outcome := &Outcome{Object: &binding.Object, Role: &role.Object}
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
	parts := r.permitted(binding, role, outcome)
	for _, subject := range binding.Subjects {
		if err := r.bind(binding, subject, parts, outcome); err != nil {
			outcome.report(Invalid, err, &binding.Object, subject.At)
		}
	}
	return outcome
}

// roleParts is what a Role means in its namespace, without a subject.
type roleParts struct {
	granted   []access.Binding
	delegated []Delegation
	wanted    []Request
}

// permitted returns the part of a Role that its namespace may grant or request, and reports the rest.
func (r *resolver) permitted(binding *Binding, role *Role, outcome *Outcome) (parts roleParts) {
	for i := range role.Rules {
		meaning, err := r.charge(binding, &role.Rules[i])
		if err != nil {
			outcome.Problems = []*Problem{{TooManyACLs, err, &binding.Object, nil}}
			return roleParts{}
		}
		report := func(reason Reason, err error) { outcome.report(reason, err, &role.Object, role.Rules[i].At) }
		if meaning.Impossible != nil {
			report(ImpossibleName, meaning.Impossible)
		}
		for _, err := range meaning.Invalid {
			report(Invalid, err)
		}
		if role.Namespace == r.Namespace {
			parts.granted, parts.delegated = append(parts.granted, meaning.ACLs...), append(parts.delegated, meaning.Delegated...)
			continue
		}
		if len(meaning.Delegated) > 0 {
			report(NotDelegated, fmt.Errorf("the verb grant only counts in Kafka's namespace, %s", r.Namespace))
		}
		var refused []access.Binding
		for _, b := range meaning.ACLs {
			if r.delegated.Allowed(role.Namespace, b.Pattern)&b.Operation != 0 {
				parts.granted = append(parts.granted, b)
			} else if owner := r.delegated.owner(b); owner != "" {
				parts.wanted = append(parts.wanted, Request{ACL: b, Owner: owner, role: &role.Object, at: role.Rules[i].At})
			} else {
				refused = append(refused, b)
			}
		}
		if len(refused) > 0 {
			report(NotDelegated, r.notDelegated(role.Namespace, refused))
		}
	}
	return parts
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
		if meaning = rule.Read(); binding.Namespace != r.Namespace {
			meaning.ACLs = r.delegated.split(binding.Namespace, meaning.ACLs)
		}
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

// summarize names the first pattern of some ACLs with its operations, and counts the other patterns.
func summarize(acls []access.Binding) string {
	operations := map[access.Pattern]access.Operations{}
	for _, b := range acls {
		operations[b.Pattern] |= b.Operation
	}
	text := fmt.Sprintf("%s (%s)", acls[0].Pattern, operations[acls[0].Pattern])
	if len(operations) > 1 {
		text += fmt.Sprintf(" and %d more", len(operations)-1)
	}
	return text
}

// notDelegated explains ACLs that only Kafka's namespace can grant. It never advises a delegation: that
// grants more than was asked for, and may include the names of other teams.
func (r *resolver) notDelegated(namespace string, refused []access.Binding) error {
	what := summarize(refused)
	if !Delegable(refused[0].Resource) {
		return fmt.Errorf("only Kafka's namespace, %s, may grant %s", r.Namespace, what)
	}
	why := "which is not delegated to it"
	if own := r.delegated.Allowed(namespace, refused[0].Pattern); own != 0 {
		why = "because its delegation is limited to " + own.String()
	}
	return fmt.Errorf("namespace %s may not grant %s, %s; ask Kafka's administrators to grant this with a Role in namespace %s", namespace, what, why, r.Namespace)
}

// bind gives one subject the ACLs and the delegated names of a Role.
func (r *resolver) bind(binding *Binding, subject Subject, parts roleParts, outcome *Outcome) error {
	if err := malformed(subject.At, []string{"kind", "apiGroup", "namespace", "name"}, nil, nil); err != nil {
		return fmt.Errorf("in a subject: %w", err)
	}
	var unusable error
	if team := subject.team(); team != "" {
		for _, one := range parts.delegated {
			one.Namespace = team
			r.delegated[team], outcome.Delegated = append(r.delegated[team], one), append(outcome.Delegated, one)
		}
	} else if len(parts.delegated) > 0 {
		unusable = fmt.Errorf("the verb grant needs a subject of kind Group named %sNAMESPACE, not %s %s", namespaceGroup, subject.Kind, subject.Name)
	}
	if len(parts.granted)+len(parts.wanted) == 0 {
		return unusable
	}
	principals, err := r.principals(binding, subject.RoleSubject)
	if err != nil {
		return err
	}
	r.request(binding, subject, principals[0], parts.wanted, outcome)
	var refused []access.Binding
	_, _, isAccount := subject.Account()
	for _, b := range parts.granted {
		for _, b.Principal = range principals {
			switch {
			case binding.Namespace != r.Namespace && endsAllFetchSessions(b):
				refused = append(refused, b)
			case !restapi.Is(b):
				outcome.ACLs = append(outcome.ACLs, b)
			case !isAccount && b.Principal != access.Everybody:
				unusable = errNoMeshIdentity
			case b.Principal == principals[0]:
				outcome.REST = append(outcome.REST, b)
			}
		}
	}
	if len(refused) > 0 {
		outcome.report(NotDelegated, fmt.Errorf("only Kafka's namespace, %s, may grant read on %s to all principals, because every client with mesh identity then loses its fetch sessions; bind each service account",
			r.Namespace, refused[0].Pattern), &binding.Object, subject.At)
	}
	return unusable
}

// principals returns at least one Kafka principal of a subject.
func (r *resolver) principals(binding *Binding, subject access.RoleSubject) ([]string, error) {
	if err := errors.Join(checkName(subject.Name), checkName(cmp.Or(subject.Namespace, "-"))); err != nil {
		return nil, err
	}
	namespace, name, isAccount := subject.Account()
	if !isAccount {
		principal, err := subject.Principal("")
		return []string{principal}, err
	}
	if namespace = cmp.Or(namespace, binding.Namespace); namespace == "" {
		return nil, fmt.Errorf("the namespace of ServiceAccount %s is unknown; set it in the subject, or pass --namespace", name)
	}
	all := []string{r.Account(namespace, name)}
	if r.Also != nil {
		all = append(all, r.Also(namespace, name))
	}
	return slices.Compact(all), nil
}
