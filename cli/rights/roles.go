package rights

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/surroundings"
)

const defaultTrustDomain = "cluster.local"

// roleSource holds the Roles and RoleBindings of an inventory.
type roleSource struct {
	kafkaroles.Objects
	// namespaces lists the Kafka namespaces of the controller, according to the settings.
	namespaces []string
	// live is true if the objects come from the Kubernetes cluster. unread is set if that failed.
	live   bool
	unread []error
}

// loadRoles reads the Roles and RoleBindings of the Kubernetes cluster.
func (inv *inventory) loadRoles(ctx context.Context, live *audit.Cluster, namespaces []string) {
	inv.roles = roleSource{namespaces: namespaces, live: true}
	for _, kind := range []surroundings.Kind{kafkaroles.RoleKind, kafkaroles.BindingKind} {
		objects, err := live.ObjectsOf(ctx, kind)
		for _, object := range objects {
			inv.roles.Add(nil, object.Root, "")
		}
		if err != nil {
			inv.roles.unread = []error{fmt.Errorf("the ACLs that Roles declare are unknown: %w; use --live to read the brokers' ACLs", err)}
		}
		if err != nil || len(inv.roles.Roles) == 0 {
			return
		}
	}
}

// addRoles adds the ACLs that Roles declare for the chosen Kafka cluster.
func (r *aclOptions) addRoles(all *aclSet) error {
	source := &all.inventory.roles
	all.doubts = append(all.doubts, source.unread...)
	if !slices.ContainsFunc(source.Roles, func(role *kafkaroles.Role) bool { return !role.Context }) || len(source.unread) > 0 {
		return nil
	}
	target, err := r.roleTarget(all)
	if err != nil {
		return err
	}
	if slices.Equal(source.Namespaces(), []string{""}) && target.Namespace != "" {
		r.caution(all, fmt.Errorf("assuming that the Roles go into Kafka's namespace, %s; if not, set --namespace", target.Namespace))
		target.Namespace = ""
	}
	result := source.Resolve(target)
	problems := []error{r.checkClusterLabels(all, target), source.Conflict()}
	var harmless []error
	for _, outcome := range result.Outcomes {
		for _, problem := range outcome.Problems {
			switch {
			case problem.IsHarmless():
				harmless = append(harmless, problem)
			case problem.Reason == kafkaroles.NotDelegated && slices.Contains(source.namespaces, problem.In.Namespace):
				// It is for the Kafka cluster of that namespace.
			case problem.Reason == kafkaroles.ImpossibleName, problem.Reason == kafkaroles.NotDelegated && r.mayBeOtherCluster(source, target):
				r.caution(all, problem)
			// The controller reports a faulty Role and applies the others.
			case problem.Reason == kafkaroles.NotDelegated, source.live && !result.DeniesUnknown:
				all.doubts = append(all.doubts, problem)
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
	for _, text := range texts(harmless) {
		r.Warn(errors.New(text + "; the rest of the Role applies"))
	}
	if unbound := source.Unbound(); len(unbound) > 0 && !source.live {
		r.caution(all, fmt.Errorf("%s grants nothing, because no RoleBinding in the input refers to it", unbound[0]))
	}
	declared := result.ACLs()
	if source.live && len(declared) > 0 {
		all.doubts = append(all.doubts, errors.New("this counts the ACLs that Roles declare, whether or not they were applied; use --live to read the brokers' ACLs"))
	}
	all.bindings = append(all.bindings, r.sparedByStrimzi(all, declared)...)
	return joinDistinct(problems)
}

// caution reports an assumption about Roles. A command that changes ACLs does not act on one.
func (r *aclOptions) caution(all *aclSet, assumption error) {
	if r.changesACLs {
		all.doubts = append(all.doubts, assumption)
	} else {
		r.Warn(assumption)
	}
}

// mayBeOtherCluster reports whether Roles in other namespaces are presumably for other Kafka
// clusters: --cluster names one of several namespaces with Roles, and none delegates names.
func (r *aclOptions) mayBeOtherCluster(source *roleSource, target kafkaroles.Target) bool {
	return strings.Contains(r.cluster, "/") && slices.Contains(source.Namespaces(), target.Namespace) && len(source.DelegatingNamespaces()) == 0
}

// unboundProblems returns the errors in manifests of Roles, also of those that nothing binds yet.
func unboundProblems(source *roleSource) (problems []*kafkaroles.Problem) {
	if source.live {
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
func (r *aclOptions) checkClusterLabels(all *aclSet, target kafkaroles.Target) error {
	switch names := all.inventory.roles.Clusters(); {
	case len(names) == 0 || slices.Contains(names, target.Name):
	case r.cluster == "":
		return fmt.Errorf("the label %s limits some objects to a Kafka cluster (%s); select one with --cluster", kafkaroles.ClusterLabel, abbreviate(names))
	default:
		all.doubts = append(all.doubts, fmt.Errorf("left out the objects whose label %s is not %s (%s)", kafkaroles.ClusterLabel, target.Name, abbreviate(names)))
	}
	return nil
}

// roleTarget determines Kafka's namespace and the principals of service accounts.
func (r *aclOptions) roleTarget(all *aclSet) (target kafkaroles.Target, err error) {
	source := &all.inventory.roles
	// The controller rejects what files may contain.
	target.ListedAllows = !source.live
	var named bool
	if target.Namespace, target.Name, named = strings.Cut(r.cluster, "/"); !named {
		target.Name = r.cluster
		if target.Namespace, err = r.kafkaNamespace(all); err != nil {
			return target, err
		}
	}
	target.Account, err = r.accountNaming(all, target.Namespace)
	return target, err
}

// kafkaNamespace returns the namespace whose RoleBindings may grant anything, from the best evidence.
func (r *aclOptions) kafkaNamespace(all *aclSet) (string, error) {
	source := &all.inventory.roles
	var ofBrokers []string
	_, brokers := r.clusters(all.inventory)
	for _, one := range brokers {
		ofBrokers = append(ofBrokers, one.Cluster.Namespace)
	}
	slices.Sort(ofBrokers)
	for _, candidates := range [][]string{{r.brokersNamespace}, slices.Compact(ofBrokers), source.namespaces} {
		if len(candidates) == 1 && candidates[0] != "" {
			return candidates[0], nil
		}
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
		r.caution(all, fmt.Errorf("assuming that Kafka runs in namespace %s, because Roles elsewhere count only for delegated names; set --cluster NAMESPACE/NAME", namespaces[0]))
		return namespaces[0], nil
	}
}

// accountNaming returns the function that gives a service account's principal on the brokers of a
// namespace. Their config takes precedence over the default, and --trust-domain over both.
func (r *aclOptions) accountNaming(all *aclSet, kafkaNamespace string) (func(namespace, name string) string, error) {
	naming := r.brokersNaming
	for i := range all.inventory.listeners {
		listener := &all.inventory.listeners[i]
		if listener.By != pods.KnownByMesh || listener.Brokers.Namespace != kafkaNamespace || r.brokersNaming != nil {
			continue
		}
		if naming != nil && naming("a", "b") != listener.Account("a", "b") && r.trustDomain == "" {
			return nil, fmt.Errorf("the brokers in namespace %s differ in their trust domain or %s; pass the manifests of one Kafka cluster", kafkaNamespace, identity.NameProperty)
		}
		naming = listener.Account
	}
	if naming != nil && r.trustDomain == "" {
		return naming, nil
	}
	return func(namespace, name string) string {
		return "User:" + identity.ID{TrustDomain: cmp.Or(r.trustDomain, defaultTrustDomain), Namespace: namespace, Account: name}.String()
	}, nil
}
