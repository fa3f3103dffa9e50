package cli

import (
	"bytes"
	"compress/gzip"
	"context"
	"errors"
	"flag"
	"os"
	"os/exec"
	"os/signal"
	"strconv"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
	"golang.org/x/text/encoding"
	"golang.org/x/text/encoding/charmap"
	"golang.org/x/text/encoding/unicode"

	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

var update = flag.Bool("update", false, "update the expected output in the scripts")

func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"sluice": func() {
		ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
		defer stop()
		os.Exit(Run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
	}})
}

// TestScripts runs the end-to-end command tests in testdata/script.
func TestScripts(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		RequireExplicitExec: true,
		RequireUniqueNames:  true,
		UpdateScripts:       *update,
		// The scripts start sluice more than a thousand times, and collecting garbage during package
		// initialization takes a quarter of a short command.
		Setup: func(env *testscript.Env) error {
			env.Setenv("GOGC", "400")
			return nil
		},
		Cmds: map[string]func(ts *testscript.TestScript, neg bool, args []string){
			"exits":      exits,
			"replace":    replace,
			"repeat":     repeat,
			"encode":     encode,
			"gzip":       compress,
			"brokenpipe": brokenPipe,
			// broker sets $BROKER to the address of a new stand-in that stores ACLs.
			"broker": func(ts *testscript.TestScript, _ bool, _ []string) {
				ts.Setenv("BROKER", kafkatest.Start(t, kafkatest.StoreACLs("test")))
			},
		},
	})
}

// exits CODE PROGRAM ARG... runs a program and fails unless it exits with that code.
func exits(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: exits CODE PROGRAM ARG...")
	}
	code := 0
	if err := ts.Exec(args[1], args[2:]...); err != nil {
		failed, ok := errors.AsType[*exec.ExitError](err)
		if !ok {
			ts.Fatalf("%v", err)
		}
		code = failed.ExitCode()
	}
	if wanted, err := strconv.Atoi(args[0]); err != nil || code != wanted {
		ts.Fatalf("%s exited with %d, want %s", args[1], code, args[0])
	}
}

// replace FILE OLD NEW... replaces strings in a file. They are unquoted Go string literals, so
// scripts can use \t, \r and \ufeff.
func replace(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 || len(args)%2 == 0 {
		ts.Fatalf("usage: replace FILE OLD NEW...")
	}
	for i, text := range args[1:] {
		unquoted, err := strconv.Unquote(`"` + text + `"`)
		ts.Check(err)
		args[i+1] = unquoted
	}
	file := ts.MkAbs(args[0])
	content := ts.ReadFile(args[0])
	for i := 1; i < len(args); i += 2 {
		if !strings.Contains(content, args[i]) {
			ts.Fatalf("%s does not contain %q", args[0], args[i])
		}
	}
	content = strings.NewReplacer(args[1:]...).Replace(content)
	ts.Check(os.WriteFile(file, []byte(content), 0o644))
}

// repeat COUNT FILE TARGET writes COUNT copies of FILE to TARGET.
func repeat(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 3 {
		ts.Fatalf("usage: repeat COUNT FILE TARGET")
	}
	count, err := strconv.Atoi(args[0])
	ts.Check(err)
	content := bytes.Repeat([]byte(ts.ReadFile(args[1])), count)
	ts.Check(os.WriteFile(ts.MkAbs(args[2]), content, 0o644))
}

// encode ENCODING FILE... converts files to another encoding.
func encode(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 2 {
		ts.Fatalf("usage: encode ENCODING FILE...")
	}
	known := map[string]encoding.Encoding{
		"utf-16le":     unicode.UTF16(unicode.LittleEndian, unicode.ExpectBOM),
		"utf-16be":     unicode.UTF16(unicode.BigEndian, unicode.ExpectBOM),
		"utf-8-bom":    unicode.UTF8BOM,
		"windows-1252": charmap.Windows1252,
	}[args[0]]
	if known == nil {
		ts.Fatalf("unknown encoding %s", args[0])
	}
	for _, name := range args[1:] {
		content, err := known.NewEncoder().String(ts.ReadFile(name))
		ts.Check(err)
		ts.Check(os.WriteFile(ts.MkAbs(name), []byte(content), 0o644))
	}
}

// gzip FILE TARGET writes a compressed copy of a file.
func compress(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: gzip FILE TARGET")
	}
	var content bytes.Buffer
	to := gzip.NewWriter(&content)
	_, err := to.Write([]byte(ts.ReadFile(args[0])))
	ts.Check(errors.Join(err, to.Close()))
	ts.Check(os.WriteFile(ts.MkAbs(args[1]), content.Bytes(), 0o644))
}

// brokenpipe PROGRAM ARG... runs a program with a closed standard output. The program must fail
// without printing anything.
func brokenPipe(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) == 0 {
		ts.Fatalf("usage: brokenpipe PROGRAM ARG...")
	}
	read, write, err := os.Pipe()
	ts.Check(err)
	ts.Check(read.Close())
	var stderr strings.Builder
	// The test binary selects the command by its argv[0].
	program := exec.Command(os.Args[0], args[1:]...)
	program.Args[0] = args[0]
	program.Dir, program.Stdout, program.Stderr = ts.MkAbs("."), write, &stderr
	failed := program.Run()
	ts.Check(write.Close())
	if failed == nil {
		ts.Fatalf("%s succeeded despite the broken pipe", args[0])
	}
	if stderr.Len() > 0 {
		ts.Fatalf("%s printed %s", args[0], stderr.String())
	}
}
