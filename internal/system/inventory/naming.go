package inventory

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
)

// This file works out under which principals Roles grant to service accounts.

// KnowsAccounts reports whether a listener gives each service account a principal.
func KnowsAccounts(listener *pods.ClientListener) bool {
	return listener.By == pods.KnownByMesh || listener.By == broker.AuthToken
}

// OfferedIdentity returns the kinds of listener that the chosen brokers of a namespace have. One that
// cannot be read may have mesh identity.
func (sel *Selection) OfferedIdentity(inv *Inventory, namespace string) satoken.Identity {
	return cmp.Or(sel.BrokersIdentity, satoken.IdentityOf(sel.offers(inv, namespace, pods.KnownByMesh, pods.KnownUnseen), sel.offers(inv, namespace, broker.AuthToken)))
}

func (sel *Selection) offers(inv *Inventory, namespace string, methods ...pods.AuthMethod) bool {
	return slices.ContainsFunc(inv.Listeners, func(l pods.ClientListener) bool {
		return slices.Contains(methods, l.By) && l.Brokers.Namespace == namespace && sel.IsChosen(inv, &l)
	})
}

// identity returns the value of --identity, or else that in the controller's config, or else the offered
// one. inferred is true for the last.
func (sel *Selection) identity(all *Set, namespace string) (names satoken.Identity, inferred bool) {
	switch entry := all.Management.entry; {
	case sel.Identity != "":
		return sel.Identity, false
	case entry != nil && entry.Namespace == namespace:
		return entry.Identity, false
	default:
		return sel.OfferedIdentity(all.Inventory, namespace), true
	}
}

// noteIdentity sets Set.withoutTokens, or warns if the controller leaves out names that the brokers use.
func (sel *Selection) noteIdentity(all *Set, target kafkaroles.Target, declared []access.Binding) {
	inv := all.Inventory
	names, inferred := sel.identity(all, target.Namespace)
	if offered := sel.OfferedIdentity(inv, target.Namespace); sel.Identity == "" && offered.HasTokens() && !names.HasTokens() {
		sel.Notify(fmt.Errorf("the brokers accept service account tokens, but the controller grants only to mesh identities; to change that, set identity: %s in rbacSync.clusters", offered))
	} else if sel.Identity == "" && names == satoken.Token && sel.offers(inv, target.Namespace, pods.KnownByMesh) {
		sel.Notify(fmt.Errorf("the brokers use mesh identity, but the controller grants only to tokens; to change that, set identity: %s in rbacSync.clusters", offered))
	}
	if inferred && names.HasTokens() {
		all.withoutTokens = func() ([]access.Binding, map[string]bool) {
			byMesh, _ := sel.AccountNaming(all, target.Namespace) // roleTarget has returned its error
			accounts := map[string]bool{}
			target.Also, target.Account = nil, func(namespace, name string) string {
				accounts[byMesh(namespace, name)] = true
				return byMesh(namespace, name)
			}
			acls := sel.quiet().sparedByStrimzi(&Set{Inventory: inv, Objects: all.Objects}, inv.Roles.Resolve(target).ACLs())
			return append(Without(all.Bindings, declared), acls...), accounts
		}
	}
}

// AccountNaming returns the function that gives a service account's principal under mesh identity, on the
// chosen brokers of a namespace. Their config takes precedence over the default, and --trust-domain over both.
func (sel *Selection) AccountNaming(all *Set, kafkaNamespace string) (func(namespace, name string) string, error) {
	naming := sel.BrokersNaming
	for i := range all.Inventory.Listeners {
		listener := &all.Inventory.Listeners[i]
		if listener.By != pods.KnownByMesh || listener.Brokers.Namespace != kafkaNamespace || sel.BrokersNaming != nil || !sel.IsChosen(all.Inventory, listener) {
			continue
		}
		if naming != nil && naming("a", "b") != all.Inventory.Naming(listener)("a", "b") && sel.TrustDomain == "" {
			return nil, fmt.Errorf("the brokers in namespace %s differ in their trust domain or %s; select one with --cluster", kafkaNamespace, identity.NameProperty)
		}
		naming = all.Inventory.Naming(listener)
	}
	if naming != nil && sel.TrustDomain == "" {
		return naming, nil
	}
	return func(namespace, name string) string {
		return "User:" + identity.ID{TrustDomain: cmp.Or(sel.TrustDomain, rolesconfig.DefaultTrustDomain), Namespace: namespace, Account: name}.String()
	}, nil
}

// KeepEarlierNames leaves out the principals of tokens if these Roles were applied to mesh identities alone, so
// that upgrading Sluice in a pipeline grants nothing.
func (sel *Selection) KeepEarlierNames(wanted *Set, current []access.Binding, owner string) {
	if wanted.withoutTokens == nil {
		return
	}
	earlier, accounts := wanted.withoutTokens()
	exists := map[access.Binding]bool{}
	for _, b := range current {
		exists[b] = true
	}
	added := Without(wanted.Bindings, earlier)
	applied := func(b access.Binding) bool {
		return exists[b] && (owner == "" || exists[b.Receipt(owner)])
	}
	if len(added) > 0 && !slices.ContainsFunc(added, applied) && slices.ContainsFunc(earlier, func(b access.Binding) bool { return accounts[b.Principal] && exists[b] }) {
		wanted.Bindings = earlier
		sel.Notify(fmt.Errorf("the brokers accept service account tokens, but these Roles were applied to mesh identities alone; to grant to %s too, pass --identity both or --identity token", added[0].Principal))
	}
}
