package inventory

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclsync"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/mesh"
)

// RolePlace says where a new Role and its binding must go, so that they count on the chosen Kafka
// cluster and on no other.
type RolePlace struct {
	// Grant has no Needs. Its Namespace is Kafka's, or empty if that is unknown.
	kafkaroles.Grant
	// Doubts lists what the user must confirm.
	Doubts []error
	target kafkaroles.Target
	source *RoleSource
	// cluster is the value of --cluster that selects the Kafka cluster again.
	cluster string
}

// UsesRoles reports whether the input has Roles with ACLs, or shows that the controller manages the
// chosen Kafka cluster.
func (sel *Selection) UsesRoles(all *Set) bool {
	if all.hasRoles || slices.ContainsFunc(all.Bindings, func(b access.Binding) bool {
		_, owner, ok := b.Claim()
		return ok && strings.HasPrefix(owner, aclsync.ControllerPrefix)
	}) {
		return true
	}
	namespace := ParseCluster(sel.Cluster).Namespace
	if namespace == "" {
		namespace, _ = sel.quiet().kafkaNamespace(all) // empty if unknown
	}
	return slices.Contains(all.Inventory.Roles.KafkaNamespaces, namespace)
}

// quiet returns a copy of the selection that prints nothing.
func (sel *Selection) quiet() *Selection {
	other := *sel
	other.Notify = func(error) {}
	return &other
}

// PlaceRole returns the place for a grant to a principal, or to account if that has a name. team is the
// namespace of the objects if it is not Kafka's.
func (sel *Selection) PlaceRole(all *Set, principal string, account access.RoleSubject, team string) (*RolePlace, error) {
	p := &RolePlace{source: &all.Inventory.Roles}
	own := sel.quiet()
	if !all.hasRoles { // otherwise AddRoles has printed the assumptions
		own.Notify = func(assumption error) { p.Doubts = append(p.Doubts, assumption) }
	}
	brokers, err := sel.oneCluster(all)
	if err != nil {
		return nil, err
	}
	if p.target, err = own.roleTarget(all); err != nil {
		return nil, err
	}
	p.Namespace, p.Subject = cmp.Or(team, p.target.Namespace), p.subject(principal, account)
	name := cmp.Or(p.target.Name, p.target.Namespace)
	if len(brokers) > 0 && p.target.Name == "" {
		name = brokers[0].Cluster.Name
	}
	if p.target.Namespace != "" {
		p.cluster = p.target.Namespace + "/" + name
	}
	return p, sel.label(all, p, brokers, name)
}

// oneCluster returns the chosen brokers. Clusters treats those with the same config as one, but a grant
// must not go to two.
func (sel *Selection) oneCluster(all *Set) ([]*BrokerConfig, error) {
	_, brokers := sel.Clusters(all.Inventory)
	for _, one := range brokers {
		if first := brokers[0]; one.Cluster.Namespace != first.Cluster.Namespace || one.SameCluster(first) == mesh.No {
			return nil, fmt.Errorf("the objects belong to several Kafka clusters (%s, %s); select one with --cluster", first.Cluster, one.Cluster)
		}
	}
	return brokers, nil
}

// subject returns the service account that the controller gives this principal, or else the principal.
func (p *RolePlace) subject(principal string, account access.RoleSubject) access.RoleSubject {
	if account.Name != "" {
		return account
	}
	if namespace, name := kafkaroles.AccountIn(principal); name != "" && (p.Account(namespace, name) == principal || p.target.Also != nil && p.target.Also(namespace, name) == principal) {
		return access.RoleSubject{Kind: "ServiceAccount", Namespace: namespace, Name: name}
	}
	return access.RoleSubject{Kind: "User", Name: principal}
}

// label limits the binding to one Kafka cluster if it would count on another too. It adds no label
// otherwise, because a wrong one grants nothing, and only the controller's config has the right one.
func (sel *Selection) label(all *Set, p *RolePlace, brokers []*BrokerConfig, name string) error {
	inv, home := all.Inventory, p.target.Namespace
	managed := inv.Roles.managedIn(home)
	isOther := func(one *BrokerConfig) bool {
		return len(brokers) > 0 && one.Cluster.Namespace == home && !slices.Contains(brokers, one) && one.SameCluster(brokers[0]) != mesh.Yes
	}
	// Another cluster counts the bindings of its own namespace, and of those to which it delegates names.
	delegated := slices.ContainsFunc(inv.Roles.DelegatingTo(p.Namespace), func(namespace string) bool { return namespace != home })
	labeled := slices.Contains(inv.Roles.Clusters(), name)
	switch {
	case sel.ClusterLabel != "":
		p.Cluster = sel.ClusterLabel
	case len(managed) > 0 && all.Management.Answer == mesh.No && all.Management.entry == nil:
		p.Cluster = name // it must not count on the clusters that the controller does manage
	case len(managed) > 0 && !slices.ContainsFunc(managed, func(one *Entry) bool { return one.Name == p.target.Name }):
		return fmt.Errorf("the controller manages several Kafka clusters in namespace %s; select one with --cluster %[1]s/NAME, where NAME is as in rbacSync.clusters", home)
	case len(managed) > 0:
		if len(managed) > 1 || delegated || p.Namespace != home && len(inv.Roles.Managed) > 1 {
			p.Cluster = p.target.Name
		}
	case labeled:
		p.Cluster = name
	case delegated || slices.ContainsFunc(inv.Brokers, isOther):
		p.Cluster = name
		p.Doubts = append(p.Doubts, fmt.Errorf("the label %s keeps the binding from counting on another Kafka cluster; if this one is not called %s in rbacSync.clusters, set --cluster-label", kafkaroles.ClusterLabel, name))
	case len(brokers) == 0 && name != home && !all.hasRoles && sel.BrokersNamespace == "":
		p.Doubts = append(p.Doubts, fmt.Errorf("the binding counts on every Kafka cluster in namespace %s; if there are several, limit it with --cluster-label", home))
	}
	return nil
}

