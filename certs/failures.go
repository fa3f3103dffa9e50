package certs

import (
	"errors"
	"fmt"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
)

// The steps that can fail, used as metric label values.
const (
	stepRead    = "read"
	stepForeign = "foreign"
	stepWrite   = "write"
	stepPublish = "publish"
)

var failureSteps = []string{stepRead, stepForeign, stepWrite, stepPublish}

// failure is an error with the step that failed.
type failure struct {
	step string
	err  error
}

func (f *failure) Error() string { return f.err.Error() }
func (f *failure) Unwrap() error { return f.err }

// warnAfter is how long a possibly transient failure must last before Warn is called. warnInterval
// is the minimum time between calls.
const (
	warnAfter    = 10 * time.Minute
	warnInterval = time.Hour
)

// failureStreak tracks the current run of consecutive failures.
type failureStreak struct {
	since, warned time.Time
}

// report logs and counts a failure, and calls Warn if it persists.
func (a *Authority) report(err error) {
	now := a.Clock.Now()
	if err == nil {
		if !a.streak.since.IsZero() {
			a.Logger.Info("certificate management recovered", "failedFor", now.Sub(a.streak.since))
		}
		a.streak = failureStreak{}
		return
	}
	if a.streak.since.IsZero() {
		a.streak.since = now
	}
	step := stepRead
	if failed, ok := errors.AsType[*failure](err); ok {
		step = failed.step
	}
	a.metrics.failed(step)
	a.Logger.Error("failed to reconcile certificates", "step", step, "error", err)
	if !isPermanent(step, err) && now.Sub(a.streak.since) < warnAfter || !a.streak.warned.IsZero() && now.Sub(a.streak.warned) < warnInterval {
		return
	}
	a.streak.warned = now
	until := "and no certificate is being served"
	if s := a.current.Load(); s != nil {
		until = "and the serving certificate expires at " + s.leaf.Leaf.NotAfter.UTC().Format(time.RFC3339)
	}
	a.warn("CertificatesFailing", fmt.Sprintf("%v; failing since %s, %s", err, a.streak.since.UTC().Format(time.RFC3339), until))
}

// isPermanent reports whether a failure needs an administrator, so that retrying will not help.
func isPermanent(step string, err error) bool {
	return step == stepForeign || apierrors.IsForbidden(err) || apierrors.IsUnauthorized(err)
}

func (a *Authority) warn(reason, message string) {
	if a.Warn != nil {
		a.Warn(reason, message)
	}
}
