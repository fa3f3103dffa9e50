package install

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/mutators"
)

// Verified is the result of creating the test pod.
type Verified struct {
	// ByPolicy holds the reason codes that the admission policy recorded on the pod, if Sluice runs
	// without the webhook. The other fields are then empty.
	ByPolicy string
	// Summary holds the reason codes that the webhook recorded on the pod, if any.
	Summary string
	// Warnings holds the webhook's admission warnings.
	Warnings []string
}

// errNotReceived means that the webhook did not process the test pod.
var errNotReceived = errors.New("the webhook did not receive the test ZooKeeper pod: its pods are not ready, the namespace is excluded, or the " +
	"webhook configuration does not point to it; run sluice audit for details")

// unreachable matches the API server's error for a webhook that is down and has the failure policy Fail.
var unreachable = regexp.MustCompile(`failed calling webhook "[^"]*\.sluice\.dev"`)

// errUnchanged is the equivalent for an installation with only the admission policy.
var errUnchanged = errors.New("the test ZooKeeper pod was not patched: no webhook is installed, and the admission policy is missing, excludes " +
	"the namespace, or is not enforced there; run sluice audit for details")

// Verify creates a ZooKeeper pod as a dry run and reports what Sluice did with it. It retries for
// up to wait while Sluice does not process the pod.
func Verify(ctx context.Context, cluster kube.Cluster, namespace string, wait time.Duration) (Verified, error) {
	config, err := cluster.Config()
	if err != nil {
		return Verified{}, err
	}
	warnings := &warningRecorder{}
	config.WarningHandler = warnings
	if err := kube.Ping(ctx, config); err != nil {
		return Verified{}, err
	}
	c, err := kube.NewClient(config)
	if err != nil {
		return Verified{}, err
	}
	// The user may not be allowed to list webhook configurations. In that case, assume that one
	// exists.
	var webhooks admissionregistrationv1.MutatingWebhookConfigurationList
	policyOnly := c.List(ctx, &webhooks, client.MatchingLabels{"app.kubernetes.io/name": "sluice"}) == nil && len(webhooks.Items) == 0
	for end := time.Now().Add(wait); ; {
		verified, err := verifyOnce(ctx, c, namespace, warnings)
		if policyOnly && errors.Is(err, errNotReceived) {
			if err = errUnchanged; verified.ByPolicy != "" {
				err = nil
			}
		}
		if !errors.Is(err, errNotReceived) && !errors.Is(err, errUnchanged) || time.Now().After(end) {
			return verified, err
		}
		select {
		case <-ctx.Done():
			return Verified{}, ctx.Err()
		case <-time.After(time.Second):
		}
	}
}

func verifyOnce(ctx context.Context, c client.Client, namespace string, warnings *warningRecorder) (Verified, error) {
	pod, err := createTestPod(ctx, c, namespace, warnings)
	if err != nil {
		if strings.Contains(err.Error(), NotReviewedPrefix) {
			return Verified{}, errNotReceived
		}
		if unreachable.MatchString(err.Error()) {
			return Verified{}, fmt.Errorf("%w: %w", errNotReceived, err)
		}
		if strings.Contains(err.Error(), "exceeded quota") {
			// Quotas are checked last, so the webhook has already responded.
			if said := warnings.take(); len(said) > 0 {
				return Verified{Warnings: said}, nil
			}
			err = fmt.Errorf("%w; a dry run needs room in the quota too, so raise it or choose another --namespace", err)
		}
		return Verified{}, fmt.Errorf("creating a pod in namespace %s (dry run): %w", namespace, err)
	}
	verified := Verified{Summary: pod.Annotations[mutators.SummaryAnnotation], Warnings: warnings.take()}
	if verified.Summary == "" && len(verified.Warnings) == 0 {
		return Verified{ByPolicy: pod.Annotations[mutators.PolicyAnnotation]}, errNotReceived
	}
	return verified, nil
}

// warningRecorder collects Sluice's admission warnings.
type warningRecorder struct {
	mutex sync.Mutex
	list  []string
}

// HandleWarningHeader implements rest.WarningHandler.
func (h *warningRecorder) HandleWarningHeader(_ int, _, text string) {
	if !strings.HasPrefix(text, "sluice ") {
		return
	}
	h.mutex.Lock()
	defer h.mutex.Unlock()
	h.list = append(h.list, text)
}

func (h *warningRecorder) take() []string {
	h.mutex.Lock()
	defer h.mutex.Unlock()
	list := h.list
	h.list = nil
	return list
}
