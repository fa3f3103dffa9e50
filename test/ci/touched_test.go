// Package ci tests how test/touched selects the tests and stages for a change.
package ci

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/test/docs"
)

// repository is a small Git repository with this project's scripts. origin/main is its first commit.
type repository struct {
	t          *testing.T
	dir, cache string
}

func newRepository(t *testing.T) *repository {
	t.Helper()
	r := &repository{t: t, dir: t.TempDir(), cache: t.TempDir()}
	for name, content := range docs.Files(t, `^test/(touched|stages)$`) {
		r.write(name, content)
	}
	r.write("go.mod", "module example.org/m\n")
	r.write("test/servers/go.mod", "module example.org/servers\n")
	r.write("links/links.go", "package links\n")
	r.write("report/report.go", "package report\nimport _ \"example.org/m/links\"\n")
	r.write("cli/cli.go", "package cli\nimport _ \"example.org/m/report\"\n")
	r.write("waivers/waivers_test.go", "package waivers\nimport _ \"example.org/m/links\"\n")
	for _, name := range []string{"links", "report", "cli", "verdict"} {
		r.write(name+"/"+name+"_test.go", "package "+name+"\n")
	}
	r.run("git", "init", "--quiet")
	r.commit()
	r.run("git", "update-ref", "refs/remotes/origin/main", "HEAD")
	return r
}

func (r *repository) write(name, content string) {
	r.t.Helper()
	file := filepath.Join(r.dir, name)
	if err := os.MkdirAll(filepath.Dir(file), 0o755); err != nil {
		r.t.Fatal(err)
	}
	if err := os.WriteFile(file, []byte(content), 0o644); err != nil {
		r.t.Fatal(err)
	}
}

func (r *repository) run(program string, arguments ...string) []string {
	r.t.Helper()
	command := exec.CommandContext(r.t.Context(), program, arguments...)
	command.Dir = r.dir
	command.Env = slices.DeleteFunc(os.Environ(), func(variable string) bool { return strings.HasPrefix(variable, "GIT_") })
	command.Env = append(command.Env, "BASE=", "XDG_CACHE_HOME="+r.cache, "GIT_CONFIG_GLOBAL="+os.DevNull)
	output, err := command.CombinedOutput()
	if err != nil {
		r.t.Fatalf("%s %s: %v: %s", program, arguments, err, output)
	}
	return strings.Fields(string(output))
}

func (r *repository) commit() {
	r.t.Helper()
	r.run("git", "add", "--all")
	r.run("git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "--quiet", "--message", "change")
}

func (r *repository) touched(what string) []string {
	r.t.Helper()
	return r.run("bash", "test/touched", what)
}

// stages returns the paths of each stage in test/stages.
func stages(t *testing.T) map[string][]string {
	t.Helper()
	all := map[string][]string{}
	for line := range strings.Lines(docs.Files(t, `^test/stages$`)["test/stages"]) {
		if words := strings.Fields(line); len(words) > 0 && words[0] != "#" {
			all[words[0]] = append(all[words[0]], words[1:]...)
		}
	}
	return all
}

func TestAChangeSelectsTheStagesThatItCanAffect(t *testing.T) {
	everything := len(stages(t)) - 1 // without "none"
	for _, test := range []struct {
		file  string
		count int
		has   string
	}{
		{file: "docs/roles.md"},
		{file: "charts/README.md"},
		{file: "policies/rules/acl/new_test.rego"},
		{file: "policies/rules/acl/new.rego", count: 7, has: "test/apiserver"},
		{file: "facts/pods/new.go", count: 6, has: "test/istio"},
		{file: "internal/rules/tokenfacts/new.go", count: 6, has: "servers"},
		{file: "cli/check.go"},
		{file: "links/other_test.go"},
		{file: "cli/rights/apply.go", count: 2, has: "servers"},
		{file: "test/servers/acl_test.go", count: 1, has: "servers"},
		{file: "principal/pom.xml", count: 5, has: "plugin"},
		{file: "Makefile", count: everything, has: "mesh"},
		{file: "cli/new/command.go", count: everything, has: "mesh"},
	} {
		r := newRepository(t)
		r.write(test.file, "changed")
		if got := r.touched("stages"); len(got) != test.count || test.has != "" && !slices.Contains(got, test.has) {
			t.Errorf("%s selects %q", test.file, got)
		}
	}
}

func TestEverythingRunsUntilACommitHasPassed(t *testing.T) {
	r := newRepository(t)
	if got := r.touched("stages"); len(got) != len(stages(t))-1 {
		t.Errorf("an unknown base selects %q", got)
	}
	r.touched("passed")
	r.write("test/chart/values.yaml", "changed")
	r.touched("passed") // records nothing, because the tree is not that of a commit
	r.commit()
	r.run("git", "update-ref", "refs/remotes/origin/main", "HEAD")
	if got := r.touched("stages"); !slices.Equal(got, []string{"test/chart"}) {
		t.Errorf("a fresh clone of the next commit selects %q", got)
	}
}

func TestAChangeSelectsTheImportersOfItsPackage(t *testing.T) {
	r := newRepository(t)
	r.write("links/table.txt", "embedded")
	got := slices.DeleteFunc(r.touched("packages"), func(name string) bool { return strings.Count(name, "/") > 1 })
	if want := []string{"./cli", "./links", "./report", "./waivers"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestTheStagesMatchTheRepository(t *testing.T) {
	all := stages(t)
	for stage, paths := range all {
		for _, path := range paths {
			if found, err := filepath.Glob(filepath.Join(docs.Root, path)); len(found) == 0 {
				t.Errorf("stage %s names %s, which does not exist (%v)", stage, path, err)
			}
		}
	}
	modules := regexp.MustCompile(`(?m)^tested := (.*)`).FindStringSubmatch(docs.Files(t, `^Makefile$`)["Makefile"])[1]
	for module := range strings.FieldsSeq(modules) {
		if !slices.Contains(all[module], module) && module != "test/api" { // which always runs
			t.Errorf("test/stages has no stage that runs %s when it changes", module)
		}
	}
}
