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

// The bounds of one evaluation, which takes some microseconds and kilobytes: they are there
// for rules that loop or grow. The API server waits two seconds for all rules together.
const (
	evaluationLimit = time.Second
	memoryLimit     = 256 << 20
	// pauseTime is how long a rule that was stopped is not tried again.
	pauseTime = time.Minute
	// lookAgain is how often a running evaluation is looked at.
	lookAgain = 50 * time.Millisecond
)

// errMemory stops a rule.
var errMemory = errors.New("it took too much memory")

// watch cancels an evaluation that goes beyond its bounds.
type watch struct {
	cancel topdown.Cancel
	// looks is how often the evaluation may be found running. It is counted, rather than
	// timed by the clock on the wall, because a busy machine stands still now and then: then
	// nobody looks either.
	looks int
	every time.Duration

	mu    sync.Mutex // for all below
	timer *time.Timer
	heap  uint64
	why   error
	ended bool
}

func newWatch(cancel topdown.Cancel, limit time.Duration) *watch {
	w := &watch{cancel: cancel, every: min(lookAgain, limit)}
	w.looks = int(limit / w.every)
	w.mu.Lock()
	defer w.mu.Unlock()
	w.timer = time.AfterFunc(w.every, w.look)
	return w
}

func (w *watch) look() {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.ended {
		return
	}
	heap := liveHeap()
	if w.heap == 0 {
		w.heap = heap
	}
	w.looks--
	switch {
	case heap > w.heap+mostMemory():
		w.why = errMemory
	case w.looks <= 0:
		w.why = errTime
	default:
		w.timer.Reset(w.every)
		return
	}
	w.cancel.Cancel()
}

// errTime stops a rule.
var errTime = errors.New("it does not end")

// end stops looking. The error says why the evaluation was cancelled, if it was.
func (w *watch) end() error {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.ended = true
	w.timer.Stop()
	return w.why
}

// liveHeap returns how much memory was in use when garbage was last collected, in bytes.
func liveHeap() uint64 {
	sample := []metrics.Sample{{Name: "/gc/heap/live:bytes"}}
	metrics.Read(sample)
	if sample[0].Value.Kind() != metrics.KindUint64 {
		return 0
	}
	return sample[0].Value.Uint64()
}

// mostMemory is how much a rule may take, in bytes: a quarter of what the process may have,
// if somebody has bounded that.
var mostMemory = sync.OnceValue(func() uint64 {
	if most := debug.SetMemoryLimit(-1); most < math.MaxInt64 {
		return min(memoryLimit, uint64(max(most, 0))/4)
	}
	return memoryLimit
})

// pause keeps a rule that was stopped from being tried again at once: every object would
// wait for it.
type pause struct {
	until atomic.Int64
	why   atomic.Pointer[error]
}

func (p *pause) begin(why error) error {
	why = fmt.Errorf("%w, and is not tried again for %v", why, pauseTime)
	p.why.Store(&why)
	p.until.Store(time.Now().Add(pauseTime).UnixNano())
	return why
}

// holds returns why the rule is not to be tried; nil when it is.
func (p *pause) holds() error {
	if until := p.until.Load(); until == 0 || time.Now().UnixNano() > until {
		return nil
	}
	return *p.why.Load()
}
