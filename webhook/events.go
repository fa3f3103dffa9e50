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

	"github.com/sluice-dev/sluice/internal/nodeidentity"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// EventRecorder writes events, without waiting for the API server to take them; an
// events.EventRecorder of client-go is one.
type EventRecorder interface {
	Eventf(regarding, related runtime.Object, eventtype, reason, action, note string, arguments ...any)
}

// The reasons of events.
const (
	eventPatched = "SluicePatched"
	eventFound   = "SluiceFound"
	// The recorder merges Events of one reason whatever their notes, so the second pass needs its own.
	eventIdentity = "SluiceMeshIdentity"
)

// The bounds of events: a StatefulSet that is scaled from one to a hundred tells its
// owner the same thing once, and ten thousand pods at a time do not fill etcd.
const (
	eventsPerSecond = 10
	eventsAtOnce    = 50
	eventAgain      = 10 * time.Minute
	eventsKnown     = 1024
	// maxNote is what the API server takes (k8s.io/kubernetes/pkg/apis/core/validation).
	maxNote = 1024
)

// events tells the owners of pods, where people look, what became of the pods. A nil
// one tells nobody.
type events struct {
	recorder EventRecorder
	limit    *rate.Limiter
	known    *cache.LRUExpireCache
}

// TellOwners lets the handlers leave events at the owners of pods.
func (a *Admission) TellOwners(recorder EventRecorder) {
	a.events = &events{recorder, rate.NewLimiter(eventsPerSecond, eventsAtOnce), cache.NewLRUExpireCache(eventsKnown)}
}

// changed tells of changes, and of what was left alone although it may matter.
func (e *events) changed(r *review, v *verdict.Verdict) {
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
	note := "Changed its pods: " + strings.Join(changes, ", ")
	if len(left) > 0 {
		note += ". Left alone: " + strings.Join(left, ", ")
	}
	e.tell(r, corev1.EventTypeNormal, eventPatched, note+". sluice explain CODE says more.")
	if slices.Contains(changes, string(verdict.PrincipalLabel)) {
		e.tell(r, corev1.EventTypeNormal, eventIdentity, fmt.Sprintf("Enabled mesh identity on ports %v of its pods.", nodeidentity.Ports(r.object)))
	}
}

// found tells of findings that only a controller would hear, since it made the object.
func (e *events) found(r *review, v *verdict.Verdict) {
	var rules, said codes
	for i := range v.Findings {
		if finding := &v.Findings[i]; finding.Severity.AtLeast(verdict.Warning) && finding.Action != finding.Asked {
			if !slices.Contains(rules, finding.Rule) { // the first finding of a rule will do
				rules.add(finding.Rule)
				said.add(finding.Message + " [" + finding.Rule + "]")
			}
		}
	}
	if len(rules) == 0 {
		return
	}
	e.tell(r, corev1.EventTypeWarning, eventFound, "Found in what it makes: "+strings.Join(said, "; "))
}

// tell leaves an event at the owner of the review's object. One that nobody owns has no
// UID yet, and its creator gets warnings.
func (e *events) tell(r *review, eventType, reason, note string) {
	if e == nil {
		return
	}
	owner := ownerOf(r)
	if owner == nil {
		return
	}
	note = cut(clean(note), maxNote)
	key := string(owner.UID) + " " + note
	if _, known := e.known.Get(key); known || !e.limit.Allow() {
		return
	}
	e.known.Add(key, true, eventAgain)
	e.recorder.Eventf(owner, nil, eventType, reason, "Review", "%s", note)
}

// ownerOf returns the controller of an object, or nil. Whoever creates a pod writes there
// what they like, and events are remembered by it: what is too long to be true names nobody,
// and the rest is copied, since it is a part of the whole review.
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
