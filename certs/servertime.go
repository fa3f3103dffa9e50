package certs

import (
	"net/http"
	"sync/atomic"
	"time"

	"k8s.io/utils/clock"
)

// serverClock estimates the API server's time from the Date headers of its responses.
type serverClock struct {
	clock  clock.PassiveClock
	offset atomic.Int64
}

// negligibleOffset is the offset below which the clocks are considered equal. Date headers have
// one-second resolution and include network latency.
const negligibleOffset = 5 * time.Second

// wrap returns a RoundTripper that updates the offset from each response.
func (c *serverClock) wrap(next http.RoundTripper) http.RoundTripper {
	return roundTripper(func(request *http.Request) (*http.Response, error) {
		response, err := next.RoundTrip(request)
		if err == nil {
			if date, err := http.ParseTime(response.Header.Get("Date")); err == nil {
				c.offset.Store(int64(c.offsetFrom(date)))
			}
		}
		return response, err
	})
}

// offsetFrom returns how far the local clock is behind date, or 0 if that is negligible. It uses
// the wall clock, which differs from the monotonic clock after a jump.
func (c *serverClock) offsetFrom(date time.Time) time.Duration {
	offset := date.Sub(c.clock.Now().Round(0))
	if -negligibleOffset < offset && offset < negligibleOffset {
		return 0
	}
	return offset
}

func (c *serverClock) now() time.Time { return c.clock.Now().Round(0).Add(c.behind()) }

// behind returns how far the local clock was behind at the last response.
func (c *serverClock) behind() time.Duration { return time.Duration(c.offset.Load()) }

type roundTripper func(*http.Request) (*http.Response, error)

// RoundTrip implements http.RoundTripper.
func (f roundTripper) RoundTrip(request *http.Request) (*http.Response, error) { return f(request) }
