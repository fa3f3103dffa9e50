package agreement

import (
	"errors"
	"fmt"
	"maps"
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// shared compiles each rule once.
var shared = pipeline.New(settings.Default(), surroundings.None{})

// requests parses objects, and adds them to a state.
func requests(t *testing.T, objects map[string]string, state *surroundings.Files) (all []pipeline.Request) {
	t.Helper()
	for doc, err := range document.Read(document.NewFile("fleet.yaml", []byte(manifests(objects)))) {
		if err == nil {
			err = state.Add(doc)
		}
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, pipeline.Request{Root: doc.Root, Document: doc})
	}
	return all
}

func load(t *testing.T, objects map[string]string) *system.System {
	t.Helper()
	s := settings.Default()
	s.Identity.Ports, s.Identity.Image = []int{9092, 9093}, "example.com/sluice:1"
	state := surroundings.NewFiles(s.Mesh.RootNamespace, "")
	all := requests(t, objects, state)
	return system.Load(system.Source{Pipeline: shared.With(s, state), Objects: all, Extent: graph.Whole})
}

// edit changes some objects of a fleet, and returns that as a change.
func (f *fleet) edit(t *testing.T, r *rand.Rand) (change system.Change) {
	t.Helper()
	before := maps.Clone(f.objects)
	for range 1 + r.IntN(2) {
		switch i := r.IntN(len(f.clients)); r.IntN(12) {
		case 0, 1:
			delete(f.objects, pick(r, slices.Sorted(maps.Keys(f.objects))...))
		case 2:
			f.clients[i] = r.IntN(len(f.clusters))
			f.addClient(r, i)
		case 3:
			f.addGrant(r, i)
		case 4:
			f.add("Namespace", "", pick(r, "shop", "till", "bus"), "%s", pick(r, "}", ", labels: {istio.io/dataplane-mode: ambient}}"))
		case 5:
			if r.IntN(2) == 0 {
				f.add("ConfigMap", "istio-system", "istio", "}\ndata: {mesh: '%s'}", pick(r, "enableAutoMtls: false", "trustDomain: other.domain"))
			} else {
				f.addController(r)
			}
		case 6, 7:
			f.relist(r)
		default:
			f.addPolicy(r)
		}
	}
	applied, deleted := maps.Clone(f.objects), maps.Clone(before)
	maps.DeleteFunc(applied, func(key, text string) bool { return before[key] == text })
	maps.DeleteFunc(deleted, func(key, _ string) bool { return f.objects[key] != "" })
	for _, object := range requests(t, deleted, surroundings.NewFiles("", "")) {
		change.Delete = append(change.Delete, workload.Identify(object.Root))
	}
	change.Apply = requests(t, applied, surroundings.NewFiles("", ""))
	return change
}

// relist replaces a client's name in the AuthorizationPolicies, or empties a list.
func (f *fleet) relist(r *rand.Rand) {
	for _, key := range slices.Sorted(maps.Keys(f.objects)) {
		if team, name := clientName(r.IntN(len(f.clients))); strings.HasPrefix(key, "AuthorizationPolicy/") {
			account := fmt.Sprintf(`["cluster.local/ns/%s/sa/%s"`, team, name)
			f.objects[key] = regexp.MustCompile(`\["[^"]*"(, )?`).ReplaceAllString(f.objects[key], pick(r, account+"$1", account+"$1", "["))
		}
	}
}

