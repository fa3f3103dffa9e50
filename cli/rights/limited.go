package rights

import (
	"cmp"
	"context"
	"slices"
	"strings"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/surroundings"
)

// withFallback lets a command work for a user who may read only one namespace: the first one named, or
// else that of the kubeconfig.
func withFallback(ctx context.Context, connection *cluster.ConnectionFlags, namespaces ...string) context.Context {
	return fallback.With(ctx, cmp.Or(cmp.Or(namespaces...), connection.Cluster.Namespace()))
}

// noteLimits adds the status of the user's namespace if a list was forbidden in the others.
func noteLimits(ctx context.Context, inv *inventory.Inventory, connection *cluster.ConnectionFlags) error {
	limits := fallback.Of(ctx)
	var missing []string
	partial := false
	for _, kind := range slices.Concat([]surroundings.Kind{{Name: "Pod"}, kafkaroles.RoleKind, kafkaroles.BindingKind}, objects.Granters) {
		name, _, _ := strings.Cut(kind.Resource(), ".")
		if !slices.Contains(limits.Forbidden(), kind.Resource()) {
			continue
		}
		missing = append(missing, name)
		if err := limits.Missed(kind.Resource(), ""); err != nil && kind.Group == kafkaroles.RoleKind.Group && !partial {
			inv.Roles.Unread = rolesUnread(err)
		} else if err != nil {
			partial = true
		}
	}
	if len(missing) == 0 {
		return nil
	}
	// These are only read once the others are found.
	for first, next := range map[string]string{"roles": "rolebindings", "pods": "services"} {
		if slices.Contains(missing, first) {
			missing = append(missing, next)
		}
	}
	reader, err := connect(ctx, connection.Cluster)
	if err != nil {
		return err
	}
	namespace := limits.Namespaces()[0]
	status, err := teamstatus.Read(ctx, reader, namespace)
	if apierrors.IsForbidden(err) {
		status = &teamstatus.Status{}
	} else if err != nil {
		return err
	}
	if partial || len(status.Clusters) > 0 {
		inv.Limit(&inventory.Limits{Namespace: namespace, Status: status, Missing: "ask for permission to list " + strings.Join(sortedSet(missing), ", ") + " in all namespaces"})
	}
	return nil
}
