// Package sandbox renders charts and kustomizations from a repository that need not be trusted. It does so in
// copies of the running program, because a template can be stopped only along with its process.
package sandbox

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"os/exec"
	"runtime"
	"runtime/debug"
	"runtime/metrics"
	"time"
)

// Limits of one job.
const (
	maxMemory = 1 << 30
	maxSize   = 64 << 20
	// DefaultTimeout is ample for the largest public charts on a busy machine.
	DefaultTimeout = 30 * time.Second
)

// workerVariable makes the program a worker. A worker exits with outOfMemory if it exceeds maxMemory.
const (
	workerVariable = "SLUICE_RENDER_WORKER"
	outOfMemory    = 3
)

// A worker takes over before main, so that any program that embeds the CLI can serve as one.
func init() { //nolint:gochecknoinits // see above
	if os.Getenv(workerVariable) != "" {
		os.Exit(serve())
	}
}

type offline struct{}

func (offline) RoundTrip(request *http.Request) (*http.Response, error) {
	return nil, fmt.Errorf("%s is not fetched", request.URL.Redacted())
}

func serve() int {
	http.DefaultTransport = offline{}
	runtime.MemProfileRate = 0
	debug.SetGCPercent(400)
	debug.SetMemoryLimit(maxMemory / 2)
	debug.SetMaxStack(maxMemory / 4)
	go func() {
		heap := []metrics.Sample{{Name: "/memory/classes/heap/objects:bytes"}}
		for range time.Tick(20 * time.Millisecond) {
			if metrics.Read(heap); heap[0].Value.Uint64() > maxMemory {
				os.Exit(outOfMemory)
			}
		}
	}()
	jobs, results := make(chan *Job), json.NewEncoder(os.Stdout)
	os.Stdout = os.Stderr // the libraries print notices
	go func() {
		for decoder := json.NewDecoder(os.Stdin); ; {
			job := &Job{}
			if decoder.Decode(job) != nil { //nolint:musttag // both ends are this program
				os.Exit(0) // the parent is gone, so a running job must not outlive it
			}
			jobs <- job
		}
	}()
	for {
		if results.Encode((<-jobs).run()) != nil { //nolint:musttag // both ends are this program
			return 1
		}
	}
}

// Pool runs jobs in workers, which it starts on demand.
type Pool struct {
	timeout time.Duration
	// idle has an entry for each worker that may run; nil stands for one that is not started.
	idle chan *worker
}

// NewPool returns a Pool that stops a job after the timeout.
func NewPool(timeout time.Duration) *Pool {
	p := &Pool{timeout: timeout, idle: make(chan *worker, min(runtime.GOMAXPROCS(0), 4))}
	for range cap(p.idle) {
		p.idle <- nil
	}
	return p
}

// Close stops the workers, once their jobs have ended.
func (p *Pool) Close() {
	for range cap(p.idle) {
		(<-p.idle).stop()
	}
}

// Do runs a job. If it fails or exceeds a limit, the result has an Error.
func (p *Pool) Do(ctx context.Context, job *Job) *Result {
	w := <-p.idle
	defer func() { p.idle <- w }()
	err := ctx.Err()
	if w == nil && err == nil {
		w, err = start(ctx)
	}
	if err != nil {
		return &Result{Error: "starting the renderer: " + err.Error()}
	}
	result, running := &Result{}, w
	timer := time.AfterFunc(p.timeout, func() { _ = running.command.Process.Kill() })
	if err = w.jobs.Encode(job); err == nil { //nolint:musttag // both ends are this program
		err = w.results.Decode(result) //nolint:musttag // both ends are this program
	}
	inTime := timer.Stop()
	if err == nil && inTime {
		return result
	}
	w = nil
	if code := running.stop(); !inTime {
		return &Result{Error: fmt.Sprintf("rendering takes more than %s", p.timeout)}
	} else if code == outOfMemory {
		return &Result{Error: fmt.Sprintf("rendering needs more than %d MiB of memory", maxMemory>>20)}
	}
	return &Result{Error: "the renderer ran out of memory or crashed"}
}

type worker struct {
	command *exec.Cmd
	input   io.Closer
	jobs    *json.Encoder
	results *json.Decoder
}

func start(ctx context.Context) (*worker, error) {
	self, err := os.Executable()
	if err != nil {
		return nil, err
	}
	command := exec.CommandContext(ctx, self)
	// Without a PATH, kustomize finds no git, helm or plugin. Templates see none of the user's variables.
	command.Env = []string{workerVariable + "=1", "PATH="}
	input, inputErr := command.StdinPipe()
	output, outputErr := command.StdoutPipe()
	if err := errors.Join(inputErr, outputErr); err != nil {
		return nil, err
	}
	if err := command.Start(); err != nil {
		return nil, err
	}
	return &worker{command, input, json.NewEncoder(input), json.NewDecoder(output)}, nil
}

// stop ends a worker, which may be nil, and returns its exit code.
func (w *worker) stop() int {
	if w == nil {
		return 0
	}
	_ = w.input.Close()
	_ = w.command.Wait()
	return w.command.ProcessState.ExitCode()
}
