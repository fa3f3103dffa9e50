// Package rotation determines which value of the identity Secret a pod's proxy holds.
//
// A proxy reads the value into its environment once, when its container starts, and the
// API does not expose it. So the package compares timestamps, and needs no Secret data.
package rotation

import (
	"encoding/json"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/identity"
)

// State is which value of the Secret a proxy holds.
type State string

const (
	// Current means that the proxy started with the Secret's current value.
	Current State = "current"
	// Older means that the proxy started before the last rotation.
	Older State = "older"
	// Unknown means that the proxy is not running, or the timestamps are inconclusive.
	Unknown State = "unknown"
	// Unused means that the pod does not read the Secret into a variable, or has finished.
	Unused State = "unused"
)

// propagation bounds how long a kubelet serves an existing pod the old Secret: its default
// sync period of a minute plus jitter, its cache TTL, and some clock skew.
const propagation = 3 * time.Minute

// History is when a Secret was written. The zero value means unknown.
type History struct {
	// Changed is the latest time at which the current value can have been written.
	Changed time.Time
	// original is set if the value dates from the Secret's creation, and rotated if it
	// replaced one that the Secret still has.
	original, rotated bool
}

// HistoryOf reads a Secret's managedFields, which the API server maintains for every
// writer. An annotation would miss rotations done by hand or by an earlier version.
func HistoryOf(secret metav1.Object) History {
	var h History
	hasPrevious := false
	for _, entry := range secret.GetManagedFields() {
		hasPrevious = hasPrevious || owns(entry.FieldsV1, identity.SecretPrevious)
		if !owns(entry.FieldsV1, identity.SecretCurrent) {
			continue
		}
		if entry.Time == nil {
			return History{}
		}
		if entry.Time.After(h.Changed) {
			h.Changed = entry.Time.Time
		}
	}
	// A Secret restored from a backup carries the managedFields of its predecessor.
	if created := secret.GetCreationTimestamp().Time; !h.Changed.IsZero() && !h.Changed.After(created) {
		return History{Changed: created, original: !hasPrevious}
	}
	h.rotated = hasPrevious
	return h
}

// owns reports whether a field manager wrote a key. Server-side apply records stringData
// as it was sent.
func owns(fields *metav1.FieldsV1, key string) bool {
	if fields == nil {
		return false
	}
	var set map[string]map[string]any
	text, err := fields.MarshalJSON()
	if err != nil || json.Unmarshal(text, &set) != nil {
		return false
	}
	return set["f:data"]["f:"+key] != nil || set["f:stringData"]["f:"+key] != nil
}

// State returns which value the pod's proxy holds. The pod must include its status.
func (h History) State(pod *corev1.Pod) State {
	started, used := proxyStart(pod)
	switch {
	case !used:
		return Unused
	case started.IsZero() || h.Changed.IsZero():
		return Unknown
	// Both times are the API server's, and a kubelet reads the Secret afresh for a new pod.
	case pod.CreationTimestamp.After(h.Changed):
		return Current
	case started.After(h.Changed.Add(propagation)), h.original && !started.Before(h.Changed):
		return Current
	case h.rotated && started.Before(h.Changed):
		return Older
	}
	return Unknown
}

// proxyStart returns when the container with the Secret's variable started, or zero if it
// is not running.
func proxyStart(pod *corev1.Pod) (started time.Time, used bool) {
	containers := slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)
	proxy := slices.IndexFunc(containers, func(c corev1.Container) bool {
		return slices.ContainsFunc(c.Env, func(v corev1.EnvVar) bool {
			return v.Name == identity.SecretVariable && v.ValueFrom != nil &&
				v.ValueFrom.SecretKeyRef != nil && v.ValueFrom.SecretKeyRef.Name == identity.SecretName
		})
	})
	if proxy < 0 || pod.Status.Phase == corev1.PodSucceeded || pod.Status.Phase == corev1.PodFailed {
		return time.Time{}, false
	}
	for _, status := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if status.Name == containers[proxy].Name && status.State.Running != nil {
			return status.State.Running.StartedAt.Time, true
		}
	}
	return time.Time{}, true
}