// traced traces every connection to Kafka by itself. The keys name the client and the address.
func traced(t *testing.T, s *system.System) (answers, details map[string]string) {
	t.Helper()
	network, err := s.Network(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	answers, details = map[string]string{}, map[string]string{}
	for _, member := range network.Members {
		all, _ := network.Connections(t.Context(), member) // the settings may contradict the mesh
		for _, c := range all {
			key := fmt.Sprint(member.Named(), " ", c.To)
			answers[key], details[key] = string(c.Answer), fmt.Sprint(c.Answer, c.Because, c.Fix, c.Principal)
		}
	}
	return answers, details
}

// summary returns all that a comparison says, and the later system's findings, ACLs and connections, as sorted lines.
func summary(t *testing.T, c system.Comparison) (lines []string) {
	t.Helper()
	connections, err := c.Connections(t.Context())
	for _, one := range connections {
		lines = append(lines, fmt.Sprintln("connection", one.Client, one.To, one.Before, one.Answer, one.Because))
	}
	for _, one := range c.Permissions(t.Context()) {
		// Of two doubtful sets of ACLs, only a derived system can know that they are the same.
		if one.Unknown == nil {
			lines = append(lines, fmt.Sprintln("permissions", one.Cluster, one.Changes))
		}
	}
	effect, failed := c.Effect(t.Context())
	all, _ := c.After.Findings(t.Context())
	for kind, findings := range map[string][]system.Finding{"new": effect.Added, "fixed": effect.Fixed, "finding": all} {
		for i := range findings {
			lines = append(lines, fmt.Sprintln(kind, findings[i].Rule, findings[i].Object, findings[i].Message))
		}
	}
	inv := c.After.Inventory(t.Context())
	for _, cluster := range inv.Clusters {
		sel, acls := &inventory.Selection{Cluster: cluster.String(), Asks: true, Notify: func(error) {}}, &inventory.Set{Inventory: inv, Declared: true}
		unknown := errors.Join(sel.Choose(acls), sel.AddRoles(acls), sel.Finish(acls))
		slices.SortFunc(acls.Bindings, func(a, b access.Binding) int { return strings.Compare(a.String(), b.String()) })
		lines = append(lines, fmt.Sprintln("cluster", cluster, cluster.Management.Answer, cluster.Management.Why, acls.Bindings, unknown))
	}
	_, details := traced(t, c.After)
	for key, text := range details {
		lines = append(lines, fmt.Sprintln("traced", key, text))
	}
	if err := errors.Join(err, failed); err != nil {
		t.Error(err)
	}
	slices.Sort(lines)
	return lines
}

func TestADerivedSystemAnswersAsOneThatIsLoadedAgain(t *testing.T) {
	var broken, healed, permissions atomic.Int64
	eachFleet(t, func(t *testing.T, r *rand.Rand, f *fleet) {
		derived, loaded := load(t, f.objects), load(t, f.objects)
		for step := range 1 + r.IntN(2) {
			change := f.edit(t, r)
			fast, slow := system.Compare(derived, derived.Derive(t.Context(), change)), system.Compare(loaded, load(t, f.objects))
			derived, loaded = fast.After, slow.After
			got, want := summary(t, fast), summary(t, slow)
			for _, line := range slices.Concat(got, want) {
				if slices.Contains(got, line) != slices.Contains(want, line) {
					t.Errorf("step %d, derived=%t only: %s", step, slices.Contains(got, line), line)
				}
			}

			// Both comparisons take equal clients as one, so each connection is also traced by itself.
			was, _ := traced(t, slow.Before)
			is, _ := traced(t, slow.After)
			changes, _ := fast.Connections(t.Context())
			for key, answer := range is {
				at := slices.IndexFunc(changes, func(one graph.Change) bool { return fmt.Sprint(one.Client, " ", one.To) == key })
				switch differs := was[key] != "" && was[key] != answer; {
				case differs && at < 0, at >= 0 && string(changes[at].Answer) != answer:
					t.Errorf("step %d: %s goes from %s to %s, but the comparison has it at %d", step, key, was[key], answer, at)
				case differs && changes[at].Breaks():
					broken.Add(1)
				case differs && changes[at].Heals():
					healed.Add(1)
				}
			}
			for _, one := range fast.Permissions(t.Context()) {
				permissions.Add(int64(min(len(one.Changes), 1)))
			}
		}
	})
	if !testing.Short() && *fleets >= 500 && min(broken.Load(), healed.Load(), permissions.Load()) < 20 {
		t.Errorf("only %d connections broke, %d healed and %d sets of permissions changed, so the test shows little", broken.Load(), healed.Load(), permissions.Load())
	}
}
