package inventory

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// This file answers for a user who may read only one namespace, from what the Roles controller has
// reported there.

// Limits describes an inventory that lacks the objects of other namespaces.
type Limits struct {
	Namespace string
	Status    *teamstatus.Status
	// Missing is a clause that names the permission to ask for.
	Missing string
}

// reportedKind marks brokers that are only known from a status.
const reportedKind = "Kafka cluster"

// limit records that only one namespace was read, and adds the Kafka clusters of its status.
func (inv *Inventory) limit(limited *Limits) {
	inv.Limited = limited
	visible, knowsController := slices.Clone(inv.Brokers), len(inv.Roles.Managed) > 0
	for i := range limited.Status.Clusters {
		c := &limited.Status.Clusters[i]
		if !knowsController {
			inv.Roles.manage(&Entry{Cluster: rolesconfig.Cluster{Name: c.Name, Namespace: c.Namespace, Bootstrap: strings.Join(c.Addresses, ","), Identity: c.Identity}})
		}
		if !slices.ContainsFunc(visible, func(one *BrokerConfig) bool { return one.Cluster.Namespace == c.Namespace }) {
			inv.addReported(c)
		}
	}
}

func (inv *Inventory) addReported(c *teamstatus.Cluster) {
	name := verdict.Object{Kind: reportedKind, Namespace: c.Namespace, Name: c.Name}
	inv.Brokers = append(inv.Brokers, &BrokerConfig{
		Origin: Origin{Name: name, Own: true},
		Authorization: &pods.Authorization{
			Brokers: name, Cluster: pods.ClusterName{Namespace: c.Namespace, Name: c.Name}, Proxied: c.MeshIdentity,
			Unseen: []string{broker.SuperUsersProperty, broker.AllowEveryoneProperty},
		},
	})
	addresses, _ := clientconfig.Parse(strings.Join(c.Addresses, ","), 0)
	byPort := map[int]int{}
	for _, at := range addresses {
		services := topology.Origin{}.Meanings(at.Host)
		if i := slices.IndexFunc(services, func(host mesh.Host) bool { return host.Namespace == c.Namespace }); i >= 0 {
			if _, has := byPort[at.Port]; !has {
				listener := pods.ClientListener{Brokers: name, Listener: fmt.Sprint("on port ", at.Port), Port: at.Port, By: pods.KnownUnseen}
				if c.MeshIdentity && c.CheckCurrent(time.Now()) == nil {
					listener.By = pods.KnownByMesh
				} else if c.Tokens && c.CheckCurrent(time.Now()) == nil {
					listener.By = broker.AuthToken
				}
				byPort[at.Port], inv.Listeners = len(inv.Listeners), append(inv.Listeners, listener)
			}
			listener := &inv.Listeners[byPort[at.Port]]
			listener.Addresses = append(listener.Addresses, pods.Address{Namespace: c.Namespace, Service: services[i].Name, Port: at.Port})
		}
	}
}

// IsReported reports whether a listener is only known from the controller's status.
func IsReported(listener *pods.ClientListener) bool { return listener.Brokers.Kind == reportedKind }

// Naming returns the function that gives a service account's principal on a listener that KnowsAccounts.
func (inv *Inventory) Naming(listener *pods.ClientListener) func(namespace, name string) string {
	if IsReported(listener) && listener.By != broker.AuthToken {
		return inv.Limited.Status.Cluster(listener.Brokers.Name).Account
	}
	return listener.Account
}

// addReportedACLs is the part of AddRoles for a limited inventory. done is false if the namespace is
// Kafka's own and has no status, so that its Roles count. Elsewhere they depend on a hidden delegation.
func (sel *Selection) addReportedACLs(all *Set) (done bool, err error) {
	limited, source := all.Inventory.Limited, &all.Inventory.Roles
	all.Hidden = fmt.Errorf("the grants of other namespaces are hidden; %s", limited.Missing)
	target, err := sel.quiet().roleTarget(all)
	if err != nil {
		return true, err
	}
	c := limited.Status.Cluster(target.Name)
	switch {
	case c == nil && len(source.managedIn(target.Namespace)) > 1:
		return true, fmt.Errorf("namespace %s has several Kafka clusters; select one with --cluster %[1]s/NAME", target.Namespace)
	case c == nil || c.Namespace != target.Namespace:
		all.showsDenies = all.Described && target.Namespace == limited.Namespace && len(source.Unread) == 0
		all.Hidden = fmt.Errorf("no Roles controller has reported access for namespace %s, and %w", limited.Namespace, all.Hidden)
		return !all.showsDenies, nil
	}
	all.useStatus(limited, c)
	return true, nil
}

// useStatus adds the ACLs of a status, or sets Hidden to the reason why it has none to rely on.
func (set *Set) useStatus(limited *Limits, c *teamstatus.Cluster) {
	if err := c.CheckCurrent(time.Now()); err != nil {
		set.Hidden = err
		return
	}
	// The status shows what became of the other objects' ACLs.
	set.Bindings = slices.DeleteFunc(set.Bindings, func(b access.Binding) bool { return set.UserOf(b.Principal) == nil })
	var onOwnNames []access.Binding
	for _, one := range c.Access {
		onOwnNames = append(onOwnNames, slices.DeleteFunc(teamstatus.Bindings(one.ACLs), restapi.Is)...)
	}
	if set.showsAllOn = c.ShowsAllOn; c.ACLs == nil { // any team can grant this one's accounts too many
		set.Bindings, set.hasRoles = append(set.Bindings, onOwnNames...), len(c.Owned) > 0
		set.Hidden = fmt.Errorf("the Roles controller has not reported the ACLs of Kafka cluster %s, because it cannot read them or they are too many; %s", c.Name, limited.Missing)
		return
	}
	set.Bindings = slices.Concat(set.Bindings, teamstatus.Bindings(c.ACLs), onOwnNames)
	set.hasRoles, set.showsDenies, set.isComplete = true, true, c.AccountsOf(limited.Namespace)
	set.Doubts = append(set.Doubts, errors.New("this uses the ACLs of Kafka cluster "+c.Name+" that the Roles controller has reported to namespace "+limited.Namespace))
}

// ShowsAll reports whether no hidden ACL can change what a principal may do.
func (set *Set) ShowsAll(principal string) bool {
	// On an open cluster, any principal's ACL closes a resource.
	return set.Hidden == nil || !set.Config.AllowIfNone && (set.UserOf(principal) != nil || set.isComplete != nil && set.isComplete(principal))
}

// Decides returns a function that reports whether no hidden ACL can change the answer to a principal's
// request. Unless all ACLs of the principal or of the resources are visible, that takes a grant to the
// principal itself, because only the Deny ACLs on those are known.
func (set *Set) Decides(request access.Request) func(principal string) bool {
	if set.Hidden == nil {
		return set.ShowsAll
	}
	if set.showsAllOn != nil && !set.Config.AllowIfNone && !slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return !set.showsAllOn(need.Pattern) }) {
		return func(string) bool { return true }
	}
	own := set.Partitions.Index(slices.DeleteFunc(slices.Clone(set.Bindings), func(b access.Binding) bool {
		return !set.showsDenies || !b.Deny && b.Principal == access.Everybody
	}), access.Config{SuperUsers: set.Config.SuperUsers})
	return func(principal string) bool {
		return set.ShowsAll(principal) || access.Allowed(own.Checks(access.Requester{Principal: principal}, request))
	}
}
