package rotation

import (
	"context"
	"encoding/json"
	"errors"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/identity"
)

const (
	oneValue  = `{"f:data":{".":{},"f:current":{}}}`
	twoValues = `{"f:data":{"f:current":{},"f:previous":{}}}`
)

func at(second int) metav1.Time { return metav1.NewTime(time.Unix(1e9+int64(second), 0)) }

// history is that of a Secret created at second 100, with the fields written at each second.
func history(t *testing.T, writes map[int]string) History {
	secret := &metav1.ObjectMeta{CreationTimestamp: at(100)}
	for second, fields := range writes {
		entry := metav1.ManagedFieldsEntry{Time: new(at(second))}
		if err := json.Unmarshal([]byte(fields), &entry.FieldsV1); err != nil {
			t.Fatal(err)
		}
		secret.ManagedFields = append(secret.ManagedFields, entry)
	}
	return HistoryOf(secret)
}

func broker(created, started int, edits ...func(*corev1.Pod)) *corev1.Pod {
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: at(created)}}
	key := &corev1.SecretKeySelector{LocalObjectReference: corev1.LocalObjectReference{Name: identity.SecretName}, Key: identity.SecretCurrent}
	pod.Spec.InitContainers = []corev1.Container{{Name: "istio-proxy", Env: []corev1.EnvVar{{Name: identity.SecretVariable, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: key}}}}}
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: "istio-proxy", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: at(started)}}}}
	for _, edit := range edits {
		edit(pod)
	}
	return pod
}

func TestState(t *testing.T) {
	original, rotated := map[int]string{100: oneValue}, map[int]string{500: twoValues}
	for name, test := range map[string]struct {
		writes map[int]string
		pod    *corev1.Pod
		want   State
	}{
		"never rotated":                   {original, broker(200, 205), Current},
		"pod waited for the Secret":       {original, broker(90, 105), Current},
		"Secret recreated":                {original, broker(10, 15), Unknown},
		"Secret restored from a backup":   {map[int]string{5: twoValues}, broker(10, 15), Unknown},
		"started before the rotation":     {rotated, broker(200, 205), Older},
		"created after the rotation":      {rotated, broker(501, 503), Current},
		"created in the same second":      {rotated, broker(500, 503), Unknown},
		"node clock is behind":            {rotated, broker(510, 490), Current},
		"proxy restarted soon afterwards": {rotated, broker(200, 530), Unknown},
		"proxy restarted much later":      {rotated, broker(200, 900), Current},
		"annotated later":                 {map[int]string{500: twoValues, 900: `{"f:metadata":{"f:annotations":{}}}`}, broker(600, 605), Current},
		"server-side apply":               {map[int]string{100: oneValue, 500: strings.Replace(twoValues, "data", "stringData", 1)}, broker(200, 205), Older},
		"rewritten without previous":      {map[int]string{500: oneValue}, broker(200, 205), Unknown},
		"no managedFields":                {nil, broker(600, 605), Unknown},
		"proxy not started":               {rotated, broker(600, 605, func(p *corev1.Pod) { p.Status = corev1.PodStatus{} }), Unknown},
		"terminating":                     {rotated, broker(200, 205, func(p *corev1.Pod) { p.DeletionTimestamp = new(at(600)) }), Older},
		"evicted":                         {rotated, broker(200, 205, func(p *corev1.Pod) { p.Status.Phase = corev1.PodFailed }), Unused},
		"client":                          {rotated, broker(200, 205, func(p *corev1.Pod) { p.Spec.InitContainers[0].Env = nil }), Unused},
		"classic sidecar": {rotated, broker(200, 205, func(p *corev1.Pod) {
			p.Spec, p.Status = corev1.PodSpec{Containers: p.Spec.InitContainers}, corev1.PodStatus{ContainerStatuses: p.Status.InitContainerStatuses}
		}), Older},
	} {
		if got := history(t, test.writes).State(test.pod); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
	}
}

// pages lists one pod per page, and fails at a nil one.
type pages struct {
	client.Reader
	pods []*corev1.Pod
}

func (p pages) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	i, _ := strconv.Atoi(new(client.ListOptions).ApplyOptions(options).Continue)
	if p.pods[i] == nil {
		return errors.New("forbidden")
	}
	list := into.(*corev1.PodList)
	list.Items = []corev1.Pod{*p.pods[i]}
	list.Items[0].Name = "kafka-" + strconv.Itoa(i)
	if i+1 < len(p.pods) {
		list.Continue = strconv.Itoa(i + 1)
	}
	return nil
}

func TestCheckPassesOnlyIfEveryProxyIsKnownToBeCurrent(t *testing.T) {
	current, older, unknown := broker(600, 605), broker(200, 205), broker(200, 530)
	for want, pods := range map[string][]*corev1.Pod{
		"":                     {current, {}},
		": kafka-1, kafka-2;":  {current, older, unknown},
		"kafka-4, and 2 more;": {older, older, older, older, older, older, older},
		"cannot list the pods": {current, nil},
	} {
		err := history(t, map[int]string{500: twoValues}).Check(t.Context(), pages{pods: pods}, "kafka")
		if (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}
