package install

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/guardpolicy"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/mutators"
)

// Verified is what came of a dry run.
type Verified struct {
	// ByPolicy are the codes that the policy left on the pod, where Sluice has no servers; all else
	// is empty then.
	ByPolicy string
	// Summary are the codes that Sluice left on the pod, empty if it left none.
	Summary string
	// Warnings are those of Sluice.
	Warnings []string
}

// errUnseen says that a pod came back as it was sent.
var errUnseen = errors.New("the API server was asked for a ZooKeeper pod, and Sluice did not see it: " +
	"its servers are not ready, the namespace is excluded, or the webhook configuration does not know the server; sluice audit says which")

// errUnchanged says the same where nobody but the policy could have changed the pod.
var errUnchanged = errors.New("the API server was asked for a ZooKeeper pod, and nothing of Sluice changed it: it has no servers here, and its policy " +
	"is not there, leaves the namespace out, or does not enforce there; sluice audit says more")

// Verify creates a ZooKeeper pod in a dry run, and says what Sluice did with it. As
// long as nobody sees the pod it is tried again, for so long as the person waits.
func Verify(ctx context.Context, cluster kube.Cluster, namespace string, wait time.Duration) (Verified, error) {
	config, err := cluster.Config()
	if err != nil {
		return Verified{}, err
	}
	heard := &heardWarnings{}
	config.WarningHandler = heard
	if err := kube.Ping(ctx, config); err != nil {
		return Verified{}, err
	}
	c, err := kube.NewClient(config)
	if err != nil {
		return Verified{}, err
	}
	// Who may create pods need not be allowed to see webhooks: then there may be some.
	var webhooks admissionregistrationv1.MutatingWebhookConfigurationList
	alone := c.List(ctx, &webhooks, client.MatchingLabels{"app.kubernetes.io/name": "sluice"}) == nil && len(webhooks.Items) == 0
	for end := time.Now().Add(wait); ; {
		verified, err := verifyOnce(ctx, c, namespace, heard)
		if alone && errors.Is(err, errUnseen) {
			if err = errUnchanged; verified.ByPolicy != "" {
				err = nil
			}
		}
		if !errors.Is(err, errUnseen) && !errors.Is(err, errUnchanged) || time.Now().After(end) {
			return verified, err
		}
		select {
		case <-ctx.Done():
			return Verified{}, ctx.Err()
		case <-time.After(time.Second):
		}
	}
}

func verifyOnce(ctx context.Context, c client.Client, namespace string, heard *heardWarnings) (Verified, error) {
	pod := verifyingPod(namespace)
	if err := c.Create(ctx, pod, client.DryRunAll); err != nil {
		if strings.Contains(err.Error(), guardpolicy.NotReviewedPrefix) {
			return Verified{}, errUnseen
		}
		return Verified{}, fmt.Errorf("creating a pod in namespace %s, in a dry run: %w", namespace, err)
	}
	verified := Verified{Summary: pod.Annotations[mutators.SummaryAnnotation], Warnings: heard.take()}
	if verified.Summary == "" && len(verified.Warnings) == 0 {
		return Verified{ByPolicy: pod.Annotations[mutators.PolicyAnnotation]}, errUnseen
	}
	return verified, nil
}

// verifyingPod is a pod that every Sluice has something to say about, and that the
// strictest pod security admits. No image is ever pulled for it.
func verifyingPod(namespace string) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, GenerateName: "sluice-verify-"},
		Spec: corev1.PodSpec{
			SecurityContext: &corev1.PodSecurityContext{
				RunAsNonRoot: new(true), RunAsUser: new(int64(1000)), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
			},
			Containers: []corev1.Container{{
				Name: "zookeeper", Image: "zookeeper:3.9",
				SecurityContext: &corev1.SecurityContext{AllowPrivilegeEscalation: new(false), Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}}},
			}},
		},
	}
}

// heardWarnings keeps the warnings of Sluice.
type heardWarnings struct {
	mutex sync.Mutex
	list  []string
}

// HandleWarningHeader keeps a warning.
func (h *heardWarnings) HandleWarningHeader(_ int, _, text string) {
	if !strings.HasPrefix(text, "sluice ") {
		return
	}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.list = append(h.list, text)
}

func (h *heardWarnings) take() []string {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	list := h.list
	h.list = nil
	return list
}
