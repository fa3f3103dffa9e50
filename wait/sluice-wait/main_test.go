package main

import (
	"bytes"
	"context"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
)

// maxSize is the size budget of the binary, in bytes. Every node with brokers stores it, and every
// pod with a classic sidecar keeps it in memory.
const maxSize = 10_000_000

func TestBinaryIsSmallAndLinksNeitherOPANorKubernetes(t *testing.T) {
	program := filepath.Join(t.TempDir(), "sluice-wait")
	build := exec.CommandContext(t.Context(), "go", "build", "-trimpath", "-ldflags", "-s -w", "-o", program, ".")
	build.Env = append(os.Environ(), "CGO_ENABLED=0")
	if out, err := build.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	info, err := os.Stat(program)
	if err != nil {
		t.Fatal(err)
	}
	if info.Size() >= maxSize {
		t.Errorf("the binary has %d bytes, want less than %d", info.Size(), maxSize)
	}
	packages, err := exec.CommandContext(t.Context(), "go", "list", "-deps", ".").Output()
	if err != nil {
		t.Fatal(err)
	}
	for path := range strings.FieldsSeq(string(packages)) {
		if strings.HasPrefix(path, "k8s.io/") || strings.HasPrefix(path, "sigs.k8s.io/") || strings.Contains(path, "open-policy-agent") ||
			strings.HasPrefix(path, "github.com/sluice-dev/sluice/") && !strings.HasPrefix(path, "github.com/sluice-dev/sluice/wait") &&
				!strings.HasPrefix(path, "github.com/sluice-dev/sluice/internal/network/probe") && path != "github.com/sluice-dev/sluice/internal/strs" {
			t.Errorf("the binary links %s", path)
		}
	}
}

// command runs the program in this process.
func command(ctx context.Context, arguments ...string) (code int, stdout, stderr string) {
	var out, failed bytes.Buffer
	code = run(ctx, arguments, &out, &failed)
	return code, out.String(), failed.String()
}

// silent is a target that does not resolve.
const silent = "kafka://nowhere.invalid:9092"

func TestWaitFailsOnlyWithTheFailFlag(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	answering := "tls://" + server.Listener.Addr().String()
	for _, test := range []struct {
		name      string
		arguments []string
		code      int
		says      string
	}{
		{"a response", []string{answering}, 0, "all dependencies responded after"},
		{"one of two", []string{silent + "," + answering}, 0, "all dependencies responded after"},
		{"no response", []string{"--timeout", "50ms", silent}, 0, "starting the application without its dependencies: no response within 50ms: " + silent},
		{"no response, with --fail", []string{"--fail", "--timeout", "50ms", answering, silent}, 1, "no response within 50ms: " + silent},
		{"no target", nil, 0, "cannot wait, starting the application immediately: no target given"},
		{"no target, with --fail", []string{"-fail"}, 2, "no target given"},
		{"an unknown flag", []string{"--later", silent}, 0, "flag provided but not defined: -later"},
		{"an unknown flag, with --fail", []string{"--later", "--fail", silent}, 2, "flag provided but not defined: -later"},
		{"a zero timeout", []string{"--timeout", "0s", silent}, 0, "invalid timeout 0s"},
		{"an invalid target", []string{"kafka:x"}, 0, `"kafka:x": the port`},
	} {
		t.Run(test.name, func(t *testing.T) {
			last := filepath.Join(t.TempDir(), "termination-log")
			if err := os.WriteFile(last, []byte("before"), 0o600); err != nil {
				t.Fatal(err)
			}
			code, stdout, _ := command(t.Context(), append([]string{"wait", "--termination-log", last}, test.arguments...)...)
			words, err := os.ReadFile(last)
			if err != nil {
				t.Fatal(err)
			}
			if code != test.code || !strings.Contains(stdout, test.says) {
				t.Errorf("exit code %d, output:\n%s", code, stdout)
			}
			// After a flag error, --termination-log may not have been parsed.
			if !strings.Contains(string(words), test.says) {
				t.Errorf("the termination message is %q", words)
			}
		})
	}
}

func TestTerminationMessageIsBounded(t *testing.T) {
	last := filepath.Join(t.TempDir(), "termination-log")
	if err := os.WriteFile(last, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	targets := strings.TrimSuffix(strings.Repeat("kafka://"+strings.Repeat("a", 60)+".invalid:9092,", 60), ",")
	if code, _, _ := command(t.Context(), "wait", "--termination-log", last, "--timeout", "10ms", targets); code != 0 {
		t.Errorf("exited with %d", code)
	}
	if words, err := os.ReadFile(last); err != nil || len(words) != maxTerminationMessage {
		t.Errorf("%d bytes, %v", len(words), err)
	}
}

// Outside a container, the file must not be created.
func TestTerminationLogIsNotCreated(t *testing.T) {
	last := filepath.Join(t.TempDir(), "termination-log")
	command(t.Context(), "wait", "--termination-log", last, "--timeout", "10ms", silent)
	if _, err := os.Stat(last); !os.IsNotExist(err) {
		t.Errorf("%s exists: %v", last, err)
	}
}

func TestWaitExitsOnCancellation(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	cancel()
	if code, stdout, _ := command(ctx, "wait", "--fail", silent); code != 0 || !strings.Contains(stdout, "stopped before the dependencies responded") {
		t.Errorf("exit code %d, output:\n%s", code, stdout)
	}
}

func TestUsage(t *testing.T) {
	for _, test := range []struct {
		arguments      string
		code           int
		stdout, stderr string
	}{
		{"", 2, "", "missing command: use wait, gate, hook, probe, trace or version"},
		{"sleep", 2, "", `unknown command "sleep"`},
		{"--help", 0, "Examples:", ""},
		{"gate -h", 0, "Examples:", ""},
		{"version", 0, "sluice-wait ", ""},
		{"probe --later", 2, "", "flag provided but not defined"},
		{"hook --later", 0, "flag provided but not defined", ""},
	} {
		code, stdout, stderr := command(t.Context(), strings.Fields(test.arguments)...)
		if code != test.code || !strings.Contains(stdout, test.stdout) || !strings.Contains(stderr, test.stderr) || test.stderr == "" && stderr != "" {
			t.Errorf("%q exited with %d:\n%s%s", test.arguments, code, stdout, stderr)
		}
	}
}
