package inventory

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
)

// RoleSource holds the Roles and RoleBindings of an inventory.
type RoleSource struct {
	kafkaroles.Objects
	// KafkaNamespaces lists the Kafka namespaces of the controller, according to the settings.
	KafkaNamespaces []string
	// Managed lists the Kafka clusters in the controller's config, if that is in the input.
	Managed []*Entry
	// configUnread is true if it has a controller without its config.
	configUnread bool
	// Live is true if the objects come from the Kubernetes cluster. Unread is set if that failed.
	Live   bool
	Unread []error
}

// AddRoles adds the ACLs that Roles declare for the chosen Kafka cluster.
func (sel *Selection) AddRoles(all *Set) error {
	if all.Inventory.Limited != nil && all.Inventory.Roles.Live {
		if done, err := sel.addReportedACLs(all); done {
			return err
		}
	}
	return sel.addDeclared(all)
}

func (sel *Selection) addDeclared(all *Set) error {
	source := &all.Inventory.Roles
	all.Doubts = append(all.Doubts, source.Unread...)
	if !slices.ContainsFunc(source.Roles, func(role *kafkaroles.Role) bool { return !role.Context }) || len(source.Unread) > 0 {
		return nil
	}
	target, err := sel.roleTarget(all)
	if err != nil {
		return err
	}
	if slices.Equal(source.Namespaces(), []string{""}) && target.Namespace != "" {
		sel.caution(all, fmt.Errorf("assuming that the Roles go into Kafka's namespace, %s; if not, set --namespace", target.Namespace))
		target.Namespace = ""
	}
	result := source.Resolve(target)
	problems := []error{sel.checkClusterLabels(all, target), source.Conflict()}
	var harmless []error
	for _, outcome := range result.Outcomes {
		for _, problem := range outcome.Problems {
			switch {
			case problem.IsHarmless():
				harmless = append(harmless, problem)
			case problem.Reason == kafkaroles.NotDelegated && slices.Contains(source.KafkaNamespaces, problem.In.Namespace):
				// It is for the Kafka cluster of that namespace.
			case problem.IsRequest(), problem.Reason == kafkaroles.ImpossibleName, problem.Reason == kafkaroles.NotDelegated && sel.mayBeOtherCluster(source, target):
				sel.caution(all, problem)
			// The controller reports a faulty Role and applies the others.
			case problem.Reason == kafkaroles.NotDelegated, (source.Live || problem.Reason == kafkaroles.UnknownCluster || problem.Reason == kafkaroles.AllowInAnnotation) && !result.DeniesUnknown:
				all.Doubts = append(all.Doubts, problem)
			default:
				problems = append(problems, problem)
			}
		}
	}
	for _, problem := range unboundProblems(source) {
		if problem.IsHarmless() {
			harmless = append(harmless, problem)
		} else {
			problems = append(problems, problem)
		}
	}
	for _, text := range Texts(harmless) {
		sel.Notify(errors.New(text + "; the rest of the Role applies"))
	}
	if unbound := source.Unbound(); len(unbound) > 0 && !source.Live {
		sel.caution(all, fmt.Errorf("%s grants nothing, because no RoleBinding in the input refers to it", unbound[0]))
	}
	declared := result.ACLs()
	sel.doubtDelegation(all, target)
	sel.noteIdentity(all, target, declared)
	all.hasRoles, all.kafkaNamespace, all.REST = true, target.Namespace, result.REST()
	if source.Live && len(declared) > 0 {
		all.Doubts = append(all.Doubts, errors.New("this counts the ACLs that Roles declare, whether or not they were applied; use --live to read the brokers' ACLs"))
	}
	sel.addWritten(all, target, sel.sparedByStrimzi(all, declared))
	return joinDistinct(problems)
}

// addWritten adds the ACLs of Roles. A question only counts them if they reach the Kafka cluster.
func (sel *Selection) addWritten(all *Set, target kafkaroles.Target, declared []access.Binding) {
	m, source := &all.Management, &all.Inventory.Roles
	if m.Why == nil || !sel.Asks || len(declared) == 0 {
		all.ofRoles, all.Bindings = [2]int{len(all.Bindings), len(all.Bindings) + len(declared)}, append(all.Bindings, declared...)
		return
	}
	if all.unwritten = declared; m.naming != nil {
		target.Account, target.Also = m.entry.Identity.Naming(m.naming)
		declared = source.Resolve(target).ACLs()
	}
	// A running cluster may have the ACLs from earlier, and sluice acl apply may have written a Deny.
	if m.Answer == mesh.No && (!source.Live || !sel.Weighs) {
		all.Doubts = append(all.Doubts, fmt.Errorf("the Roles grant nothing, because %w", m.Why))
		declared = slices.DeleteFunc(slices.Clone(declared), func(b access.Binding) bool { return !b.Deny })
	} else if !sel.Weighs || m.naming != nil {
		all.Doubts = append(all.Doubts, m.Why)
	}
	if sel.Weighs {
		all.Uncertain = append(all.Uncertain, aclsource.Uncertain{ACLs: declared, Why: m.Why})
	} else {
		all.Bindings = append(all.Bindings, declared...)
	}
}

