package keeper

import (
	"context"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Reasons of the Events on the Secret.
const (
	reasonWaiting = "RotationWaiting"
	reasonRotated = "Rotated"
)

const (
	// repeatAfter keeps a long wait visible: Events expire after an hour by default.
	repeatAfter = 30 * time.Minute
	// maxNote is the API server's limit, in bytes.
	maxNote = 1024
)

// recorded identifies an Event, so that it is not repeated on every pass.
type recorded struct {
	resourceVersion, note string
	at                    time.Time
}

// record creates an Event on the Secret. client-go's recorder would merge Events with the
// same reason, and keep showing the first list of pods.
func (k *Keeper) record(ctx context.Context, secret *corev1.Secret, eventType, reason, note string) {
	last := k.lastEvent[secret.Namespace]
	if last.resourceVersion == secret.ResourceVersion && last.note == note && time.Since(last.at) < repeatAfter {
		return
	}
	err := k.client.Create(ctx, &eventsv1.Event{
		ObjectMeta: metav1.ObjectMeta{Namespace: secret.Namespace, GenerateName: secret.Name + "-"},
		Regarding:  corev1.ObjectReference{APIVersion: "v1", Kind: "Secret", Namespace: secret.Namespace, Name: secret.Name, UID: secret.UID},
		EventTime:  metav1.NowMicro(), ReportingController: "sluice", ReportingInstance: fieldManager,
		Type: eventType, Reason: reason, Action: "Rotate", Note: strings.ToValidUTF8(note[:min(len(note), maxNote)], ""),
	})
	if err != nil {
		k.logger.Warn("cannot record an Event on the identity Secret", "namespace", secret.Namespace, "note", note, "error", err)
		return
	}
	k.lastEvent[secret.Namespace] = recorded{secret.ResourceVersion, note, time.Now()}
}
