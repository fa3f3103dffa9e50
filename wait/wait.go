package wait

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"time"

	"github.com/sluice-dev/sluice/wait/target"
)

const (
	// attemptTimeout limits one probe of one target. A proxy without an upstream closes the
	// connection much sooner, but a loaded quorum may take seconds to grant a session.
	attemptTimeout = 5 * time.Second
	// minBackoff and maxBackoff bound the delay between rounds. Pods that start together need a few
	// seconds, so the delay should be short without flooding the targets.
	minBackoff, maxBackoff = 250 * time.Millisecond, 2 * time.Second
	// progressInterval is how often a "still waiting" line is logged.
	progressInterval = 30 * time.Second
)

// TimeoutError lists the targets that did not respond.
type TimeoutError struct {
	// After is the timeout that expired.
	After time.Duration
	// Silent lists the groups in which no target responded.
	Silent []UnansweredGroup
}

// UnansweredGroup is a group in which no target responded, with the last result for each target.
type UnansweredGroup struct {
	Group target.Group
	Last  []string
}

// Error lists each target with its last result.
func (e *TimeoutError) Error() string {
	var text strings.Builder
	fmt.Fprintf(&text, "no response within %s:", e.After)
	for i, unanswered := range e.Silent {
		if i > 0 {
			text.WriteString(";")
		}
		for j, to := range unanswered.Group {
			if j > 0 {
				text.WriteString(",")
			}
			fmt.Fprintf(&text, " %s %s", to, unanswered.Last[j])
		}
	}
	return text.String()
}

// For probes the groups until one target in each has responded. It returns a *TimeoutError after
// the timeout, or the context's error if that is canceled first. It calls logLine, never
// concurrently, whenever a target's result changes.
func For(ctx context.Context, groups []target.Group, timeout time.Duration, logLine func(line string)) error {
	start := time.Now()
	limited, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	silent := make([]*UnansweredGroup, len(groups))
	var logMutex sync.Mutex
	var running sync.WaitGroup
	for i, group := range groups {
		running.Go(func() {
			a := &groupProber{group: group, last: make([]string, len(group)), start: start, logLine: func(line string) {
				logMutex.Lock()
				defer logMutex.Unlock()
				logLine(line)
			}}
			if !a.probe(limited) {
				silent[i] = &UnansweredGroup{group, a.last}
			}
		})
	}
	running.Wait()
	failed := &TimeoutError{After: timeout}
	for _, unanswered := range silent {
		if unanswered != nil {
			failed.Silent = append(failed.Silent, *unanswered)
		}
	}
	switch {
	case len(failed.Silent) == 0:
		return nil
	case ctx.Err() != nil:
		return ctx.Err()
	default:
		return failed
	}
}

// groupProber probes the targets of one group.
type groupProber struct {
	group target.Group
	// last holds the last result for each target.
	last    []string
	start   time.Time
	logLine func(string)
}

// probe probes until a target responds or the context is done.
func (a *groupProber) probe(ctx context.Context) (answered bool) {
	reminded := a.start
	for pause := minBackoff; ; pause = min(2*pause, maxBackoff) {
		if a.round(ctx) {
			return true
		}
		if now := time.Now(); now.Sub(reminded) >= progressInterval && ctx.Err() == nil {
			reminded = now
			a.logLine(fmt.Sprintf("still waiting for %s after %s", a.group, now.Sub(a.start).Round(time.Second)))
		}
		select {
		case <-ctx.Done():
			return false
		case <-time.After(pause):
		}
	}
}

// reply is the result of probing the target at an index in the group.
type reply struct {
	index  int
	answer string
	err    error
}

// round probes all targets concurrently, so that an unresponsive one does not delay the others.
func (a *groupProber) round(ctx context.Context) (answered bool) {
	attemptCtx, cancel := context.WithTimeout(ctx, attemptTimeout)
	defer cancel()
	replies := make(chan reply, len(a.group))
	for i, to := range a.group {
		go func() {
			answer, err := Check(attemptCtx, to)
			replies <- reply{i, answer, err}
		}()
	}
	for range a.group {
		r := <-replies
		if r.err == nil {
			a.logLine(fmt.Sprintf("%s %s after %s", a.group[r.index], r.answer, time.Since(a.start).Round(time.Millisecond)))
			return true
		}
		if ctx.Err() != nil && a.last[r.index] != "" {
			continue // keep the last real result instead of the overall timeout
		}
		if result := r.err.Error(); result != a.last[r.index] {
			a.last[r.index] = result
			a.logLine(fmt.Sprintf("%s %s", a.group[r.index], result))
		}
	}
	return false
}
