package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/sluice-dev/sluice/internal/cli/app"
)

// interrupter simulates a terminal on which the user presses Ctrl-C.
type interrupter struct{ interrupt func() }

func (i interrupter) Read([]byte) (int, error) {
	i.interrupt()
	select {}
}

func TestInterruptWhileReadingStdin(t *testing.T) {
	ctx, interrupt := context.WithCancel(context.Background())
	var stdout, stderr bytes.Buffer
	code := Run(ctx, []string{"check", "-"}, interrupter{interrupt}, &stdout, &stderr)
	if code != app.ExitInterrupted || stderr.Len() > 0 {
		t.Errorf("exit code %d, %s", code, stderr.String())
	}
}

// failingWriter fails every write.
type failingWriter struct{ err error }

func (f failingWriter) Write([]byte) (int, error) { return 0, f.err }

func TestOutputErrorEndsRun(t *testing.T) {
	for _, test := range []struct {
		name      string
		arguments []string
		err       error
		code      int
		stderr    string
	}{
		{"broken pipe on manifests", []string{"inject", "-q", "-"}, syscall.EPIPE, app.ExitBrokenPipe, ""},
		{"broken pipe on the report", []string{"check", "-"}, syscall.EPIPE, app.ExitBrokenPipe, ""},
		{"broken pipe on the JSON list", []string{"inject", "-q", "-o", "json", "-"}, syscall.EPIPE, app.ExitBrokenPipe, ""},
		{"broken pipe on the diff", []string{"inject", "-q", "--diff", "-"}, syscall.EPIPE, app.ExitBrokenPipe, ""},
		{"broken pipe on explain", []string{"explain"}, syscall.EPIPE, app.ExitBrokenPipe, ""},
		{"the disk is full", []string{"inject", "-q", "-"}, syscall.ENOSPC, app.ExitUnusable, "error: no space left on device\n"},
	} {
		t.Run(test.name, func(t *testing.T) {
			var stderr bytes.Buffer
			code := Run(context.Background(), test.arguments, strings.NewReader(podYAML), failingWriter{test.err}, &stderr)
			if code != test.code || stderr.String() != test.stderr {
				t.Errorf("exit code %d, %q", code, stderr.String())
			}
		})
	}
}

func TestStdinIsReadOnce(t *testing.T) {
	// The Namespace makes the cluster state scan parse the input before the review does.
	const text = "apiVersion: v1\nkind: Namespace\nmetadata: {name: data}\n---\n" + podYAML
	var stdout, stderr bytes.Buffer
	code := Run(context.Background(), []string{"inject", "-q", "-"}, io.NopCloser(strings.NewReader(text)), &stdout, &stderr)
	if code != app.ExitOK || !strings.Contains(stdout.String(), "kind: Namespace") || !strings.Contains(stdout.String(), "quorumListenOnAllIPs") {
		t.Errorf("exit code %d, %s%s", code, stdout.String(), stderr.String())
	}
}

func TestUncachedInputsAreReread(t *testing.T) {
	directory := t.TempDir()
	// Only the first file fits into the cache of 2 MiB.
	comment := "# " + strings.Repeat("x", 1<<20) + "\n"
	for i := range 3 {
		file := filepath.Join(directory, string(rune('a'+i))+".yaml")
		if err := os.WriteFile(file, []byte(comment+podYAML), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	var stdout, stderr bytes.Buffer
	code := Run(context.Background(), []string{"check", "-o", "json", directory}, nil, &stdout, &stderr)
	if code != app.ExitOK || !strings.Contains(stdout.String(), `"recognised": 3`) {
		t.Errorf("exit code %d, %s%s", code, stdout.String(), stderr.String())
	}
}

// TestInPlaceKeepsFileOnWriteError makes creating the temporary file fail. It uses an overlong
// name, which also works for root.
func TestInPlaceKeepsFileOnWriteError(t *testing.T) {
	file := filepath.Join(t.TempDir(), strings.Repeat("x", 250)+".yaml")
	if err := os.WriteFile(file, []byte(podYAML), 0o600); err != nil {
		t.Skip("the file system does not support long names: ", err)
	}
	other := filepath.Join(t.TempDir(), "other.yaml")
	if err := os.WriteFile(other, []byte(podYAML), 0o600); err != nil {
		t.Fatal(err)
	}
	var stdout, stderr bytes.Buffer
	code := Run(context.Background(), []string{"inject", "--in-place", file, other}, nil, &stdout, &stderr)
	if code != app.ExitUnusable || !strings.Contains(stderr.String(), "file name too long") {
		t.Errorf("exit code %d, %s", code, stderr.String())
	}
	if after, err := os.ReadFile(file); err != nil || string(after) != podYAML {
		t.Errorf("the file is now %s, %v", after, err)
	}
	if after, err := os.ReadFile(other); err != nil || string(after) == podYAML {
		t.Errorf("the other file was not written: %v", err)
	}
	if strings.Contains(stderr.String(), file+": Pod") {
		t.Errorf("the report lists a change that was not written: %s", stderr.String())
	}
}

func TestExitError(t *testing.T) {
	if text := app.Exit(app.ExitFindings, nil).Error(); !strings.Contains(text, "1") {
		t.Error(text)
	}
	cause := errors.New("cause")
	if err := app.Exit(app.ExitUnusable, cause); !errors.Is(err, cause) {
		t.Error("the cause is lost")
	}
}

func TestFindingsDoNotDependOnInputCache(t *testing.T) {
	examples, err := filepath.Glob("../examples/*.yaml")
	if err != nil || len(examples) == 0 {
		t.Fatalf("%d examples, %v", len(examples), err)
	}
	texts := map[string][]byte{}
	for _, name := range examples {
		if texts[filepath.Base(name)], err = os.ReadFile(name); err != nil {
			t.Fatal(err)
		}
	}
	outputs := map[int]string{}
	// With padding, no file is cached between the scan and the review.
	for _, padding := range []int{0, 5 << 20} {
		t.Chdir(t.TempDir())
		for name, text := range texts {
			text = append(bytes.Clone(text), bytes.Repeat([]byte("#"+strings.Repeat("x", 1022)+"\n"), padding>>10)...)
			if err := os.WriteFile(name, text, 0o600); err != nil {
				t.Fatal(err)
			}
		}
		var stdout, stderr bytes.Buffer
		if code := Run(t.Context(), []string{"check", "-o", "json", "."}, nil, &stdout, &stderr); code != app.ExitFindings {
			t.Fatalf("exit code %d, %s", code, stderr.String())
		}
		outputs[padding] = stdout.String()
	}
	if outputs[0] != outputs[5<<20] {
		t.Errorf("got %s, want %s", outputs[5<<20], outputs[0])
	}
}
