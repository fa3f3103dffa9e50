package policies

import (
	"errors"
	"fmt"
	"math"
	"runtime/debug"
	"runtime/metrics"
	"sync"
	"sync/atomic"
	"time"

	"github.com/open-policy-agent/opa/v1/topdown"
)

// Limits for one evaluation, to stop rules that loop or allocate without bound. A normal evaluation
// takes microseconds and kilobytes, and the API server allows two seconds for all rules.
const (
	evaluationLimit = time.Second
	memoryLimit     = 256 << 20
	// pauseTime is how long a rule is skipped after it was stopped.
	pauseTime = time.Minute
	// checkInterval is how often a running evaluation is checked.
	checkInterval = 50 * time.Millisecond
)

// errMemory reports that a rule exceeded the memory limit.
var errMemory = errors.New("evaluation exceeded the memory limit")

// watchdog cancels an evaluation that exceeds its limits.
type watchdog struct {
	cancel topdown.Cancel
	// checksLeft is the number of checks until the timeout. Counting checks instead of wall-clock
	// time avoids false timeouts when a busy machine stalls the whole process.
	checksLeft int
	every      time.Duration

	mu      sync.Mutex // guards the fields below
	timer   *time.Timer
	heap    uint64
	reason  error
	stopped bool
}

func newWatchdog(cancel topdown.Cancel, limit time.Duration) *watchdog {
	w := &watchdog{cancel: cancel, every: min(checkInterval, limit)}
	w.checksLeft = int(limit / w.every)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(w.every, w.check)
	return w
}

func (w *watchdog) check() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stopped {
		return
	}
	heap := liveHeap()
	if w.heap == 0 {
		w.heap = heap
	}
	w.checksLeft--
	switch {
	case heap > w.heap+maxRuleMemory():
		w.reason = errMemory
	case w.checksLeft <= 0:
		w.reason = errTime
	default:
		w.timer.Reset(w.every)
		return
	}
	w.cancel.Cancel()
}

// errTime reports that a rule exceeded the time limit.
var errTime = errors.New("evaluation timed out")

// stop ends the checks. It returns why the evaluation was canceled, or nil.
func (w *watchdog) stop() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.stopped = true
	w.timer.Stop()
	return w.reason
}

// liveHeap returns the live heap size in bytes as of the last garbage collection.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	if sample[0].Value.Kind() != metrics.KindUint64 {
		return 0
	}
	return sample[0].Value.Uint64()
}

// maxRuleMemory returns the memory limit for a rule in bytes: memoryLimit, or a quarter of the
// process's limit if that is lower.
var maxRuleMemory = sync.OnceValue(func() uint64 {
	if most := debug.SetMemoryLimit(-1); most < math.MaxInt64 {
		return min(memoryLimit, uint64(max(most, 0))/4)
	}
	return memoryLimit
})

// pause suspends a rule after it was stopped, so that it does not delay every object.
type pause struct {
	until  atomic.Int64
	reason atomic.Pointer[error]
}

func (p *pause) begin(why error) error {
	why = fmt.Errorf("%w; the rule is skipped for %v", why, pauseTime)
	p.reason.Store(&why)
	p.until.Store(time.Now().Add(pauseTime).UnixNano())
	return why
}

// active returns why the rule is paused, or nil if it is not.
func (p *pause) active() error {
	if until := p.until.Load(); until == 0 || time.Now().UnixNano() > until {
		return nil
	}
	return *p.reason.Load()
}
