package webhook

import (
	"fmt"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"

	"github.com/sluice-dev/sluice/settings"
)

// fakeRecorder is an EventRecorder that stores its Events.
type fakeRecorder struct {
	list   []string
	owners []corev1.ObjectReference
}

func (t *fakeRecorder) Eventf(regarding, _ runtime.Object, eventType, reason, _, note string, arguments ...any) {
	t.list = append(t.list, eventType+" "+reason+": "+fmt.Sprintf(note, arguments...))
	t.owners = append(t.owners, *regarding.(*corev1.ObjectReference))
}

// owned returns a review of a StatefulSet's pod.
func owned(t *testing.T, uid string) request {
	t.Helper()
	return orphan(t).edited(t, `"labels": {`, `"ownerReferences": [{"apiVersion": "v1", "kind": "Node", "name": "n", "uid": "1"},
		{"apiVersion": "apps/v1", "kind": "StatefulSet", "name": "zookeeper", "uid": "`+uid+`", "controller": true}], "labels": {`)
}

// orphan returns a review of a pod without an owner.
func orphan(t *testing.T) request {
	t.Helper()
	return podReview(t).edited(t, `"ownerReferences"`, `"unknownReferences"`)
}

func harnessWithEvents(t *testing.T, s settings.Settings) (harness, *fakeRecorder) {
	t.Helper()
	d, recorded := newHarness(t, s), &fakeRecorder{}
	d.TellOwners(recorded)
	return d, recorded
}

func TestOwnerGetsEachEventOnce(t *testing.T) {
	d, recorded := harnessWithEvents(t, settings.Default())
	for range 3 {
		sendAllowed(t, d.MutateHandler(), owned(t, "2").String())
	}
	if len(recorded.list) != 1 || !strings.HasPrefix(recorded.list[0], "Normal SluicePatched: Patched pods: ") || !strings.Contains(recorded.list[0], "quorum-listen/flipped") {
		t.Errorf("recorded %q", recorded.list)
	}
	if want := (corev1.ObjectReference{APIVersion: "apps/v1", Kind: "StatefulSet", Namespace: "kafka", Name: "zookeeper", UID: "2"}); recorded.owners[0] != want {
		t.Errorf("recorded %+v", recorded.owners[0])
	}
	sendAllowed(t, d.ValidateHandler(), owned(t, "2").String())
	if len(recorded.list) != 2 || !strings.HasPrefix(recorded.list[1], "Warning SluiceFound: Findings in its pods or templates: ") || !strings.Contains(recorded.list[1], startsEarly) {
		t.Errorf("recorded %q", recorded.list)
	}
}

func TestNoEventWithoutAppliedChanges(t *testing.T) {
	shadow := settings.Default()
	shadow.Mode = settings.Shadow
	for _, test := range []struct {
		name     string
		settings settings.Settings
		review   request
	}{
		{"a dry run", settings.Default(), owned(t, "2").with("dryRun", true)},
		{"shadow mode", shadow, owned(t, "2")},
		{"a pod without an owner", settings.Default(), orphan(t)},
		{"another application", settings.Default(), owned(t, "2").edited(t, "docker.io/bitnami/zookeeper:", "nginx:").edited(t, `"name": "zookeeper",
        "image"`, `"name": "nginx",
        "image"`)},
	} {
		t.Run(test.name, func(t *testing.T) {
			d, recorded := harnessWithEvents(t, test.settings)
			if sendAllowed(t, d.MutateHandler(), test.review.String()); len(recorded.list) > 0 {
				t.Errorf("recorded %q", recorded.list)
			}
		})
	}
}

func TestEventsAreRateLimited(t *testing.T) {
	d, recorded := harnessWithEvents(t, settings.Default())
	for i := range 10 * eventBurst {
		sendAllowed(t, d.MutateHandler(), owned(t, fmt.Sprint("uid-", i)).String())
	}
	if len(recorded.list) < eventBurst || len(recorded.list) > 5*eventBurst {
		t.Errorf("recorded %d Events", len(recorded.list))
	}
}

// Owner references are user-supplied, and up to a thousand stay cached for minutes.
func TestOversizedOwnerReferenceIsIgnored(t *testing.T) {
	long := strings.Repeat("1", maxName+1)
	for name, review := range map[string]request{
		"its UID":        owned(t, long),
		"its name":       owned(t, "2").edited(t, `"name": "zookeeper", "uid"`, `"name": "`+long+`", "uid"`),
		"its kind":       owned(t, "2").edited(t, `"kind": "StatefulSet"`, `"kind": "`+long+`"`),
		"its apiVersion": owned(t, "2").edited(t, `"apiVersion": "apps/v1"`, `"apiVersion": "`+long+`"`),
	} {
		d, recorded := harnessWithEvents(t, settings.Default())
		if sendAllowed(t, d.MutateHandler(), review.String()); len(recorded.list) > 0 {
			t.Errorf("%s: recorded %q", name, recorded.list)
		}
	}
}
