// Package agreement checks that the commands give the same answers as each other, on all fixtures and on
// seeded random setups.
package agreement

import (
	"bytes"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/verdict"
)

var (
	setups = flag.Uint64("setups", 60, "how many random setups to try")
	seed   = flag.Uint64("seed", 1, "the seed of the first")
)

// sluice runs a command, and returns its standard output. An unknown answer is no failure here.
func sluice(t *testing.T, arguments ...string) []byte {
	t.Helper()
	var stdout, stderr bytes.Buffer
	cli.Run(t.Context(), arguments, strings.NewReader(""), &stdout, &stderr)
	if strings.Contains(stderr.String(), "internal error") {
		t.Fatalf("sluice %s:\n%s", strings.Join(arguments, " "), stderr.String())
	}
	return stdout.Bytes()
}

// decode runs a command with JSON output. The result is zero if it prints nothing.
func decode[T any](t *testing.T, arguments ...string) (result T) {
	t.Helper()
	if out := sluice(t, append(arguments, "-o", "json")...); len(out) > 0 {
		if err := json.Unmarshal(out, &result); err != nil {
			t.Fatalf("sluice %s: %v", strings.Join(arguments, " "), err)
		}
	}
	return result
}

func write(t *testing.T, content string) string {
	t.Helper()
	name := filepath.Join(t.TempDir(), "manifests.yaml")
	if err := os.WriteFile(name, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
	return name
}

// fixtures returns the manifests of all fixtures, correct deployments and examples.
func fixtures(t *testing.T) (all []string) {
	t.Helper()
	for _, pattern := range []string{"../fixtures/*/input.yaml", "../edits/deployments/*.yaml", "../../examples/identity", "../../examples/roles"} {
		found, _ := filepath.Glob(pattern)
		if len(found) == 0 {
			t.Fatalf("nothing matches %s", pattern)
		}
		all = append(all, found...)
	}
	return all
}

type connection struct {
	From                           verdict.Object
	To, Answer, Principal, Because string
	Hops                           []struct{ Message string }
}

func connections(t *testing.T, files ...string) []connection {
	t.Helper()
	arguments := []string{"can-connect"}
	for _, file := range files {
		arguments = append(arguments, "-f", file)
	}
	return decode[[]connection](t, arguments...)
}

// findings returns the rule and object of each finding of check, sorted.
func findings(t *testing.T, arguments ...string) (all []string) {
	t.Helper()
	report := decode[struct{ Findings []verdict.Finding }](t, append([]string{"check"}, arguments...)...)
	for i := range report.Findings {
		all = append(all, report.Findings[i].Rule+" "+report.Findings[i].Object.Name)
	}
	slices.Sort(all)
	return slices.Compact(all)
}
