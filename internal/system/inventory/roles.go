package inventory

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
)

// RoleSource holds the Roles and RoleBindings of an inventory.
type RoleSource struct {
	kafkaroles.Objects
	// KafkaNamespaces lists the Kafka namespaces of the controller, according to the settings.
	KafkaNamespaces []string
	// Managed lists the Kafka clusters in the controller's config, if that is in the input.
	Managed []rolesconfig.Cluster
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
			case problem.Reason == kafkaroles.NotDelegated, source.Live && !result.DeniesUnknown:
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
	all.hasRoles, all.REST = true, result.REST()
	if source.Live && len(declared) > 0 {
		all.Doubts = append(all.Doubts, errors.New("this counts the ACLs that Roles declare, whether or not they were applied; use --live to read the brokers' ACLs"))
	}
	all.Bindings = append(all.Bindings, sel.sparedByStrimzi(all, declared)...)
	return joinDistinct(problems)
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
		target.Namespace, Abbreviate(source.teams()))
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
	case len(names) == 0 || slices.Contains(names, target.Name):
	case sel.Cluster == "" && target.Name == "":
		return fmt.Errorf("the label %s limits some objects to a Kafka cluster (%s); select one with --cluster", kafkaroles.ClusterLabel, Abbreviate(names))
	default:
		all.Doubts = append(all.Doubts, fmt.Errorf("left out the objects whose label %s is not %s (%s)", kafkaroles.ClusterLabel, target.Name, Abbreviate(names)))
	}
	return nil
}

// roleTarget determines Kafka's namespace and the principals of service accounts.
func (sel *Selection) roleTarget(all *Set) (target kafkaroles.Target, err error) {
	source := &all.Inventory.Roles
	// The controller rejects what files may contain.
	target.ListedAllows = !source.Live
	var named bool
	if target.Namespace, target.Name, named = strings.Cut(sel.Cluster, "/"); !named {
		target.Name = sel.Cluster
		if target.Namespace, err = sel.kafkaNamespace(all); err != nil {
			return target, err
		}
	}
	target.Name = sel.labelValue(all.Inventory, target.Namespace, target.Name)
	byMesh, err := sel.AccountNaming(all, target.Namespace)
	names, _ := sel.identity(all.Inventory, target)
	target.Account, target.Also = names.Naming(byMesh)
	return target, err
}

// kafkaNamespace returns the namespace whose RoleBindings may grant anything, from the best evidence.
func (sel *Selection) kafkaNamespace(all *Set) (string, error) {
	source := &all.Inventory.Roles
	var ofBrokers []string
	_, brokers := sel.Clusters(all.Inventory)
	for _, one := range brokers {
		ofBrokers = append(ofBrokers, one.Cluster.Namespace)
	}
	slices.Sort(ofBrokers)
	for _, candidates := range [][]string{{sel.BrokersNamespace}, slices.Compact(ofBrokers), source.KafkaNamespaces} {
		if len(candidates) == 1 && candidates[0] != "" {
			return candidates[0], nil
		}
	}
	if all.Inventory.Limited != nil && source.Live { // a team's own Roles do not show where Kafka is
		return "", nil
	}
	namespaces := source.Namespaces()
	if delegating := source.DelegatingNamespaces(); len(delegating) == 1 {
		namespaces = delegating
	}
	switch {
	case len(namespaces) > 1:
		return "", fmt.Errorf("found Roles with ACLs in several namespaces (%s); select one with --cluster NAMESPACE/NAME", strings.Join(namespaces, ", "))
	case len(namespaces) == 0 || namespaces[0] == "":
		return "", nil
	default:
		sel.caution(all, fmt.Errorf("assuming that Kafka runs in namespace %s, because Roles elsewhere count only for delegated names; set --cluster NAMESPACE/NAME", namespaces[0]))
		return namespaces[0], nil
	}
}