// Assumptions returns what a yes takes for granted about Roles. allows reports whether an index gives that yes.
func (set *Set) Assumptions(allows func(*access.Index) bool) []string {
	from, to := set.ofRoles[0], set.ofRoles[1]
	if set.Management.Assumption == "" || from == to || allows(set.IndexOf(slices.Concat(set.Bindings[:from], set.Bindings[to:]))) {
		return nil
	}
	return []string{set.Management.Assumption}
}

// doubtDelegation makes the ACLs of teams uncertain if the files have nothing from Kafka's namespace, where
// their delegations would be.
func (sel *Selection) doubtDelegation(all *Set, target kafkaroles.Target) {
	source := &all.Inventory.Roles
	why := sel.missingDelegations(all, target)
	if !sel.Weighs || why == nil {
		return
	}
	for _, team := range source.teams() {
		own := target
		own.Namespace = team
		acls := slices.DeleteFunc(source.Resolve(own).ACLs(), func(b access.Binding) bool { return b.Deny || !kafkaroles.Delegable(b.Resource) })
		all.Uncertain = append(all.Uncertain, aclsource.Uncertain{ACLs: acls, Why: why})
	}
}

// teams returns the namespaces with Roles that are not known to have a Kafka cluster.
func (s *RoleSource) teams() []string {
	return slices.DeleteFunc(s.Namespaces(), func(namespace string) bool { return slices.Contains(s.KafkaNamespaces, namespace) })
}

// missingDelegations returns an error if the files have Roles of teams, and nothing from Kafka's namespace.
func (sel *Selection) missingDelegations(all *Set, target kafkaroles.Target) error {
	source := &all.Inventory.Roles
	_, brokers := sel.Clusters(all.Inventory)
	if source.Live || len(source.teams()) == 0 || slices.Contains(source.Namespaces(), target.Namespace) || slices.ContainsFunc(brokers, func(one *BrokerConfig) bool { return one.Own }) {
		return nil
	}
	return fmt.Errorf("the input does not show which names namespace %s delegates to %s; add its Roles and RoleBindings, or omit the files to ask the cluster",
		target.Namespace, strs.Abbreviate(source.teams()))
}

// caution reports an assumption about Roles. A command that changes ACLs does not act on one.
func (sel *Selection) caution(all *Set, assumption error) {
	if sel.ChangesACLs {
		all.Doubts = append(all.Doubts, assumption)
	} else {
		sel.Notify(assumption)
	}
}

// mayBeOtherCluster reports whether Roles in other namespaces are presumably for other Kafka
// clusters: --cluster names one of several namespaces with Roles, and none delegates names.
func (sel *Selection) mayBeOtherCluster(source *RoleSource, target kafkaroles.Target) bool {
	return strings.Contains(sel.Cluster, "/") && slices.Contains(source.Namespaces(), target.Namespace) && len(source.DelegatingNamespaces()) == 0
}

// unboundProblems returns the errors in manifests of Roles, also of those that nothing binds yet.
func unboundProblems(source *RoleSource) (problems []*kafkaroles.Problem) {
	if source.Live {
		return nil
	}
	for _, role := range source.Roles {
		if role.Context {
			continue
		}
		for i := range role.Rules {
			rule := &role.Rules[i]
			invalid := rule.Read().Invalid
			if role.Kind == kafkaroles.ClusterRoleKind.Name {
				invalid = []error{kafkaroles.ErrClusterRole}
			}
			for _, err := range invalid {
				problems = append(problems, &kafkaroles.Problem{Err: err, In: &role.Object, At: rule.At})
			}
		}
	}
	return problems
}

// joinDistinct joins the errors, without repeating those of a Role that has several bindings.
func joinDistinct(all []error) error {
	seen := map[string]bool{}
	return errors.Join(slices.DeleteFunc(all, func(err error) bool {
		if err == nil || seen[err.Error()] {
			return true
		}
		seen[err.Error()] = true
		return false
	})...)
}

// checkClusterLabels fails if objects are limited to a Kafka cluster and --cluster does not say
// which one is meant. The names are those of the controller's config, not of any object.
func (sel *Selection) checkClusterLabels(all *Set, target kafkaroles.Target) error {
	switch names := all.Inventory.Roles.Clusters(); {
	case len(names) == 0 || slices.Contains(names, target.Name), sel.Asks && all.Management.Answer == mesh.No && !all.Inventory.Roles.Live:
	case sel.Cluster == "" && target.Name == "":
		return fmt.Errorf("the label %s limits some objects to a Kafka cluster (%s); select one with --cluster", kafkaroles.ClusterLabel, strs.Abbreviate(names))
	default:
		all.Doubts = append(all.Doubts, fmt.Errorf("left out the objects whose label %s is not %s (%s)", kafkaroles.ClusterLabel, target.Name, strs.Abbreviate(names)))
	}
	return nil
}
