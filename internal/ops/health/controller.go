package health

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/duration"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/acl/rbacstatus"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/verdict"
)

const (
	// startTime is how long a new Deployment may have no ready pod, and new pods no leader.
	startTime = time.Minute
	// publishTime is how long a new leader may have published no status.
	publishTime = 15 * time.Second
	// leaderTime is the age at which the leader's Lease counts as abandoned. The Lease expires much
	// sooner; the rest allows for a difference between this machine's clock and the cluster's.
	leaderTime = 2 * time.Minute
)

// controller is the Roles controller as far as it could be read.
type controller struct {
	*running
	// config is nil if it cannot be read.
	config *rolesconfig.Config
}

func (c *checker) checkController(ctx context.Context, installation client.ObjectKey) {
	r := &controller{running: read(ctx, c.reader, controllerAt(installation))}
	if !c.expects(r) {
		return
	}
	var file corev1.ConfigMap
	if c.reader.Get(ctx, r.key, &file) == nil {
		r.config, _ = rolesconfig.Read(file.Data[clientconfig.ControllerConfigKey]) // the pods fail on an invalid one
	}
	c.addPodFailures(ControllerFails, r.running)
	var status *rbacstatus.Status
	switch why := r.unavailable(); {
	case why == "":
		status = c.leadersStatus(ctx, r)
	case c.within(r.deployment.CreationTimestamp.Time, startTime) && len(r.failures()) == 0:
		c.starting("Deployment %s is new, and has no ready pod yet", r.key)
	default:
		c.add(ControllerFails, verdict.Error, "%s", why)
	}
	if status != nil && status.Shadow || status == nil && r.config != nil && r.config.Shadow {
		c.add(ShadowMode, verdict.Info, "the Roles controller is in shadow mode: it neither grants nor revokes access")
	}
	if status != nil {
		c.checkClusters(ctx, r, status)
	}
}

// expects reports whether the controller is or should be installed. It adds a problem if that is unknown.
func (c *checker) expects(r *controller) bool {
	switch {
	case r.deploymentUnread == nil || len(r.pods) > 0:
		return true
	case c.settings != nil:
		return c.settings.Roles.Controller == r.key.String()
	case !apierrors.IsNotFound(r.deploymentUnread):
		c.unread(ControllerUnknown, "whether the Roles controller is installed and works", "get Deployments and Leases in namespace "+r.key.Namespace, r.deploymentUnread)
	}
	return false
}

// leadersStatus returns the status that the current leader has published. Otherwise it adds a
// problem and returns nil. A status outlives its writer, for example after a rollback.
func (c *checker) leadersStatus(ctx context.Context, r *controller) *rbacstatus.Status {
	var leader, published coordinationv1.Lease
	for name, lease := range map[string]*coordinationv1.Lease{r.key.Name: &leader, rbacstatus.LeaseName(r.key.Name): &published} {
		if err := client.IgnoreNotFound(c.reader.Get(ctx, client.ObjectKey{Namespace: r.key.Namespace, Name: name}, lease)); err != nil {
			c.unread(ControllerUnknown, "whether the Roles controller reaches Kafka", "get Leases in namespace "+r.key.Namespace, err)
			return nil
		}
	}
	status, err := rbacstatus.Of(&published)
	election := &leader.Spec
	renewed := election.RenewTime != nil && c.within(election.RenewTime.Time, leaderTime)
	switch {
	case !renewed && !c.within(r.lastStart(), startTime):
		c.add(ControllerFails, verdict.Error, "the Roles controller is stale: no pod renews its Lease %s; see %s", r.key, r.logs())
	case !renewed || election.HolderIdentity == nil || *election.HolderIdentity == "" || r.hasLost(*election.HolderIdentity):
		c.starting("it has no leader yet")
	case status != nil && strings.HasPrefix(*election.HolderIdentity, status.Host+"_"):
		return status
	case election.AcquireTime != nil && c.within(election.AcquireTime.Time, publishTime):
		c.starting("its leader has not published a status yet")
	case err != nil:
		c.add(ControllerUnknown, verdict.Info, "whether the Roles controller reaches Kafka is unknown: %v; see %s", err, r.logs())
	default:
		c.add(ControllerUnknown, verdict.Info, "whether the Roles controller reaches Kafka is unknown, because it publishes no status: it is of an earlier release, "+
			"or may not update Lease %s; upgrade its image and chart, or see %s", rbacstatus.LeaseName(r.key.Name), r.logs())
	}
	return nil
}

// hasLost reports whether the Lease's holder is a pod that a recent one has replaced.
func (r *controller) hasLost(holder string) bool {
	host, _, _ := strings.Cut(holder, "_")
	return len(r.pods) > 0 && strings.HasPrefix(host, r.key.Name+"-") && !slices.ContainsFunc(r.pods, func(pod corev1.Pod) bool { return pod.Name == host })
}

// lastStart returns when a pod last became ready, or else when the Deployment was created.
func (r *controller) lastStart() time.Time {
	last := r.deployment.CreationTimestamp.Time
	for i := range r.pods {
		for _, condition := range r.pods[i].Status.Conditions {
			if condition.Type == corev1.PodReady && condition.Status == corev1.ConditionTrue && condition.LastTransitionTime.After(last) {
				last = condition.LastTransitionTime.Time
			}
		}
	}
	return last
}

func (r *controller) logs() string {
	return fmt.Sprintf("kubectl logs -n %s deploy/%s", r.key.Namespace, r.key.Name)
}

func (c *checker) starting(format string, arguments ...any) {
	c.Starting = true
	c.add(ControllerUnknown, verdict.Info, "the Roles controller is starting: %s; wait with sluice verify --wait 2m", fmt.Sprintf(format, arguments...))
}

func (c *checker) within(since time.Time, limit time.Duration) bool { return c.now.Sub(since) < limit }

func (c *checker) age(since time.Time) string {
	return duration.HumanDuration(max(0, c.now.Sub(since)))
}
