package audit

import (
	"context"
	"fmt"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
)

// OldServers says whether servers from before an upgrade still answer, behind a
// MutatingWebhookConfiguration: they go on with the settings that they have. It asks again for as
// long as the person waits, says whether it did, and is empty when all are new.
func OldServers(ctx context.Context, config *rest.Config, configuration string, wait time.Duration) (old string, waited bool, err error) {
	reader, err := kube.NewClient(config)
	if err != nil {
		return "", waited, err
	}
	var sends admissionregistrationv1.MutatingWebhookConfiguration
	if err := reader.Get(ctx, client.ObjectKey{Name: configuration}, &sends); err != nil {
		return "", waited, client.IgnoreNotFound(err)
	}
	key, ok := serversOf(&sends)
	if !ok {
		return "", false, nil
	}
	for end := time.Now().Add(wait); ; {
		var servers appsv1.Deployment
		if err := reader.Get(ctx, key, &servers); err != nil {
			return "", waited, client.IgnoreNotFound(err)
		}
		old = oldServers(&servers)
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

func oldServers(servers *appsv1.Deployment) string {
	now := &servers.Status
	if now.ObservedGeneration >= servers.Generation && now.UpdatedReplicas >= now.Replicas {
		return ""
	}
	return fmt.Sprintf("servers from before the last change still answer: kubectl -n %s rollout status deployment/%s says when they are replaced", servers.Namespace, servers.Name)
}
