package servers

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

// TestEveryRevocationThatWaitConfirmsIsDone asks acl status --wait after each random change, while the
// controller is stopped, restarted and cut off from either of two Kafka clusters with one cluster ID.
func TestEveryRevocationThatWaitConfirmsIsDone(t *testing.T) {
	w := &outages{tenancy: &tenancy{generator: &generator{Rand: rand.New(rand.NewPCG(*seed, 69))}, t: t, delegated: map[string]bool{}, teamOf: map[string]string{}}}
	w.startAPI()
	for range 2 {
		g := prepare(t, KafkaReleases[len(KafkaReleases)-1], "info", "u0")
		g.start(t, quickStart)
		link := &link{admin: w.prepareTopics(g)}
		w.guarded, w.links, w.addresses = g, append(w.links, link), append(w.addresses, link.to(t, g.address()))
	}
	for _, team := range teams {
		w.toggleDelegation(team)
	}
	w.restart()

	// A new leader that has never read Kafka knows of no ACL to revoke.
	user := w.bind("red")
	w.heal()
	w.links[1].cut.Store(true)
	w.unbind(user)
	w.restart()
	eventually(t, "the new leader's status", func() error {
		if _, out, warnings := w.status("red"); !strings.Contains(warnings, "has not read Kafka cluster k1") || strings.Contains(out, user) {
			return fmt.Errorf("it is %s%s", warnings, out)
		}
		return nil
	})
	if w.confirms("red", "1s") {
		t.Error("a revocation is confirmed without Kafka")
	}
	w.writes(t, user, map[string]bool{"red.orders": true})
	w.heal()
	w.writes(t, user, map[string]bool{"red.orders": false})

	confirmed, asked := 0, 0
	for step := range *revocationSteps * len(teams) {
		if w.disturb(); step%6 == 5 {
			w.heal()
		}
		for _, timeout := range []string{"1ms", pick(w.generator, []string{"1ms", "2s"})} {
			if asked++; w.confirms(w.change(), timeout) {
				confirmed++
			}
		}
	}
	w.heal()
	t.Logf("--wait confirmed %d of %d changes at once, and the rest after each outage", confirmed, asked)
}

// link is the controller's way to one Kafka cluster.
type link struct {
	admin *kafka.Client
	cut   atomic.Bool
}

// to returns the address of a proxy, which ends each connection at the first request after a cut.
func (l *link) to(t *testing.T, address string) string {
	t.Helper()
	return kafkatest.Listen(t, func(controller io.ReadWriter) {
		broker, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
		if err != nil {
			return
		}
		defer func() { _ = broker.Close() }()
		go func() { _, _ = io.Copy(controller, broker) }()
		for buffer := make([]byte, 32<<10); ; {
			n, err := controller.Read(buffer)
			if err != nil || l.cut.Load() {
				return
			}
			_, _ = broker.Write(buffer[:n])
		}
	})
}

type outages struct {
	*tenancy
	links     []*link
	addresses []string
	// stop is nil while the controller is stopped.
	stop func() string
}

// bind gives a new user Write on the team's topic, with a binding that is valid as a whole.
func (w *outages) bind(team string) (user string) {
	user = w.newUser(team)
	w.create(team, user, []rbacv1.PolicyRule{kafkaRule("topics", team+".orders", "write")}, rbacv1.Subject{Kind: "User", Name: "User:" + user})
	return user
}

// unbind deletes a binding. One that is left without its Role would be reported as refused.
func (w *outages) unbind(user string) { w.remove(&rbacv1.RoleBinding{}, user) }

func (w *outages) halt() {
	if w.stop != nil {
		w.stop()
		w.stop = nil
	}
}

func (w *outages) restart() {
	w.halt()
	w.stop = w.runController("500ms", w.addresses...)
}

func (w *outages) disturb() {
	switch link := pick(w.generator, w.links); w.IntN(8) {
	case 0:
		w.halt()
	case 1, 2:
		w.restart()
	case 3:
		link.cut.Store(!link.cut.Load())
	}
}

// change makes a random change, and returns the namespace that made it.
func (w *outages) change() string {
	team := pick(w.generator, teams)
	switch choice := w.IntN(8); {
	case choice == 0:
		w.toggleDelegation(team)
		return "bus"
	case choice == 1: // before the controller may have reported it
		w.unbind(w.bind(team))
	case choice < 5 && len(w.bound) > 0:
		user := pick(w.generator, w.bound)
		team = w.teamOf[user]
		w.unbind(user)
	default:
		w.bind(team)
	}
	return team
}

// heal ends all outages, after which every namespace must get its confirmation.
func (w *outages) heal() {
	w.t.Helper()
	for _, link := range w.links {
		link.cut.Store(false)
	}
	if w.stop == nil {
		w.restart()
	}
	for _, team := range teams {
		if !w.delegated[team] {
			w.toggleDelegation(team)
		}
	}
	eventually(w.t, "all confirmations, and the grants on both clusters", func() error {
		for _, namespace := range append([]string{"bus"}, teams...) {
			if !w.confirms(namespace, "1ms") {
				_, out, warnings := w.status(namespace)
				return fmt.Errorf("%s has\n%s%s", namespace, warnings, out)
			}
		}
		for i, link := range w.links {
			if users := w.writers(link); slices.ContainsFunc(w.bound, func(user string) bool { return !slices.Contains(users, user) }) {
				return fmt.Errorf("cluster %d admits only %v of %v", i, users, w.bound)
			}
		}
		return nil
	})
}

func (w *outages) status(namespace string, flags ...string) (code int, stdout, stderr string) {
	return sluice(w.t, "", append([]string{"acl", "status", "-n", namespace, "--kubeconfig", w.kubeconfig}, flags...)...)
}

// confirms reports whether --wait exits with 0, and then fails if a broker has an ACL that the namespace has revoked.
func (w *outages) confirms(namespace, timeout string) bool {
	w.t.Helper()
	code, out, warnings := w.status(namespace, "--wait", "--timeout", timeout)
	for i := 0; code == 0 && i < len(w.links); i++ {
		for _, user := range w.writers(w.links[i]) {
			if team := w.teamOf[user]; team == namespace && !slices.Contains(w.bound, user) || namespace == "bus" && !w.delegated[team] {
				w.t.Fatalf("cluster %d still admits %s of team %s, but %s was told:\n%s%s", i, user, team, namespace, warnings, out)
			}
		}
	}
	return code == 0
}

// writers returns the users that a broker lists ACLs for.
func (w *outages) writers(l *link) (users []string) {
	acls, err := l.admin.ACLs(w.t.Context())
	w.check(err)
	for _, b := range acls {
		if user, is := strings.CutPrefix(b.Principal, "User:"); is && b.Operation == access.Write {
			users = append(users, user)
		}
	}
	return users
}
