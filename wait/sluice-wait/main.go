// Command sluice-wait delays an application until Kafka or ZooKeeper responds, but never for longer
// than its timeout. It is kept small, because in gate mode it stays in memory for the life of the
// pod.
package main

import (
	"context"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"runtime/debug"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/sluice-dev/sluice/wait/target"
)

// version is set by the linker in release builds.
var version string

// defaultTimeout is the default of --timeout.
const defaultTimeout = 3 * time.Minute

// Exit codes with --fail. Without that flag a wait always exits with 0, so that it cannot keep the
// pod from running.
const (
	exitTimeout = 1
	exitUsage   = 2
)

const usage = `Wait until Kafka or ZooKeeper responds.

Usage:
  sluice-wait wait [flags] TARGET[,TARGET...]...   wait and exit (for an init container)
  sluice-wait gate [flags] TARGET[,TARGET...]...   wait and keep running (for a container after the sidecar)
  sluice-wait hook [flags]                         block until this pod's gate opens (for its postStart hook)
  sluice-wait probe [flags]                        print the status of this pod's gate (for its startupProbe)
  sluice-wait trace [--tls] HOST:PORT              connect to every broker and print JSON (for sluice can-connect --probe)
  sluice-wait version

A target is protocol://host:port. Each argument is a comma-separated group of targets, and at least one
target in every group must respond.

Protocols:
  kafka      a broker or controller answers an ApiVersions request (default)
  zookeeper  a server grants a session, which requires a quorum
  tls        a server sends a ServerHello; the certificate is not verified

Flags:
`

const examples = `
Examples:
  sluice-wait wait kafka-0.kafka:9092,kafka-1.kafka:9092
  sluice-wait wait --fail --timeout 30s zookeeper://zookeeper:2181 tls://registry:8085
`

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	code := run(ctx, os.Args[1:], os.Stdout, os.Stderr)
	stop()
	os.Exit(code)
}

// flags holds the command-line flags.
type flags struct {
	timeout     time.Duration
	fail        bool
	termination string
	socket      string
}

// run runs the command and returns its exit code.
func run(ctx context.Context, arguments []string, stdout, stderr io.Writer) int {
	if len(arguments) == 0 {
		return usageError(stderr, "missing command: use wait, gate, hook, probe, trace or version")
	}
	mode, rest := arguments[0], arguments[1:]
	var f flags
	set := flagSet(&f)
	if slices.ContainsFunc(arguments, func(a string) bool { return a == "-h" || a == "--help" || a == "help" }) {
		help(stdout, set)
		return 0
	}
	logLine := log.New(stdout, "", log.LstdFlags|log.LUTC).Println
	switch mode {
	case "version":
		_, _ = fmt.Fprintln(stdout, "sluice-wait", versionText())
		return 0
	case "wait":
		groups, err := parseArguments(set, &f, rest)
		return waitOnce(ctx, groups, err, &f, logLine)
	case "gate":
		groups, err := parseArguments(set, &f, rest)
		return runGate(ctx, groups, err, &f, logLine)
	case "hook":
		if err := set.Parse(rest); err != nil {
			logLine(err)
			return 0 // see runHook
		}
		return runHook(ctx, &f, logLine)
	case "probe":
		if err := set.Parse(rest); err != nil {
			return usageError(stderr, err.Error())
		}
		return probe(ctx, &f, stdout)
	case "trace":
		return trace(ctx, rest, stdout, stderr)
	default:
		return usageError(stderr, fmt.Sprintf("unknown command %q: use wait, gate, hook, probe, trace or version", mode))
	}
}

func flagSet(f *flags) *flag.FlagSet {
	set := flag.NewFlagSet("sluice-wait", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	set.DurationVar(&f.timeout, "timeout", defaultTimeout, "how long to wait before starting the application anyway")
	set.BoolVar(&f.fail, "fail", false, "make the wait command exit with 1 on timeout and with 2 on usage errors")
	set.StringVar(&f.termination, "termination-log", "/dev/termination-log", "write the termination message to `FILE`, if it exists")
	set.StringVar(&f.socket, "socket", defaultSocket, "the gate's Unix `SOCKET`; a leading @ selects an abstract socket in the pod's network namespace")
	return set
}

// parseArguments parses flags and targets. It detects --fail even if another flag is invalid.
func parseArguments(set *flag.FlagSet, f *flags, arguments []string) ([]target.Group, error) {
	f.fail = slices.ContainsFunc(arguments, func(a string) bool { return a == "-fail" || a == "--fail" })
	if err := set.Parse(arguments); err != nil {
		return nil, err
	}
	if f.timeout <= 0 {
		return nil, fmt.Errorf("invalid timeout %s: use a positive duration such as 3m", f.timeout)
	}
	return target.ParseGroups(strings.Join(set.Args(), ";"))
}

func help(stdout io.Writer, set *flag.FlagSet) {
	_, _ = io.WriteString(stdout, usage)
	set.SetOutput(stdout)
	set.PrintDefaults()
	_, _ = io.WriteString(stdout, examples)
}

func usageError(stderr io.Writer, message string) int {
	_, _ = fmt.Fprintf(stderr, "sluice-wait: %s\nRun sluice-wait --help for usage.\n", message)
	return exitUsage
}

func versionText() string {
	if version != "" {
		return version
	}
	if info, ok := debug.ReadBuildInfo(); ok {
		return info.Main.Version
	}
	return "unknown"
}
