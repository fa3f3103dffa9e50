package rights

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
)

// move gives one principal the permissions of another.
type move struct{ from, to string }

// rolesTranslation is a run of acl translate that writes Roles.
type rolesTranslation struct {
	*aclWriter
	all   *inventory.Set
	index *access.Index
	// listeners are those of the chosen Kafka cluster, and naming gives a service account's principal there.
	listeners []*pods.ClientListener
	naming    func(namespace, name string) string
	clients   []*links.Client
	// byPrincipal is the index of clientsOf.
	byPrincipal map[string][]*links.Client
	moves       []move
	// incomplete is true if a principal got no Role.
	incomplete bool
}

// translateToRoles prints a Role and a RoleBinding for each pair of arguments and, if kafkaUsers is set,
// for each service account that uses a KafkaUser.
func (w *aclWriter) translateToRoles(ctx context.Context, arguments []string, kafkaUsers bool) (err error) {
	t := &rolesTranslation{aclWriter: w}
	if kafkaUsers && w.brokers.given() {
		return errors.New("--kafka-users reads the KafkaUsers of the cluster or of -f, not the brokers; remove --live or --bootstrap")
	}
	if len(arguments) > 0 || !kafkaUsers {
		if t.moves, err = parseMoves(arguments, true); err != nil {
			return err
		}
	}
	if err := t.read(ctx); err != nil {
		return err
	}
	for i := range t.moves {
		if t.moves[i].from, err = knownPrincipal(t.index, t.moves[i].from); err != nil {
			return err
		}
	}
	if kafkaUsers {
		if err := t.discover(); err != nil {
			return err
		}
	}
	var manifests []string
	var notes []error
	for _, m := range t.moves {
		manifest, doubts, err := t.role(m)
		if err != nil {
			t.omit(m, err.Error())
			continue
		}
		manifests = append(manifests, fmt.Sprintf("# The permissions of %q.\n%s", t.describe(m.from), manifest))
		notes = slices.Concat(notes, doubts, t.sideEffects(m))
	}
	for _, note := range distinct(notes) {
		w.Warn(note)
	}
	if _, err := io.WriteString(w.Stdout, strings.Join(manifests, "---\n")); err != nil || !t.incomplete {
		return err
	}
	return app.Exit(app.ExitFindings, nil)
}

func distinct(all []error) []error {
	seen := map[string]bool{}
	return slices.DeleteFunc(all, func(err error) (repeated bool) {
		repeated, seen[err.Error()] = seen[err.Error()], true
		return repeated
	})
}

func (t *rolesTranslation) read(ctx context.Context) (err error) {
	if t.all, err = t.loadWithClients(ctx); err != nil {
		return err
	}
	t.printWarnings(t.all)
	place, err := t.selected().PlaceRole(t.all, "", access.RoleSubject{}, "")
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

func (t *rolesTranslation) omit(m move, why string) {
	t.incomplete = true
	t.Complain(fmt.Errorf("no Role gives %s the permissions of %s: %s", m.to, t.describe(m.from), why))
}

// role returns the objects for a move. They hold all its ACLs, also those that the new principal already has.
func (t *rolesTranslation) role(m move) (manifest string, doubts []error, err error) {
	if slices.Contains(t.all.Config.SuperUsers, m.from) {
		return "", nil, errors.New("it is a super user, which no Role can express")
	}
	if _, changes := t.index.Translate(map[string]string{m.from: m.to}); len(changes) > 0 {
		return "", nil, errors.New("the permissions would differ, because the new principal has other ACLs or is a super user; compare both with sluice can-i --list")
	}
	place, err := t.selected().PlaceRole(t.all, m.to, access.RoleSubject{}, "")
	if err != nil {
		return "", nil, err
	}
	acls := slices.DeleteFunc(slices.Clone(t.index.Bindings()), func(b access.Binding) bool { return b.Principal != m.from })
	if place.Needs, place.Denies, err = roleContent(acls, m.to); err != nil {
		return "", nil, err
	}
	if manifest, err = place.Manifest(); err != nil {
		return "", nil, err
	}
	doubts, err = t.selected().CheckGrant(t.all, place, access.Request{Needs: place.Needs})
	return manifest, append(doubts, place.Doubts...), err
}
