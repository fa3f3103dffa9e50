package rbacstatus

import (
	"cmp"
	"context"
	"encoding/json"
	"log/slog"
	"maps"
	"os"
	"slices"
	"strings"
	"sync"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
)

const (
	// Refresh is the longest time by which a published round lags. Rounds with the same result are
	// not written more often.
	Refresh = 30 * time.Second
	// minGap is the shortest time between two writes.
	minGap = 2 * time.Second
	// keepEarlier outlasts any first round. A cluster that has had none by then is no longer configured.
	keepEarlier = 10 * time.Minute
	// maxError is in bytes.
	maxError = 1024
)

// Writer publishes the status. It is a manager.Runnable that only runs in the leader.
type Writer struct {
	client client.Client
	reader client.Reader
	key    client.ObjectKey
	log    *slog.Logger
	// fixed has the fields that do not change with rounds.
	fixed Status
	// changed signals a new result, as opposed to a repetition.
	changed chan struct{}

	mutex   sync.Mutex
	entries map[string]Entry
	unsaved bool
}

// NewWriter returns a Writer for the controller whose leader election uses the Lease namespace/name.
// reader must not be cached, because the controller may not list Leases. interval is the longest time
// between two rounds.
func NewWriter(c client.Client, reader client.Reader, namespace, name string, shadow bool, interval time.Duration, log *slog.Logger) *Writer {
	host, _ := os.Hostname() // the leader election has already failed if there is none
	return &Writer{
		client: c, reader: reader, key: client.ObjectKey{Namespace: namespace, Name: LeaseName(name)}, log: log,
		fixed:   Status{Host: host, Shadow: shadow, IntervalSeconds: int(interval.Seconds())},
		changed: make(chan struct{}, 1), entries: map[string]Entry{}, unsaved: true,
	}
}

// Record notes the result of a round, also of a failed one. It never blocks. A zero LastSuccess keeps
// the stored one.
func (w *Writer) Record(c Cluster) {
	if len(c.Error) > maxError {
		c.Error = strings.ToValidUTF8(c.Error[:maxError-len("...")], "") + "..."
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	last, seen := w.entries[c.key()]
	entry := Entry{Cluster: c}
	entry.LastSuccess = cmp.Or(c.LastSuccess, last.LastSuccess)
	if c.Error != "" {
		entry.FailingSince = cmp.Or(last.FailingSince, c.LastRound)
	}
	w.entries[c.key()], w.unsaved = entry, true
	// The text of an error may differ in every round, for example in a port number.
	if !seen || (c.Error == "") != (last.Error == "") || c.Declared != last.Declared || c.Withheld != last.Withheld ||
		c.Pending != last.Pending || c.Unreadable.Count != last.Unreadable.Count {
		select {
		case w.changed <- struct{}{}:
		default:
		}
	}
}

// NeedLeaderElection implements manager.LeaderElectionRunnable.
func (*Writer) NeedLeaderElection() bool { return true }

// Start writes the status until the context is canceled. A failed write is logged and retried, because
// it must not stop revocations.
func (w *Writer) Start(ctx context.Context) error {
	w.fixed.Started = time.Now()
	for retry := minGap; ; {
		next := Refresh
		if err := w.flush(ctx); err != nil && ctx.Err() == nil {
			w.log.Warn("cannot publish the status for sluice audit and verify", "lease", w.key.String(), "error", err)
			next, retry = retry, min(2*retry, Refresh)
		} else {
			retry = minGap
		}
		due := time.After(next)
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(minGap):
		}
		select {
		case <-ctx.Done():
			return nil
		case <-w.changed:
		case <-due:
		}
	}
}

// flush writes the recorded rounds, unless they are already stored.
func (w *Writer) flush(ctx context.Context) error {
	w.mutex.Lock()
	entries, unsaved := slices.Collect(maps.Values(w.entries)), w.unsaved
	w.unsaved = false
	w.mutex.Unlock()
	if !unsaved {
		return nil
	}
	err := w.write(ctx, entries)
	if err != nil {
		w.mutex.Lock()
		w.unsaved = true
		w.mutex.Unlock()
	}
	return err
}

func (w *Writer) write(ctx context.Context, entries []Entry) error {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	lease := &coordinationv1.Lease{ObjectMeta: metav1.ObjectMeta{Namespace: w.key.Namespace, Name: w.key.Name}}
	missing := w.reader.Get(ctx, w.key, lease)
	if client.IgnoreNotFound(missing) != nil {
		return missing
	}
	stored, _ := Of(lease) // an invalid status is replaced
	text, err := json.Marshal(w.merge(stored, entries))
	if err != nil {
		return err
	}
	metav1.SetMetaDataAnnotation(&lease.ObjectMeta, Annotation, string(text))
	if missing != nil {
		return w.client.Create(ctx, lease)
	}
	return w.client.Update(ctx, lease)
}

// merge returns the status to store. It takes only the last successes from the stored one, which may be nil.
func (w *Writer) merge(stored *Status, entries []Entry) *Status {
	status := w.fixed
	status.Clusters, status.Earlier = entries, map[string]time.Time{}
	if stored != nil {
		maps.Copy(status.Earlier, stored.Earlier)
		for i := range stored.Clusters {
			if c := &stored.Clusters[i]; !c.LastSuccess.IsZero() {
				status.Earlier[c.key()] = c.LastSuccess
			}
		}
	}
	for i := range entries {
		c := &entries[i]
		c.LastSuccess = cmp.Or(c.LastSuccess, status.Earlier[c.key()])
		delete(status.Earlier, c.key())
	}
	if time.Since(status.Started) > keepEarlier {
		status.Earlier = nil
	}
	slices.SortFunc(entries, func(a, b Entry) int { return cmp.Compare(a.Name, b.Name) })
	return &status
}
