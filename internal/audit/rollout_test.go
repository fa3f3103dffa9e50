package audit

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestRolloutMessage(t *testing.T) {
	for _, test := range []struct {
		name   string
		status appsv1.DeploymentStatus
		old    bool
	}{
		{"generation not yet observed", appsv1.DeploymentStatus{ObservedGeneration: 1, Replicas: 2, UpdatedReplicas: 2}, true},
		{"one old pod", appsv1.DeploymentStatus{ObservedGeneration: 2, Replicas: 3, UpdatedReplicas: 2}, true},
		{"only new pods", appsv1.DeploymentStatus{ObservedGeneration: 2, Replicas: 2, UpdatedReplicas: 2}, false},
		{"no pods yet", appsv1.DeploymentStatus{ObservedGeneration: 2}, false},
	} {
		deployment := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "sluice-system", Name: "sluice", Generation: 2}, Status: test.status}
		if got := rolloutMessage(deployment); (got != "") != test.old || test.old && !strings.Contains(got, "-n sluice-system rollout status deployment/sluice") {
			t.Errorf("%s: %q", test.name, got)
		}
	}
}
