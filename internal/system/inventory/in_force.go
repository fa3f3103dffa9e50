package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/aclsource"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/surroundings"
)

// This file works out, from all objects together, which of the declared ACLs are in force.

// Is reports whether the object is of a kind.
func (o *Origin) Is(kind surroundings.Kind) bool { return surroundings.KindOf(o.Root) == kind }

// where names an object in messages, with its position if it comes from a file.
func (o *Origin) where() string {
	if o.Document == nil {
		return o.Name.String()
	}
	return o.place(o.Root) + ": " + o.Name.String()
}

// key is equal for two versions of one object, and empty for an object without a name.
func (o *Origin) key(namespace string) string {
	if name := o.Root.At("metadata", "name").Text(); name != "" {
		return fmt.Sprint(surroundings.KindOf(o.Root), namespace, "/", name)
	}
	return ""
}

// copyOf returns a source whose fields can be set and appended to.
func copyOf(source *objects.ACLSource) *objects.ACLSource {
	own := *source
	c := &own.Conditions
	own.ACLs, c.Uncertain, c.Doubts = slices.Clip(own.ACLs), slices.Clone(c.Uncertain), slices.Clip(c.Doubts)
	c.Removals, c.Roles = slices.Clip(c.Removals), slices.Clip(c.Roles)
	return &own
}

func (g *Source) suspend(why error) { g.Conditions.Suspend(&g.ACLs, why) }

// placeUsers assigns each Strimzi KafkaUser to the Kafka resource whose User Operator applies it.
func (inv *Inventory) placeUsers() {
	kafkas := slices.DeleteFunc(slices.Clone(inv.Brokers), func(one *BrokerConfig) bool { return !one.Is(surroundings.StrimziKafka) })
	for i := range inv.Grants {
		user := &inv.Grants[i]
		switch {
		case !user.Is(surroundings.StrimziUser):
		case user.Cluster.Name == "":
			user.Cluster.Namespace = ""
			user.suspend(fmt.Errorf("it has no %s label, so the User Operator ignores it", operator.ParentOf(user.Root).Label))
		default:
			user.placeIn(kafkas)
		}
	}
}

func (g *Source) placeIn(kafkas []*BrokerConfig) {
	namespace := g.Object.Namespace
	var named []*BrokerConfig
	for _, kafka := range kafkas {
		if kafka.Cluster.Name != g.Cluster.Name {
			continue
		}
		if kafka.UserOperator != nil && kafka.UserOperator.Namespace == namespace {
			g.Cluster = kafka.Cluster
			return
		}
		named = append(named, kafka)
	}
	if i := slices.IndexFunc(named, func(kafka *BrokerConfig) bool { return kafka.Cluster == g.Cluster }); i >= 0 {
		named = named[i : i+1]
	}
	if len(named) == 0 || namespace == "" && len(named) > 1 {
		return
	}
	if len(named) == 1 {
		g.Cluster = named[0].Cluster
	}
	// A status of Ready shows that a standalone operator has applied it.
	if users := named[0].UserOperator; users != nil && users.Namespace != "" && namespace != "" && !aclsource.IsLive(g.Root) {
		g.suspend(fmt.Errorf("the User Operator of %s watches only the namespace %s", named[0].Brokers, users.Namespace))
	}
}

// gather combines the objects of the selected cluster into all.
func (set *Set) gather(members []Source, brokers []*BrokerConfig) error {
	var problems []error
	for _, member := range members {
		if member.Unreadable != nil {
			problems = append(problems, fmt.Errorf("%s: %w", member.place(member.At), member.Unreadable))
		}
	}
	members, err := withRoles(mergeVersions(members))
	var declarations []aclsource.Declaration
	for _, member := range members {
		if member.Is(surroundings.ConfigMapKind) && set.Inventory.runs(member) {
			continue
		}
		for _, kafka := range brokers {
			member.yieldTo(kafka)
		}
		conditions := &member.Conditions
		for _, doubt := range conditions.Doubts {
			set.Doubts = append(set.Doubts, fmt.Errorf("%s: %w", member.where(), doubt))
		}
		// The earlier ACLs of such an object are not visible, so it qualifies every answer.
		if len(conditions.Uncertain) > 0 && member.Principal != "" {
			set.Doubts = append(set.Doubts, fmt.Errorf("%s: %w", member.where(), conditions.Uncertain[0].Why))
		}
		declarations = append(declarations, aclsource.Declaration{Where: member.where(), ACLs: member.ACLs, Conditions: conditions})
		if member.Principal != "" || len(member.ACLs)+len(conditions.Uncertain)+len(conditions.Removals) > 0 {
			set.Objects = append(set.Objects, member.ACLSource)
		}
	}
	certain, uncertain := aclsource.InForce(declarations)
	set.Bindings, set.Uncertain = append(set.Bindings, certain...), append(set.Uncertain, uncertain...)
	return errors.Join(append(problems, err)...)
}

