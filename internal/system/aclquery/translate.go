package aclquery

import (
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
)

// Move gives one principal the permissions of another.
type Move struct{ From, To string }

// rolesTranslation is a run of acl translate that writes Roles.
type rolesTranslation struct {
	*Question
	all   *inventory.Set
	index *access.Index
	// listeners are those of the chosen Kafka cluster, and naming gives a service account's principal there.
	listeners []*pods.ClientListener
	naming    rolesconfig.Naming
	clients   []*links.Client
	// byPrincipal is the index of clientsOf.
	byPrincipal map[string][]*links.Client
	moves       []Move
	omitted     []error
}

// Translation holds the Roles for some moves.
type Translation struct {
	Manifests []string
	// Omitted says why a principal gets no Role, and Notes what the others change.
	Omitted, Notes []error
}

// Translate returns a Role and a RoleBinding for each move and, if kafkaUsers is set, for each service account
// that uses a KafkaUser.
func (q *Question) Translate(all *inventory.Set, moves []Move, kafkaUsers bool) (result Translation, err error) {
	t := &rolesTranslation{Question: q, all: all, moves: moves}
	if err := t.prepare(); err != nil {
		return result, err
	}
	for i := range t.moves {
		if t.moves[i].From, err = KnownPrincipal(t.index, t.moves[i].From); err != nil {
			return result, err
		}
	}
	if kafkaUsers {
		if err := t.discover(); err != nil {
			return result, err
		}
	}
	for _, m := range t.moves {
		manifest, doubts, err := t.role(m)
		if err != nil {
			t.omit(m, err.Error())
			continue
		}
		result.Manifests = append(result.Manifests, fmt.Sprintf("# The permissions of %q.\n%s", t.describe(m.From), manifest))
		result.Notes = slices.Concat(result.Notes, doubts, t.sideEffects(m))
	}
	result.Omitted = t.omitted
	return result, nil
}

func (t *rolesTranslation) prepare() error {
	t.PrintWarnings(t.all)
	place, err := t.PlaceRole(t.all, "", access.RoleSubject{}, "")
	if err != nil {
		return err
	}
	if place.KafkaNamespace() == "" {
		return errNoKafkaNamespace
	}
	inv := t.all.Inventory
	t.index, t.clients = t.all.Index(), slices.Concat(inv.Clients, inv.Others)
	_, brokers := t.Clusters(inv)
	for i := range inv.Listeners {
		if slices.Contains(brokers, inv.ConfigOf(&inv.Listeners[i])) {
			t.listeners = append(t.listeners, &inv.Listeners[i])
		}
	}
	t.naming = place.Account
	return nil
}

func (t *rolesTranslation) omit(m Move, why string) {
	t.omitted = append(t.omitted, fmt.Errorf("no Role gives %s the permissions of %s: %s", m.To, t.describe(m.From), why))
}

// role returns the objects for a move. They hold all its ACLs, also those that the new principal already has.
func (t *rolesTranslation) role(m Move) (manifest string, doubts []error, err error) {
	if slices.Contains(t.all.Config.SuperUsers, m.From) {
		return "", nil, errors.New("it is a super user, which no Role can express")
	}
	if _, changes := t.index.Translate(map[string]string{m.From: m.To}); len(changes) > 0 {
		return "", nil, errors.New("the permissions would differ, because the new principal has other ACLs or is a super user; compare both with sluice can-i --list")
	}
	place, err := t.PlaceRole(t.all, m.To, access.RoleSubject{}, "")
	if err != nil {
		return "", nil, err
	}
	acls := slices.DeleteFunc(slices.Clone(t.index.Bindings()), func(b access.Binding) bool { return b.Principal != m.From })
	if place.Needs, place.Denies, err = roleContent(acls, m.To); err != nil {
		return "", nil, err
	}
	if manifest, err = place.Manifest(); err != nil {
		return "", nil, err
	}
	doubts, err = t.CheckGrant(t.all, place, access.Request{Needs: place.Needs})
	return manifest, append(doubts, place.Doubts...), err
}

// KnownPrincipal returns the spelling of a principal that has ACLs. Those that were added for a SPIFFE
// ID without a type can be moved to the right principal.
func KnownPrincipal(index *access.Index, written string) (string, error) {
	for _, principal := range []string{written, WithType(written)} {
		if slices.ContainsFunc(index.Bindings(), func(b access.Binding) bool { return b.Principal == principal && !b.IsReceipt() }) {
			return principal, nil
		}
	}
	return "", fmt.Errorf("no ACLs found for %s", WithType(written))
}
