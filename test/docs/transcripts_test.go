package docs

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/cli"
)

var update = flag.Bool("update", false, "rewrite the output in console blocks")

// TestMain makes the test binary act as the CLI when a transcript runs it under that name.
func TestMain(m *testing.M) {
	if filepath.Base(os.Args[0]) == "sluice" {
		os.Exit(cli.Run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
	}
	os.Exit(m.Run())
}

var (
	consoleBlock = regexp.MustCompile("(?ms)^```console\n.*?\n```$")
	// A command continues on the next line after a backslash or a pipe.
	command = regexp.MustCompile(`(?m)^\$ ((?:.*[\\|]\n)*.*)\n`)
)

// TestTranscriptsShowRealOutput runs every console block of the README and the manual, including
// the tutorial. The blocks of a page share one copy of examples/ and run in order.
func TestTranscriptsShowRealOutput(t *testing.T) {
	pages := Files(t, `^(README|docs/[^/]+)\.md$`)
	if !consoleBlock.MatchString(pages["docs/tutorial.md"]) {
		t.Fatal("the tutorial has no console block")
	}
	for name, page := range pages {
		if !consoleBlock.MatchString(page) {
			continue
		}
		t.Run(name, func(t *testing.T) {
			shell := newShell(t)
			current := consoleBlock.ReplaceAllStringFunc(page, func(block string) string {
				got := shell.replay(t, block)
				if got != block && !*update {
					t.Errorf("this transcript is out of date; run make generate, and review the change:\n%s\nThe commands now print:\n%s", block, got)
				}
				return got
			})
			if *update {
				if err := os.WriteFile(filepath.Join(Root, name), []byte(current), 0o644); err != nil {
					t.Fatal(err)
				}
			}
		})
	}
}

// shell runs commands in a directory that has examples/ and bin/sluice, and no kubeconfig.
type shell struct {
	dir, workDir string
	exitCode     int
}

func newShell(t *testing.T) *shell {
	t.Helper()
	dir := t.TempDir()
	self, err := os.Executable()
	err = errors.Join(err,
		os.CopyFS(filepath.Join(dir, "examples"), os.DirFS(filepath.Join(Root, "examples"))),
		os.Mkdir(filepath.Join(dir, "bin"), 0o755),
		os.Symlink(self, filepath.Join(dir, "bin", "sluice")))
	if err != nil {
		t.Fatal(err)
	}
	return &shell{dir: dir, workDir: dir}
}

// replay returns a console block with the current output of its commands.
func (s *shell) replay(t *testing.T, block string) string {
	t.Helper()
	var steps []string
	for _, match := range command.FindAllStringSubmatch(block, -1) {
		if dir, ok := strings.CutPrefix(match[1], "cd "); ok {
			s.workDir = filepath.Join(s.workDir, dir)
			steps = append(steps, match[0])
			continue
		}
		// The test binary stands in for what make would build.
		script := strings.Replace(match[1], "make demo", "sluice demo", 1)
		// The subshell sets $? to the exit code of the previous command.
		run := exec.CommandContext(t.Context(), "sh", "-c", fmt.Sprintf("(exit %d); %s", s.exitCode, script))
		run.Dir = s.workDir
		run.Env = []string{"PATH=" + filepath.Join(s.dir, "bin") + ":" + os.Getenv("PATH"), "HOME=" + s.dir}
		output, err := run.CombinedOutput()
		if s.exitCode = run.ProcessState.ExitCode(); s.exitCode < 0 || s.exitCode > 1 {
			t.Errorf("%s: %v\n%s", match[1], err, output)
		}
		steps = append(steps, match[0]+string(output))
	}
	return "```console\n" + strings.Join(steps, "") + "```"
}