// runs reports whether a pod accounts for the scripts in a ConfigMap.
func (inv *Inventory) runs(configMap Source) bool {
	return slices.ContainsFunc(inv.Grants, func(pod Source) bool {
		return pod.Own && slices.Contains(pod.Conditions.ConfigMaps, configMap.Object.Name) &&
			(pod.Object.Namespace == configMap.Object.Namespace || pod.Object.Namespace == "" || configMap.Object.Namespace == "")
	})
}

// yieldTo makes the ACLs uncertain that a cluster's User Operator deletes because no KafkaUser has them.
func (g *Source) yieldTo(kafka *BrokerConfig) {
	if kafka.UserOperator == nil || kafka.Undecided != nil || g.Principal != "" {
		return
	}
	var spared, deleted []access.Binding
	for _, b := range g.ACLs {
		if kafka.UserOperator.Spares(b.Principal) {
			spared = append(spared, b)
		} else {
			deleted = append(deleted, b)
		}
	}
	if len(deleted) > 0 {
		why := fmt.Errorf("the User Operator of %s deletes the ACLs of %s, unless a KafkaUser has them or %s matches", kafka.Brokers, deleted[0].Principal, operators.IgnoredUsersVariable)
		g.ACLs, g.Conditions.Uncertain = spared, append(g.Conditions.Uncertain, aclsource.Uncertain{ACLs: deleted, Why: why})
	}
}

// mergeVersions keeps one version of each object, because only one can be applied. The ACLs in which
// the versions differ become uncertain.
func mergeVersions(members []Source) (merged []Source) {
	first := map[string]int{}
	for _, member := range members {
		key := member.key(member.Object.Namespace)
		i, seen := first[key]
		if !seen || key == "" || member.Is(surroundings.ConfigMapKind) {
			first[key], merged = len(merged), append(merged, member)
			continue
		}
		kept := &merged[i]
		why := fmt.Errorf("%s is another version of it, and only one can be applied; pass the files of one environment", member.place(member.Root))
		differing := slices.Concat(Without(kept.ACLs, member.ACLs), Without(member.ACLs, kept.ACLs))
		kept.ACLs = Without(kept.ACLs, differing)
		if len(differing) > 0 {
			kept.Conditions.Uncertain = append(kept.Conditions.Uncertain, aclsource.Uncertain{ACLs: differing, Why: why})
		}
		ours, theirs := &kept.Conditions, &member.Conditions
		ours.Uncertain, ours.Doubts = append(ours.Uncertain, theirs.Uncertain...), append(ours.Doubts, theirs.Doubts...)
		if !slices.Equal(ours.Removals, theirs.Removals) || !slices.Equal(ours.Roles, theirs.Roles) {
			ours.Removals, ours.Roles = append(ours.Removals, theirs.Removals...), append(ours.Roles, theirs.Roles...)
			kept.suspend(why)
		}
	}
	return merged
}

// Without returns the ACLs that are not among others.
func Without(acls, others []access.Binding) []access.Binding {
	excluded := make(map[access.Binding]bool, len(others))
	for _, b := range others {
		excluded[b] = true
	}
	return slices.DeleteFunc(slices.Clone(acls), func(b access.Binding) bool { return excluded[b] })
}

