package webhook

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/time/rate"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/cache"

	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// EventRecorder records Events asynchronously. It is implemented by client-go's
// events.EventRecorder.
type EventRecorder interface {
	Eventf(regarding, related runtime.Object, eventtype, reason, action, note string, arguments ...any)
}

// Event reasons.
const (
	eventPatched = "SluicePatched"
	eventFound   = "SluiceFound"
	// The recorder merges Events of one reason whatever their notes, so the second pass needs its own.
	eventIdentity = "SluiceMeshIdentity"
)

// Event limits. Scaling a StatefulSet from 1 to 100 replicas produces each Event once, and a burst
// of ten thousand pods does not flood etcd.
const (
	eventsPerSecond     = 10
	eventBurst          = 50
	eventRepeatInterval = 10 * time.Minute
	eventCacheSize      = 1024
	// maxNote is the API server's limit for a note, in bytes
	// (k8s.io/kubernetes/pkg/apis/core/validation).
	maxNote = 1024
)

// ownerEvents records the results of reviews as Events on the objects' owners. A nil *ownerEvents
// records nothing.
type ownerEvents struct {
	recorder EventRecorder
	limit    *rate.Limiter
	known    *cache.LRUExpireCache
}

// TellOwners makes the handlers record Events on the owners of pods.
func (a *Admission) TellOwners(recorder EventRecorder) {
	a.events = &ownerEvents{recorder, rate.NewLimiter(eventsPerSecond, eventBurst), cache.NewLRUExpireCache(eventCacheSize)}
}

// changed records the applied changes, along with any skips that may need attention.
func (e *ownerEvents) changed(r *review, v *verdict.Verdict) {
	var changes, left codes
	pod := workload.Outline(r.object, r.namespace)
	injected := pod != nil && pod.Sidecar.Container != nil
	for i := range v.Changes {
		reason := v.Changes[i].Reason
		switch {
		case v.Changes[i].Shadow:
		case !injected && slices.Contains([]verdict.Code{verdict.HoldSet, verdict.HoldMerged, verdict.ShutdownSet, verdict.ShutdownMerged}, reason):
			changes.add(string(reason) + " (no effect with a native sidecar)")
		default:
			changes.add(string(reason))
		}
	}
	for i := range v.Skips {
		if reason := v.Skips[i].Reason; !reason.Settled() {
			left.add(string(reason))
		}
	}
	if len(changes) == 0 {
		return
	}
	note := "Patched pods: " + strings.Join(changes, ", ")
	if len(left) > 0 {
		note += ". Skipped: " + strings.Join(left, ", ")
	}
	e.record(r, corev1.EventTypeNormal, eventPatched, note+". Run sluice explain CODE for details.")
	if slices.Contains(changes, string(verdict.PrincipalLabel)) {
		e.record(r, corev1.EventTypeNormal, eventIdentity, fmt.Sprintf("Enabled mesh identity on ports %v of its pods.", nodeidentity.Ports(r.object)))
	}
}

// found records findings on controller-created objects, whose admission warnings no user would see.
func (e *ownerEvents) found(r *review, v *verdict.Verdict) {
	var rules, messages codes
	for i := range v.Findings {
		if finding := &v.Findings[i]; finding.Severity.AtLeast(verdict.Warning) && finding.Action != finding.Asked {
			if !slices.Contains(rules, finding.Rule) { // report only the first finding of each rule
				rules.add(finding.Rule)
				messages.add(finding.Message + " [" + finding.Rule + "]")
			}
		}
	}
	if len(rules) == 0 {
		return
	}
	e.record(r, corev1.EventTypeWarning, eventFound, "Findings in its pods or templates: "+strings.Join(messages, "; "))
}

// record creates an Event on the owner of the reviewed object. An object without an owner gets
// none: it has no UID yet, and its creator sees the warnings.
func (e *ownerEvents) record(r *review, eventType, reason, note string) {
	if e == nil {
		return
	}
	owner := ownerOf(r)
	if owner == nil {
		return
	}
	note = strs.Truncate(stripControl(note), maxNote)
	key := string(owner.UID) + " " + note
	if _, known := e.known.Get(key); known || !e.limit.Allow() {
		return
	}
	e.known.Add(key, true, eventRepeatInterval)
	e.recorder.Eventf(owner, nil, eventType, reason, "Review", "%s", note)
}

// ownerOf returns a reference to an object's controller, or nil. The reference is untrusted and
// becomes a cache key, so oversized values are rejected. The strings are cloned so that they do not
// keep the whole request in memory.
func ownerOf(r *review) *corev1.ObjectReference {
	reference := workload.ControllerOf(r.object)
	apiVersion, kind := reference.Get("apiVersion").Text(), reference.Get("kind").Text()
	name, uid := reference.Get("name").Text(), reference.Get("uid").Text()
	if uid == "" || max(len(r.namespace), len(apiVersion), len(kind), len(name), len(uid)) > maxName {
		return nil
	}
	return &corev1.ObjectReference{
		APIVersion: strings.Clone(apiVersion), Kind: strings.Clone(kind),
		Namespace: strings.Clone(r.namespace), Name: strings.Clone(name), UID: types.UID(strings.Clone(uid)),
	}
}
