package reports

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"runtime/debug"
	"slices"
	"sync/atomic"
	"time"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/audit"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/kube/watch"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/internal/system/watched"
	"github.com/sluice-dev/sluice/verdict"
)

// The times between rounds.
const (
	// settleTime lets the objects of one deployment arrive.
	settleTime = 2 * time.Second
	// retryInterval applies after an incomplete round. It is also how often the report APIs are looked for.
	retryInterval = 10 * time.Second
	// idleInterval covers what is not watched, such as Sluice's own state, and repairs edited reports.
	idleInterval = 5 * time.Minute
	// roundTimeout bounds a round whose requests hang.
	roundTimeout = 3 * time.Minute
)

// Auditor runs the audit in a loop. Replicas need no leader, because they write the same reports.
type Auditor struct {
	Config *rest.Config
	Client *watch.Client
	Cache  *watched.Cache
	// Pipeline returns the settings and rules in use.
	Pipeline func() *pipeline.Pipeline
	Names    audit.Names
	// Namespace is Sluice's own, whose report has the results about the whole cluster.
	Namespace string
	Metrics   *Metrics

	// failed holds the last request of the audit that failed, which the audit itself only mentions.
	failed atomic.Pointer[error]
	// last are the results of the last round, and apis is the number of report APIs that it found.
	last byNamespace
	apis int
}

// NeedLeaderElection returns false.
func (*Auditor) NeedLeaderElection() bool { return false }

// Start audits until the context is canceled.
func (a *Auditor) Start(ctx context.Context) error {
	config := rest.CopyConfig(a.Config)
	config.QPS = -1
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return failureNotes{next, &a.failed} })
	reader, err := kube.NewClient(config)
	if err != nil {
		return err
	}
	logged := ""
	for active := a.Cache.Settle(ctx); active; {
		begin, interval := time.Now(), idleInterval
		snapshot := a.Cache.Snapshot(ctx, a.Pipeline())
		if err := a.round(ctx, reader, snapshot); err == nil {
			a.Metrics.complete.SetToCurrentTime()
			logged = ""
		} else if interval = retryInterval; err.Error() != logged && ctx.Err() == nil {
			logged = err.Error()
			a.Client.Log.Error("the audit is incomplete, so no finding is cleared", "error", err)
		}
		// A cluster that never rests gets at most half of one core.
		active = sleep(ctx, time.Since(begin)-settleTime) && a.awaitChange(ctx, snapshot, interval)
	}
	return nil
}

// awaitChange waits until a round may have another result, and reports whether the context is still active.
func (a *Auditor) awaitChange(ctx context.Context, seen *watched.Snapshot, interval time.Duration) bool {
	for end, looked := time.Now().Add(interval), time.Now(); time.Now().Before(end) && sleep(ctx, settleTime/2); {
		snapshot := a.Cache.Snapshot(ctx, a.Pipeline())
		if snapshot.Since(ctx, seen).Matters {
			return sleep(ctx, settleTime/2)
		}
		if seen = snapshot; time.Since(looked) > retryInterval {
			if served, err := servedAPIs(a.Client.Mapper); err == nil && len(served) != a.apis {
				break
			}
			looked = time.Now()
		}
	}
	return ctx.Err() == nil
}

func sleep(ctx context.Context, duration time.Duration) bool {
	select {
	case <-ctx.Done():
		return false
	case <-time.After(duration):
		return true
	}
}

// round audits a snapshot and publishes the results. The error says why it was incomplete.
func (a *Auditor) round(ctx context.Context, reader client.Client, snapshot *watched.Snapshot) error {
	ctx, cancel := context.WithTimeout(ctx, roundTimeout)
	defer cancel()
	results, unread := a.audit(ctx, reader, snapshot)
	served, _ := servedAPIs(a.Client.Mapper) // readStores has the error
	stores, failed := readStores(ctx, a.Client)
	if a.apis = len(served); unread != nil {
		results.keep(a.last)
		for _, s := range stores {
			results.keep(s.results())
		}
		results[a.Namespace] = append(results[a.Namespace], newResult(incomplete, verdict.Warning, "the reviewer could not read everything, so it clears no finding; see its log"))
	}
	a.last = results
	a.Metrics.set(results)
	for _, s := range stores {
		if failed = errors.Join(failed, s.write(ctx, results)); failed != nil {
			break
		}
		results = nil // in the other API
	}
	return errors.Join(unread, failed)
}

func (a *Auditor) audit(ctx context.Context, reader client.Client, snapshot *watched.Snapshot) (results byNamespace, err error) {
	defer func() {
		if reason := recover(); reason != nil {
			results, err = byNamespace{}, fmt.Errorf("panic: %v\n%s", reason, debug.Stack())
		}
	}()
	a.failed.Store(nil)
	p, names := a.Pipeline(), a.Names
	names.RootNamespace = p.Settings().Mesh.RootNamespace
	cluster, err := audit.FromSnapshot(ctx, reader, snapshot, names)
	if err != nil {
		return byNamespace{}, err
	}
	audit.UseRules(cluster, p)
	report, err := audit.Audit(ctx, cluster, *p.Settings())
	if err != nil {
		return byNamespace{}, err
	}
	if err = errors.Join(snapshot.Stale(), ctx.Err()); report.ConnectionsUnread != "" {
		err = errors.Join(err, errors.New(report.ConnectionsUnread))
	}
	if failed := a.failed.Load(); failed != nil {
		err = errors.Join(err, *failed)
	}
	return resultsOf(report, a.Namespace), err
}

// failureNotes is a transport that records failed requests.
type failureNotes struct {
	next http.RoundTripper
	last *atomic.Pointer[error]
}

func (f failureNotes) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := f.next.RoundTrip(request)
	// A missing object is an answer, and the client retries after 410 and 429.
	if err != nil {
		f.last.Store(new(fmt.Errorf("GET %s: %w", request.URL.Path, err)))
	} else if code := response.StatusCode; code >= http.StatusBadRequest && !slices.Contains([]int{http.StatusNotFound, http.StatusGone, http.StatusTooManyRequests}, code) {
		f.last.Store(new(fmt.Errorf("GET %s: %s", request.URL.Path, response.Status)))
	}
	return response, err
}
