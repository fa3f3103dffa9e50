package rbacsync

import (
	"context"
	"fmt"
	"sync"
	"time"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/strs"
)

const (
	eventsPerSecond = 20
	eventBurst      = 50
	// maxNote is the API server's limit, in bytes.
	maxNote = 1024
)

// eventWriter creates Events in the background. client-go's recorder does not fit: it drops Events
// beyond a thousand, and keeps the first note when a reason repeats.
type eventWriter struct {
	client  client.Writer
	options *Options
	queue   workqueue.TypedDelayingInterface[eventKey]
	// pending holds only the latest Events of each object, which bounds it.
	mutex   sync.Mutex
	pending map[eventKey][]notice
}

type eventKey struct {
	kafka     string
	regarding corev1.ObjectReference
}

func newEventWriter(c client.Writer, options *Options) *eventWriter {
	return &eventWriter{client: c, options: options, queue: workqueue.NewTypedDelayingQueue[eventKey](), pending: map[eventKey][]notice{}}
}

func (w *eventWriter) record(object *kafkaroles.Object, kafka string, notices []notice) {
	if object.Namespace == "" {
		return
	}
	w.recordOn(corev1.ObjectReference{
		APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: object.Kind, Namespace: object.Namespace, Name: object.Name, UID: types.UID(object.UID),
	}, kafka, notices)
}

func (w *eventWriter) recordOn(regarding corev1.ObjectReference, kafka string, notices []notice) {
	key := eventKey{kafka, regarding}
	w.mutex.Lock()
	w.pending[key] = notices
	w.mutex.Unlock()
	w.queue.Add(key)
}

// Start writes Events until the context is canceled.
func (w *eventWriter) Start(ctx context.Context) error {
	defer context.AfterFunc(ctx, w.queue.ShutDown)()
	limit := rate.NewLimiter(eventsPerSecond, eventBurst)
	for {
		key, stopped := w.queue.Get()
		if stopped {
			return nil
		}
		w.mutex.Lock()
		notices := w.pending[key]
		delete(w.pending, key)
		w.mutex.Unlock()
		for len(notices) > 0 && limit.Wait(ctx) == nil && w.create(ctx, &key, notices[0]) {
			notices = notices[1:]
		}
		w.mutex.Lock()
		if _, newer := w.pending[key]; len(notices) > 0 && !newer {
			w.pending[key] = notices
			w.queue.AddAfter(key, slowestRetry)
		}
		w.mutex.Unlock()
		w.queue.Done(key)
	}
}

// create writes one Event. It returns false if trying again may help.
func (w *eventWriter) create(ctx context.Context, key *eventKey, n notice) bool {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	note := strs.Truncate(fmt.Sprintf("Kafka cluster %s: %s", key.kafka, n.note), maxNote)
	event := &eventsv1.Event{
		// The name of a RoleBinding need not be valid in an Event's.
		ObjectMeta: metav1.ObjectMeta{Namespace: key.regarding.Namespace, Name: fmt.Sprintf("sluice-rbac-sync.%x", time.Now().UnixNano())},
		EventTime:  metav1.NewMicroTime(time.Now()), ReportingController: "sluice-rbac-sync", ReportingInstance: w.options.Name,
		Action: "Reconcile", Type: corev1.EventTypeNormal, Reason: n.reason, Note: note, Regarding: key.regarding,
	}
	if n.isWarning() {
		event.Type = corev1.EventTypeWarning
	}
	err := w.client.Create(ctx, event)
	if err != nil {
		w.options.Logger.Warn("cannot create an Event", "object", key.regarding.Namespace+"/"+key.regarding.Name, "reason", n.reason, "error", err)
	}
	return err == nil || apierrors.IsForbidden(err) || apierrors.IsNotFound(err) || apierrors.IsInvalid(err)
}
