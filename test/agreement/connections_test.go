package agreement

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/verdict"
)

type principal struct {
	Object    verdict.Object
	Principal string
	Refused   bool
}

// checkWorkingClients checks the clients for which can-connect says yes, and returns their number.
func checkWorkingClients(t *testing.T, file string) (working int) {
	t.Helper()
	before := connections(t, file)
	if !slices.ContainsFunc(before, func(c connection) bool { return c.Answer == "yes" }) {
		return 0
	}
	principals := decode[[]principal](t, "principal", file)
	after := connections(t, file, write(t, string(sluice(t, "companions", "--all-clients", file))))
	for _, c := range before {
		if c.Answer != "yes" {
			continue
		}
		at := slices.IndexFunc(after, func(other connection) bool { return other.From == c.From && other.To == c.To })
		if at < 0 || after[at].Answer == "no" {
			t.Errorf("companions cuts %s off from %s: %+v", c.From, c.To, after)
		}
		if c.Principal == "" || strings.HasSuffix(c.Hops[0].Message, " "+c.From.Kind+" "+c.From.Name) { // a broker is not its own client
			continue
		}
		working++
		if !slices.ContainsFunc(principals, func(p principal) bool {
			// The pods of an operator's resource are listed under its name.
			return p.Principal == c.Principal && (p.Object == c.From || c.From.Kind == "Pod" && strings.HasPrefix(c.From.Name, p.Object.Name+"-"))
		}) {
			t.Errorf("%s connects as %s, but principal lists %+v", c.From, c.Principal, principals)
		}
	}
	return working
}

func TestWorkingClientsOfFixturesHaveAPrincipalAndSurviveCompanions(t *testing.T) {
	t.Parallel()
	working := 0
	for _, file := range fixtures(t) {
		if working += checkWorkingClients(t, file); t.Failed() {
			t.Fatal("in", file)
		}
	}
	if working < 3 {
		t.Errorf("only %d clients can connect", working)
	}
}

func TestWorkingClientsOfRandomSetupsHaveAPrincipalAndSurviveChanges(t *testing.T) {
	t.Parallel()
	working := 0
	for n := range *setups {
		file := write(t, randomSetup(*seed+n).manifests(style{suffix: ".svc"}))
		working += checkWorkingClients(t, file)
		before := connections(t, file)
		sluice(t, "check", "--complete", "--fix", file)
		for i, after := range connections(t, file) {
			if before[i].Answer == "yes" && after.Answer != "yes" {
				t.Errorf("--fix cuts %s off: %s", after.From, after.Because)
			}
		}
		if t.Failed() {
			content, _ := os.ReadFile(file)
			t.Fatalf("with -seed %d:\n%s", *seed+n, content)
		}
	}
	if working < int(*setups)/2 {
		t.Errorf("only %d clients can connect", working)
	}
}

// answers returns what can-connect, principal and check say about manifests, without their order.
func answers(t *testing.T, manifests string) []string {
	t.Helper()
	file := write(t, manifests)
	all := findings(t, "--complete", file)
	for _, c := range connections(t, file) {
		_, port, _ := strings.Cut(c.To, ":")
		all = append(all, fmt.Sprint("can-connect ", c.From, port, c.Answer, c.Principal))
	}
	for _, p := range decode[[]principal](t, "principal", file) {
		all = append(all, fmt.Sprint("principal ", p))
	}
	// Clients that fail for one reason share a finding, which is at the first of them.
	for i := range all {
		if rule, _, _ := strings.Cut(all[i], " "); strings.Contains(rule, "/") {
			all[i] = rule
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

func TestSpellingAndOrderChangeNoAnswer(t *testing.T) {
	t.Parallel()
	for n := range *setups / 2 {
		s := randomSetup(*seed + n)
		want := answers(t, s.manifests(style{suffix: ".svc"}))
		for _, other := range []style{{suffix: ".svc.cluster.local"}, {suffix: ".svc.cluster.local.", order: n + 1}} {
			if got := answers(t, s.manifests(other)); !slices.Equal(got, want) {
				t.Fatalf("with -seed %d and %+v:\n got %q\nwant %q", *seed+n, other, got, want)
			}
		}
	}
}

func TestCheckReportsEveryClientThatCannotConnect(t *testing.T) {
	t.Parallel()
	for n := range *setups {
		file := write(t, randomSetup(*seed+n).manifests(style{suffix: ".svc"}))
		fails := slices.ContainsFunc(connections(t, file), func(c connection) bool { return c.Answer == "no" })
		reported := slices.ContainsFunc(findings(t, "--complete", file), func(finding string) bool { return strings.HasPrefix(finding, "mesh/client-cut-off") })
		if fails != reported {
			t.Fatalf("with -seed %d, a connection fails: %t, and check reports one: %t", *seed+n, fails, reported)
		}
	}
}
