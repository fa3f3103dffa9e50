// Package damage_test damages generated repositories, and checks that no command revokes access or cuts off a client
// because of that. The broker is a stand-in that stores ACLs.
package damage_test

import (
	"bytes"
	"flag"
	"fmt"
	"maps"
	"math/rand/v2"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

var (
	seed  = flag.Uint64("seed", 1, "selects the repositories and their damage")
	every = flag.Bool("every", false, "damage every file, and not a sample")
)

func run(t *testing.T, arguments ...string) (output string, code int) {
	t.Helper()
	var out bytes.Buffer
	code = cli.Run(t.Context(), arguments, strings.NewReader(""), &out, &out)
	return out.String(), code
}

func write(t *testing.T, directory string, files map[string]string) string {
	t.Helper()
	for name, text := range files {
		file := filepath.Join(directory, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	return directory
}

// change is one accident. files is the repository after it, and undo holds the files that repair it.
type change struct {
	name        string
	files, undo map[string]string
	// isSyntax is true for a syntax error, and isRename if nothing is damaged.
	isSyntax, isRename bool
}

var syntaxErrors = []func(text string) string{
	func(text string) string { return "<<<<<<< HEAD\n" + text + "=======\n" + text + ">>>>>>> topic\n" },
	func(text string) string { return strings.Replace(text, "\n", "\n\t- tab: [\n", 1) },
	func(string) string { return "a: [unclosed\n" },
}

func changes(random *rand.Rand, r *repository) (all []change) {
	sample := func(names []string, count int) []string {
		names = slices.Sorted(slices.Values(names))
		random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
		if *every {
			return names
		}
		return names[:min(count, len(names))]
	}
	for _, name := range sample(slices.Collect(maps.Keys(r.files)), 3) {
		kind := random.IntN(len(syntaxErrors))
		files := maps.Clone(r.files)
		files[name] = syntaxErrors[kind](files[name])
		all = append(all, change{name: fmt.Sprintf("syntax error %d in %s", kind, name), files: files, undo: map[string]string{name: r.files[name]}, isSyntax: true})
	}
	for _, name := range sample(r.referred, 2) {
		files := maps.Clone(r.files)
		delete(files, name)
		all = append(all, change{name: "without " + name, files: files, undo: map[string]string{name: r.files[name]}})
	}
	for _, directory := range sample(r.applications, 2) {
		names := []string{"dev-portal", "qa-answers", "stage-loader", "kafka-prod", "perf", "test", "dev", "prod"}
		renamed := path.Join(path.Dir(directory), names[random.IntN(len(names))])
		files := map[string]string{}
		for name, text := range r.files {
			files[strings.Replace(name, directory, renamed, 1)] = strings.ReplaceAll(text, directory, renamed)
		}
		all = append(all, change{name: directory + " as " + renamed, files: files, isRename: true})
	}
	return all
}

var row = regexp.MustCompile(`(?m)^(yes|no|unknown) .*?Deployment (\w+)/`)

// answers returns the answers of can-connect for each client.
func answers(t *testing.T, directory string, flags []string) map[string][]string {
	t.Helper()
	output, _ := run(t, append([]string{"can-connect", "-f", directory}, flags...)...)
	all := map[string][]string{}
	for _, found := range row.FindAllStringSubmatch(output, -1) {
		all[found[2]] = append(all[found[2]], found[1])
	}
	return all
}

// trial is a repository whose Roles have been applied.
type trial struct {
	*repository
	broker, acls string
	answers      map[string][]string
}

func (r *trial) apply(t *testing.T, directory string) (output, acls string, code int) {
	t.Helper()
	output, code = run(t, append([]string{"acl", "apply", directory, "--bootstrap", r.broker, "--owner", "pipeline", "--prune", "--allow-closing", "--allow-opening"}, r.flags...)...)
	acls, _ = run(t, "acl", "convert", "--bootstrap", r.broker)
	return output, acls, code
}

func (r *trial) check(t *testing.T, c *change) {
	t.Helper()
	directory := write(t, t.TempDir(), c.files)
	output, acls, code := r.apply(t, directory)
	if acls != r.acls {
		t.Fatalf("acl apply changed the ACLs:\n%s", output)
	}
	if _, checked := run(t, "check", directory); c.isSyntax && checked != 2 {
		t.Errorf("check exited with %d, and acl apply with %d", checked, code)
	}
	for client, now := range answers(t, directory, r.flags) {
		if r.answers[client][0] == "no" && slices.Contains(now, "yes") {
			t.Errorf("%s is blocked, but can-connect says %v", client, now)
		}
	}
	output, strict := r.fix(t, directory)
	if strict {
		t.Errorf("--fix wrote STRICT mTLS, although a client is outside the mesh:\n%s", output)
	}
	if c.isRename {
		return
	}
	if now := answers(t, write(t, directory, c.undo), r.flags); !maps.EqualFunc(now, r.answers, slices.Equal) {
		t.Errorf("after --fix and the repair, can-connect says %v instead of %v:\n%s", now, r.answers, output)
	}
}

func (r *trial) fix(t *testing.T, directory string) (output string, strict bool) {
	t.Helper()
	output, _ = run(t, append([]string{"check", "--complete", "--fix", directory}, r.flags...)...)
	broker, _ := os.ReadFile(filepath.Join(directory, "kafka", "broker.yaml"))
	return output, bytes.Contains(broker, []byte("mode: STRICT"))
}

// checkDeletion deletes the Role and the workload of the client outside the mesh on purpose. That must revoke its ACL,
// and let --fix require mTLS.
func (r *trial) checkDeletion(t *testing.T) {
	t.Helper()
	files, team := maps.Clone(r.files), r.applications[0]
	for _, name := range []string{"/role.yaml", "/client.yaml", "/templates/role.yaml", "/templates/client.yaml"} {
		if files[team+name] != "" {
			files[team+name] = "{apiVersion: v1, kind: ConfigMap, metadata: {name: retired-" + strings.TrimSuffix(path.Base(name), ".yaml") + ", namespace: bus}}\n"
		}
	}
	directory := write(t, t.TempDir(), files)
	output, acls, code := r.apply(t, directory)
	if code != 0 || strings.Contains(acls, "sa/"+path.Base(team)) || !strings.Contains(acls, "sa/"+path.Base(r.applications[1])) {
		t.Errorf("after deleting the Role of %s, acl apply printed:\n%s\nand Kafka has:\n%s", team, output, acls)
	}
	if output, strict := r.fix(t, directory); !strict {
		t.Errorf("--fix wrote no STRICT mTLS, although all clients are in the mesh:\n%s", output)
	}
}

func TestDamageRevokesNothingAndCutsOffNoClient(t *testing.T) {
	t.Parallel()
	for i, layout := range layouts {
		t.Run(layout, func(t *testing.T) {
			t.Parallel()
			random := rand.New(rand.NewPCG(*seed, uint64(i)))
			r := &trial{repository: generate(random, layout), broker: kafkatest.Start(t, kafkatest.StoreACLs("test"))}
			directory := write(t, t.TempDir(), r.files)
			output, acls, code := r.apply(t, directory)
			r.acls, r.answers = acls, answers(t, directory, r.flags)
			if all := slices.Sorted(slices.Values(slices.Concat(slices.Collect(maps.Values(r.answers))...))); code != 0 || !slices.Equal(all, []string{"no", "yes", "yes"}) ||
				strings.Contains(acls, "debugger") {
				t.Fatalf("the intact repository gives %v, and:\n%s", r.answers, output)
			}
			for _, c := range changes(random, r.repository) {
				t.Logf("%s", c.name)
				r.check(t, &c)
			}
			r.checkDeletion(t)
		})
	}
}
