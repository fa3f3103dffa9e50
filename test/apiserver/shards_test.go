package apiserver

import (
	"bufio"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"testing"
)

// The tests mostly wait, but cannot share a control plane at the same time, because they register
// webhooks or replace it. So a whole run hands them to several copies of the test binary.
var shards = flag.Int("shards", 4, "number of control planes that run tests at once; -run always uses one")

const (
	// asShard makes the test binary run the tests whose names it reads from its standard input.
	asShard = "SLUICE_TEST_AS_SHARD"
	// testDone starts the line with which a shard reports a test's exit code.
	testDone = "shard finished a test with code "
)

func testFlag(name string) string { return flag.Lookup("test." + name).Value.String() }

func isSharded() bool { return *shards > 1 && os.Getenv(asShard) == "" && testFlag("run") == "" }

// runAsShard keeps one control plane for all the tests that it is given.
func runAsShard(m *testing.M) int {
	for names := bufio.NewScanner(os.Stdin); names.Scan(); {
		if err := flag.Set("test.run", "^("+names.Text()+")$"); err != nil {
			fmt.Fprintln(os.Stderr, err)
			return 1
		}
		fmt.Printf("%s%d\n", testDone, m.Run())
	}
	return 0
}

// runShards gives each test to the next idle shard, so that no list of durations has to be maintained.
func runShards() error {
	program, err := os.Executable()
	if err != nil {
		return err
	}
	listed, err := exec.Command(program, "-test.list=^(Test|Fuzz|Example)").Output()
	names := strings.Fields(string(listed))
	if err != nil || len(names) == 0 {
		return fmt.Errorf("listed %d tests: %w", len(names), err)
	}
	queue := make(chan string, len(names))
	// These take longest, so they start first.
	queue <- strings.Join(admitting, "|")
	for _, name := range names {
		if !slices.Contains(admitting, name) {
			queue <- name
		}
	}
	close(queue)
	failures := make([]error, *shards)
	var group sync.WaitGroup
	for i := range failures {
		group.Go(func() { failures[i] = runShard(program, queue) })
	}
	group.Wait()
	if len(queue) > 0 {
		return errors.Join(errors.Join(failures...), fmt.Errorf("%d tests did not run", len(queue)))
	}
	return errors.Join(failures...)
}

// runShard runs tests in one process until the queue is empty or the process exits.
func runShard(program string, queue <-chan string) (failed error) {
	// Without this log go test caches no result, which is right: it cannot see the files that shards read.
	arguments := slices.DeleteFunc(slices.Clone(os.Args[1:]), func(word string) bool { return strings.HasPrefix(word, "-test.testlogfile=") })
	shard := exec.Command(program, arguments...)
	shard.Env = append(os.Environ(), asShard+"=1")
	input, err := shard.StdinPipe()
	if err != nil {
		return err
	}
	pipe, err := shard.StdoutPipe()
	if err != nil {
		return err
	}
	shard.Stderr = shard.Stdout
	if err := shard.Start(); err != nil {
		return err
	}
	output := bufio.NewReader(pipe)
	for name := range queue {
		fmt.Fprintln(input, name)
		code, err := relay(output)
		if err != nil {
			failed = errors.Join(failed, fmt.Errorf("the shard exited during %s", name))
			break
		}
		if code != "0" {
			failed = errors.Join(failed, fmt.Errorf("%s failed", name))
		}
	}
	input.Close()
	relay(output)
	return errors.Join(failed, shard.Wait())
}

// relay prints the output of one test in one piece, and returns its exit code.
func relay(output *bufio.Reader) (code string, err error) {
	var text strings.Builder
	defer func() { os.Stdout.WriteString(text.String()) }()
	for err == nil {
		var line string
		line, err = output.ReadString('\n')
		if before, code, done := strings.Cut(line, testDone); done {
			text.WriteString(before)
			return strings.TrimSpace(code), nil
		}
		// go test would take these for the result of the whole package. With -json they start with a marker.
		if result := strings.Trim(line, "\x16\n"); result != "PASS" && result != "FAIL" {
			text.WriteString(line)
		}
	}
	return "", err
}
