// Package integrations runs Sluice in the third-party tools that docs/ci.md describes: manifest
// renderers and pull request checks.
package integrations

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// root is the repository's root.
const root = "../.."

// tool returns the path of a third-party tool, from an environment variable or bin/tools.
func tool(t *testing.T, variable, name string) string {
	t.Helper()
	if given := os.Getenv(variable); given != "" {
		return given
	}
	program := absolute(t, filepath.Join(root, "bin", "tools", name))
	if _, err := os.Stat(program); err != nil {
		t.Fatalf("%v: run \"make test-tools\" in the root of the project, or set %s", err, variable)
	}
	return program
}

func absolute(t *testing.T, path string) string {
	t.Helper()
	found, err := filepath.Abs(path)
	if err != nil {
		t.Fatal(err)
	}
	return found
}

// buildFlags match those of make build, so that the build cache is reused.
const buildFlags = "GOFLAGS=-trimpath -buildvcs=false -gcflags=all=-dwarf=false"

// sluice builds the CLI into a temporary directory.
func sluice(t *testing.T) string {
	t.Helper()
	program := filepath.Join(t.TempDir(), "sluice")
	command := exec.Command("go", "build", "-C", root, "-o", program, ".")
	command.Env = append(os.Environ(), buildFlags)
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return program
}

// written writes files to a temporary directory.
func written(t *testing.T, files map[string]string) string {
	t.Helper()
	directory := t.TempDir()
	for name, content := range files {
		path := filepath.Join(directory, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return directory
}

// example returns a file from examples/.
func example(t *testing.T, name string) string {
	t.Helper()
	content, err := os.ReadFile(filepath.Join(root, "examples", name))
	if err != nil {
		t.Fatal(err)
	}
	return string(content)
}

// in runs a program in a directory.
func in(directory string, env []string, program string, arguments ...string) (stdout, stderr string, err error) {
	command := exec.Command(program, arguments...)
	command.Dir = directory
	command.Env = append(os.Environ(), env...)
	var out, failed bytes.Buffer
	command.Stdout, command.Stderr = &out, &failed
	err = command.Run()
	return out.String(), failed.String(), err
}

// contains fails unless the text contains every expected string.
func contains(t *testing.T, text string, wanted ...string) {
	t.Helper()
	for _, want := range wanted {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in:\n%s", want, text)
		}
	}
}