// withRoles replaces Jikkou's roles with their ACLs in each principal that names them.
func withRoles(members []Source) (rest []Source, err error) {
	roles := map[string]Source{}
	for _, member := range members {
		if member.Conditions.Role != "" {
			roles[member.Conditions.Role] = member
		} else {
			rest = append(rest, member)
		}
	}
	for _, member := range rest {
		for _, name := range member.Conditions.Roles {
			role, found := roles[name]
			if !found {
				return rest, fmt.Errorf("%s: its KafkaPrincipalRole %s is not in the input", member.where(), name)
			}
			if err := member.inherit(role); err != nil {
				return rest, fmt.Errorf("%s: %w", member.where(), err)
			}
		}
	}
	return rest, nil
}

// inherit gives the principal of a Jikkou resource the ACLs of a role.
func (g *Source) inherit(role Source) error {
	conditions := &g.Conditions
	held := func(acls []access.Binding) []access.Binding {
		acls = slices.Clone(acls)
		for i := range acls {
			acls[i].Principal = conditions.Member
		}
		return acls
	}
	acls := held(role.ACLs)
	for _, b := range acls {
		if err := cmp.Or(b.Validate(), aclsource.Unresolved(b)); err != nil {
			return err
		}
	}
	if len(conditions.Uncertain) > 0 {
		conditions.Suspend(&acls, conditions.Uncertain[0].Why)
	}
	for _, group := range role.Conditions.Uncertain {
		why := fmt.Errorf("its role %s: %w", role.Conditions.Role, group.Why)
		conditions.Uncertain = append(conditions.Uncertain, aclsource.Uncertain{ACLs: held(group.ACLs), Why: why})
	}
	g.ACLs = append(g.ACLs, acls...)
	return nil
}

// members returns the objects that belong to the chosen cluster, which is zero if no object names one.
func (sel *Selection) members(all *Set, chosen pods.ClusterName, brokers []*BrokerConfig) (members []Source, err error) {
	wanted := aclsource.Target{Namespace: chosen.Namespace}
	if slices.ContainsFunc(all.Inventory.Grants, func(g Source) bool { return g.Is(surroundings.StrimziUser) && g.Cluster == chosen }) ||
		slices.ContainsFunc(all.Inventory.Brokers, func(one *BrokerConfig) bool { return one.Is(surroundings.StrimziKafka) && one.Cluster == chosen }) {
		wanted.Strimzi = chosen.Name
	}
	wanted = wanted.Join(sel.flagTarget(all.Inventory))
	var joined aclsource.Target
	for _, grant := range all.Inventory.Grants {
		if !grant.Own || grant.Cluster.Name != "" && !sel.MatchesCluster(grant.Cluster) {
			continue
		}
		grant.ACLSource = copyOf(grant.ACLSource) // the inventory may be used for another cluster
		target := grant.Conditions.Target
		writes, err := all.Inventory.writesTo(&grant, brokers)
		switch {
		case err != nil:
			return nil, err
		case target.Conflicts(wanted), writes == mesh.No:
			if sel.Cluster == "" && len(sel.reached) == 0 {
				all.Doubts = append(all.Doubts, fmt.Errorf("%s: its ACLs are left out, because it connects to another cluster than %s; confirm that with --cluster", grant.where(), chosen))
			}
			continue
		case target.Conflicts(joined):
			return nil, fmt.Errorf("the objects belong to several Kafka clusters (%s, %s); select one with --cluster", joined, target)
		case writes == mesh.Unknown:
			grant.suspend(errUnknownCluster)
		}
		joined, members = joined.Join(target), append(members, grant)
	}
	all.Cluster = cmp.Or(chosen.Name, joined.String())
	return members, nil
}

// flagTarget returns what --cluster selects among the objects that name no cluster resource. It is
// zero if none of them fits.
func (sel *Selection) flagTarget(inv *Inventory) aclsource.Target {
	named := ParseCluster(sel.Cluster)
	namespace, name, qualified := named.Namespace, named.Name, named.Namespace != ""
	var found aclsource.Target
	for _, grant := range inv.Grants {
		switch target := grant.Conditions.Target; {
		case name == "" || !grant.Own:
		case target.Provider == name:
			found.Provider = name
		case target.Strimzi == name && (!qualified || target.Namespace == namespace):
			found = found.Join(aclsource.Target{Namespace: namespace, Strimzi: name})
		case qualified && target.Namespace == namespace && target.Strimzi == "":
			found.Namespace = namespace
		}
	}
	return found
}
