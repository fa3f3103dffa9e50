package rbacstatus

import (
	"context"
	"errors"
	"log/slog"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"
	"unicode/utf8"

	coordinationv1 "k8s.io/api/coordination/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// leases stands in for an API server with at most one Lease.
type leases struct {
	client.Client
	sync.Mutex
	lease  *coordinationv1.Lease
	writes int
	down   bool
}

func (l *leases) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	l.Lock()
	defer l.Unlock()
	switch {
	case l.down:
		return errors.New("connection refused")
	case l.lease == nil:
		return apierrors.NewNotFound(coordinationv1.Resource("leases"), key.Name)
	}
	l.lease.DeepCopyInto(into.(*coordinationv1.Lease))
	return nil
}

func (l *leases) Create(ctx context.Context, object client.Object, _ ...client.CreateOption) error {
	return l.Update(ctx, object)
}

func (l *leases) Update(_ context.Context, object client.Object, _ ...client.UpdateOption) error {
	l.Lock()
	defer l.Unlock()
	l.lease = object.(*coordinationv1.Lease).DeepCopy()
	l.writes++
	return nil
}

// after returns the stored status once the time has passed.
func (l *leases) after(t *testing.T, d time.Duration) *Status {
	t.Helper()
	time.Sleep(d)
	synctest.Wait()
	status, err := Of(l.lease)
	if err != nil || status == nil || l.lease.Name != "sync-status" {
		t.Fatalf("the Lease is %v: %v", l.lease, err)
	}
	return status
}

func (l *leases) lead(t *testing.T) (*Writer, context.CancelFunc) {
	w := NewWriter(l, l, "sluice-system", "sync", true, time.Minute, slog.New(slog.DiscardHandler))
	ctx, cancel := context.WithCancel(t.Context())
	go w.Start(ctx)
	return w, cancel
}

func TestLastSuccessSurvivesFailuresAndNewLeaders(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l, success := &leases{}, time.Now()
		w, stop := l.lead(t)
		for _, name := range []string{"b", "a", "removed"} {
			w.Record(Cluster{Name: name, LastRound: success, LastSuccess: success, Declared: 3})
		}
		if s := l.after(t, minGap); len(s.Clusters) != 3 || s.Clusters[0].Name != "a" || s.Clusters[0].Declared != 3 || !s.Shadow || s.IntervalSeconds != 60 {
			t.Errorf("first status: %+v", s)
		}
		stop()
		for _, name := range []string{"a", "b"} { // b has no round under the second leader
			w, stop = l.lead(t)
			failed := time.Now()
			w.Record(Cluster{Name: name, LastRound: failed, Error: "refused"})
			w.Record(Cluster{Name: name, LastRound: failed.Add(time.Second), Error: strings.Repeat("é", maxError)})
			s := l.after(t, minGap)
			if c := s.Clusters[0]; len(s.Clusters) != 1 || !c.LastSuccess.Equal(success) || !c.FailingSince.Equal(failed) || len(c.Error) > maxError || !utf8.ValidString(c.Error) {
				t.Errorf("status of %s: %+v", name, s)
			}
			time.Sleep(time.Minute)
			if name == "a" {
				stop()
			}
		}
		time.Sleep(keepEarlier)
		w.Record(Cluster{Name: "b", LastRound: time.Now()})
		if s := l.after(t, minGap); len(s.Earlier) > 0 || !s.Clusters[0].FailingSince.IsZero() {
			t.Errorf("after the recovery: %+v", s)
		}
		stop()
	})
}

func TestWritesAreLimitedAndRetried(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		l := &leases{down: true}
		w, stop := l.lead(t)
		defer stop()
		w.Record(Cluster{Name: "a", Declared: 1})
		time.Sleep(time.Hour)
		l.Lock()
		l.down = false
		l.Unlock()
		if s := l.after(t, Refresh); len(s.Clusters) != 1 {
			t.Errorf("after the outage: %+v", s)
		}
		for step, most := range map[int]int{0: 4, 1: 32} { // the same result, or a new one in each round
			before := l.writes
			for i := range 600 {
				w.Record(Cluster{Name: "a", LastRound: time.Now(), Pending: i * step})
				time.Sleep(100 * time.Millisecond)
			}
			if s := l.after(t, Refresh); l.writes-before > most || s.Clusters[0].Pending != 599*step {
				t.Errorf("%d writes led to %+v", l.writes-before, s)
			}
		}
	})
}
