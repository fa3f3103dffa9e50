package audit

import (
	"context"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/ops/health"
)

// OldServers returns a message if webhook pods from before an upgrade are still serving, with
// their old settings, behind the named MutatingWebhookConfiguration. It polls for up to wait, and
// waited reports whether it had to. The message is empty once all pods are replaced.
func OldServers(ctx context.Context, config *rest.Config, configuration string, wait time.Duration) (old string, waited bool, err error) {
	reader, key, ok, err := connectToWebhook(ctx, config, configuration)
	if !ok {
		return "", false, err
	}
	for end := time.Now().Add(wait); ; {
		var deployment appsv1.Deployment
		if err := reader.Get(ctx, key, &deployment); err != nil {
			return "", waited, client.IgnoreNotFound(err)
		}
		old = rolloutMessage(&deployment)
		if old == "" || time.Now().After(end) {
			return old, waited, nil
		}
		select {
		case <-ctx.Done():
			return "", waited, ctx.Err()
		case <-time.After(time.Second):
			waited = true
		}
	}
}

func rolloutMessage(deployment *appsv1.Deployment) string {
	if !health.RollingOut(deployment) {
		return ""
	}
	return fmt.Sprintf("old webhook pods are still serving; wait for the rollout with: kubectl -n %s rollout status deployment/%s", deployment.Namespace, deployment.Name)
}
