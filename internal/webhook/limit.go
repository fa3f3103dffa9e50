package webhook

import (
	"context"
	"errors"
	"net/url"
	"time"
)

// maxReviews is the maximum number of concurrent reviews. A review takes tens of microseconds of
// CPU time, or waits up to 100 ms for a ConfigMap, so more concurrency would only add memory use,
// at a few hundred KiB each.
const maxReviews = 128

// largeBody is the body size, in bytes, above which reviews are serialized before they are read in
// full. A parsed body of MaxBody bytes takes tens of MiB, and any client that can reach the port
// can send many. Typical pods are smaller.
const largeBody = maxPooledBuffer

// maxQueueTime is the longest that a review waits for a slot.
const maxQueueTime = time.Second

// errBusy is returned for a review that timed out in the queue. The API server applies the
// failurePolicy as it would after a timeout, but sooner and with a reason.
var errBusy = errors.New("too many concurrent reviews; request not reviewed")

// limiter bounds the number of concurrent reviews.
type limiter struct{ slots, large chan struct{} }

func newLimiter() limiter {
	return limiter{slots: make(chan struct{}, maxReviews), large: make(chan struct{}, 1)}
}

// acquire waits for a slot. On success the caller must call release.
func (l limiter) acquire(ctx context.Context, timeout time.Duration) error {
	return acquireSlot(ctx, l.slots, timeout)
}

// release frees a slot.
func (l limiter) release() { <-l.slots }

// acquireLarge waits until no other large body is being processed. It is called before acquire, so
// that queued large requests do not hold slots that small ones could use. On success the caller
// must call releaseLarge.
func (l limiter) acquireLarge(ctx context.Context, timeout time.Duration) error {
	return acquireSlot(ctx, l.large, timeout)
}

// releaseLarge frees the slot for large bodies.
func (l limiter) releaseLarge() { <-l.large }

// acquireSlot waits for a slot until the timeout expires or the context is canceled.
func acquireSlot(ctx context.Context, slots chan<- struct{}, timeout time.Duration) error {
	select {
	case slots <- struct{}{}:
		return nil
	default:
	}
	timer := time.NewTimer(timeout)
	defer timer.Stop()
	select {
	case slots <- struct{}{}:
		return nil
	case <-timer.C:
		return errBusy
	case <-ctx.Done():
		return errBusy
	}
}

// queueTimeout returns half of the timeout that the API server passes in the URL, at most
// maxQueueTime. The other half is left for the review.
func queueTimeout(address *url.URL) time.Duration { return min(callerTimeout(address)/2, maxQueueTime) }

// reviewTimeout leaves a fifth of that timeout for the way back.
func reviewTimeout(address *url.URL) time.Duration { return callerTimeout(address) * 4 / 5 }

// callerTimeout returns Kubernetes' default if the URL has none.
func callerTimeout(address *url.URL) time.Duration {
	const unset = 10 * time.Second
	if address.RawQuery == "" {
		return unset
	}
	waits, err := time.ParseDuration(address.Query().Get("timeout"))
	if err != nil || waits <= 0 {
		return unset
	}
	return min(waits, responseTimeout)
}