// Principal returns the principal that the controller gives the subject.
func (p *RolePlace) Principal() string {
	if namespace, name, ok := p.Subject.Account(); ok {
		return p.target.Account(namespace, name)
	}
	return p.Subject.Name
}

// Account returns the first principal that the controller gives a service account.
func (p *RolePlace) Account(namespace, name string) string { return p.target.Account(namespace, name) }

// KafkaNamespace returns the namespace of the brokers, or "" if it is unknown.
func (p *RolePlace) KafkaNamespace() string { return p.target.Namespace }

// CheckGrant returns the reasons why a request may still fail once it is granted, or why the grant may
// harm other clients. It returns an error if the grant would have no effect.
func (sel *Selection) CheckGrant(all *Set, p *RolePlace, request access.Request) (doubts []error, err error) {
	who, source := access.Requester{Principal: p.Principal()}, &all.Inventory.Roles
	if user := all.UserOf(who.Principal); user != nil {
		return nil, fmt.Errorf("%s defines the ACLs of %s, so a Role cannot add any; sluice can-i prints what to add to it", user.Object, who.Principal)
	}
	var acls []access.Binding
	for _, need := range request.Needs {
		acls = append(acls, access.Binding{Pattern: need.Pattern, Principal: who.Principal, Host: access.Anywhere, Operation: need.Operation})
	}
	doubts, err = p.checkDelegated(all.Inventory, acls)
	if doubts = append(doubts, p.bypassedOwners(request.Needs)...); err != nil || restapi.Asked(request) != 0 {
		return doubts, err
	}
	trial := &Set{Inventory: all.Inventory, Objects: all.Objects}
	if spared := sel.quiet().sparedByStrimzi(trial, slices.Clone(acls)); len(spared) < len(acls) {
		reasons := trial.Doubts
		for _, group := range trial.Uncertain {
			reasons = append(reasons, group.Why)
		}
		doubts = append(doubts, errors.New(strings.Join(append([]string{"the controller may withhold this grant because of Strimzi's User Operator"}, Texts(reasons)...), ": ")))
	}
	checks := access.New(slices.Concat(all.Bindings, acls), all.Config).WithPartitionACLs().Checks(who, request)
	for _, check := range checks {
		if !check.Allowed && check.By != nil {
			doubts = append(doubts, fmt.Errorf("a Deny ACL overrides this grant until it is removed: %s", check.By))
		}
	}
	if step := all.supportStep(checks); step != "" {
		doubts = append(doubts, errors.New(step+", or this grant has no effect"))
	}
	if all.Config.AllowIfNone {
		doubts = append(doubts, errors.New("the brokers have allow.everyone.if.no.acl.found=true, so a resource's first ACL locks out all other clients; the controller withholds it without rbacSync.allowClosing"))
	}
	if source.Live && all.Inventory.Limited == nil && len(source.Managed) == 0 && !slices.Contains(source.KafkaNamespaces, p.target.Namespace) {
		doubts = append(doubts, fmt.Errorf("found no Roles controller for namespace %s; install it with sluice install --set rbacSync.enabled=true, or use sluice acl apply", p.target.Namespace))
	} else if all.Management.Why != nil {
		doubts = append(doubts, all.Management.Why)
	}
	return doubts, nil
}

// bypassedOwners names the teams whose names a Role in Kafka's namespace would grant.
func (p *RolePlace) bypassedOwners(needs []access.Requirement) (doubts []error) {
	if p.Namespace != p.target.Namespace || p.Namespace == "" {
		return nil
	}
	grant := p.Grant
	grant.Needs = needs
	for _, advice := range grant.OwnerAdvice(p.source.Resolve(p.target).Delegations, p.cluster) {
		doubts = append(doubts, errors.New(advice))
	}
	return doubts
}

// checkDelegated is the part of CheckGrant for a Role outside Kafka's namespace.
func (p *RolePlace) checkDelegated(inv *Inventory, acls []access.Binding) (doubts []error, err error) {
	source := &inv.Roles
	switch {
	case inv.Limited != nil && p.Namespace != inv.Limited.Namespace:
		return []error{fmt.Errorf("these objects are for the administrators of namespace %s; to grant or request the access yourself, add --role-namespace %s", p.Namespace, inv.Limited.Namespace)}, nil
	case p.Namespace == p.target.Namespace:
		return nil, nil
	case inv.Limited != nil:
		return []error{fmt.Errorf("this grants the names that are delegated to %s, and requests those of other teams; sluice acl status -n %[1]s shows the result", p.Namespace)}, nil
	}
	err = source.CheckDelegated(p.target, p.Namespace, acls)
	request, isRequest := errors.AsType[*kafkaroles.RequestError](err)
	switch namespace, _, _ := p.Subject.Account(); {
	case isRequest && namespace == p.Namespace:
		return []error{err}, nil
	case isRequest:
		return nil, fmt.Errorf("namespace %s may not grant %s; its owner can, with --role-namespace %s", p.Namespace, request.ACLs[0].Pattern, request.Owner)
	case err != nil && (!source.Live || len(source.Unread) > 0):
		return []error{fmt.Errorf("the input does not show the delegation, without which %w", err)}, nil
	default:
		return nil, err
	}
}
