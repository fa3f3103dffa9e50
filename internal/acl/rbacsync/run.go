package rbacsync

import (
	"context"
	"fmt"
	"time"

	"github.com/go-logr/logr"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/util/workqueue"
	"k8s.io/klog/v2"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/healthz"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	ctrlmetrics "sigs.k8s.io/controller-runtime/pkg/metrics"
	metricsserver "sigs.k8s.io/controller-runtime/pkg/metrics/server"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
	"sigs.k8s.io/controller-runtime/pkg/source"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/rbacstatus"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kube"
)

// A failed round is retried quickly, because a revocation may be waiting.
const (
	firstRetry   = 250 * time.Millisecond
	slowestRetry = 5 * time.Second
	roundTimeout = 2 * time.Minute
)

// Run reconciles until the context is canceled. It returns an error if it cannot start, or loses
// the leader election.
func Run(ctx context.Context, options *Options) error {
	config, err := options.Kubernetes.Config()
	if err != nil {
		return err
	}
	config.QPS = -1 // one round runs at a time for each cluster, and Events have their own limit
	logger := logr.FromSlogHandler(options.Logger.Handler())
	ctrllog.SetLogger(logger)
	klog.SetSlogLogger(options.Logger)
	if err := kube.Ping(ctx, config); err != nil {
		return err
	}
	scheme := runtime.NewScheme()
	groups := runtime.NewSchemeBuilder(corev1.AddToScheme, rbacv1.AddToScheme, eventsv1.AddToScheme, coordinationv1.AddToScheme)
	if err := groups.AddToScheme(scheme); err != nil {
		return err
	}
	metricsListen := options.MetricsListen
	if metricsListen == "" {
		metricsListen = "0" // an empty address means port 8080
	}
	m, err := manager.New(config, manager.Options{
		Scheme: scheme, Logger: logger, Metrics: metricsserver.Options{BindAddress: metricsListen}, HealthProbeBindAddress: options.HealthListen,
		LeaderElection: true, LeaderElectionNamespace: options.Namespace, LeaderElectionID: options.Name, LeaderElectionReleaseOnCancel: true,
		Cache: cache.Options{DefaultTransform: forTriggers},
	})
	if err != nil {
		return fmt.Errorf("creating the manager: %w", err)
	}
	metrics := NewMetrics(options.Clusters...)
	if err := ctrlmetrics.Registry.Register(metrics); err != nil {
		return err
	}
	defer ctrlmetrics.Registry.Unregister(metrics)
	if err := setUp(m, options, metrics); err != nil {
		return err
	}
	options.Logger.Info("starting", "clusters", len(options.Clusters), "shadow", options.Shadow)
	return m.Start(ctx)
}

func setUp(m manager.Manager, options *Options, metrics *Metrics) error {
	events := newEventWriter(m.GetClient(), options)
	status := rbacstatus.NewWriter(m.GetClient(), m.GetAPIReader(), options.Namespace, options.Name, options.Shadow, options.Period, options.Logger)
	var named []teamstatus.Cluster
	for _, cluster := range options.Clusters {
		named = append(named, teamstatus.Cluster{Name: cluster.Name, Namespace: cluster.Namespace})
	}
	teams := teamstatus.NewWriter(m.GetClient(), m.GetAPIReader(), options.Name, named, options.Logger)
	var audit *auditLog
	if options.AuditLog {
		audit = &auditLog{to: options.Output, queue: make(chan *auditEvent, auditQueue)}
		if err := m.Add(audit); err != nil {
			return err
		}
	}
	clusters, connected := reconcilers{}, newConnections()
	var all []reconcile.Request
	for _, cluster := range options.Clusters {
		clusters[cluster.Name] = &reconciler{
			options: options, cluster: cluster, reader: m.GetAPIReader(), mapper: m.GetRESTMapper(), metrics: metrics,
			log: options.Logger.With("kafka", cluster.Name), events: events, publish: status.Record, connections: connected, removals: removals{},
			teams: teams, audit: audit, writer: m.GetClient(), policies: newRESTPolicies(&options.Config, cluster.Name),
		}
		all = append(all, reconcile.Request{NamespacedName: client.ObjectKey{Name: cluster.Name}})
	}
	// Each Kafka cluster has a worker, so that one that is down does not delay the others.
	c, err := controller.New("rbac-sync", m, controller.Options{
		Reconciler: clusters, MaxConcurrentReconciles: len(all), ReconciliationTimeout: roundTimeout, SkipNameValidation: new(true),
		RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](firstRetry, slowestRetry),
	})
	if err != nil {
		return err
	}
	onChange := handler.EnqueueRequestsFromMapFunc(func(ctx context.Context, object client.Object) []reconcile.Request {
		if !concernsKafka(ctx, m.GetCache(), object) {
			return nil
		}
		for _, r := range clusters {
			r.unchanged.Store(false)
		}
		return all
	})
	for _, err := range []error{
		c.Watch(source.Kind[client.Object](m.GetCache(), &rbacv1.Role{}, onChange)),
		c.Watch(source.Kind[client.Object](m.GetCache(), &rbacv1.RoleBinding{}, onChange)),
		// The last Role may have been deleted while the controller was down.
		c.Watch(source.Func(func(_ context.Context, queue workqueue.TypedRateLimitingInterface[reconcile.Request]) error {
			for _, request := range all {
				queue.Add(request)
			}
			return nil
		})),
		m.Add(events), m.Add(status), m.Add(teams),
		// A restart cannot fix an unavailable Kafka cluster or API server.
		m.AddHealthzCheck("process", healthz.Ping), m.AddReadyzCheck("process", healthz.Ping),
	} {
		if err != nil {
			return err
		}
	}
	return nil
}

// reconcilers maps the name of each Kafka cluster to its reconciler.
type reconcilers map[string]*reconciler

// Reconcile runs one round for the Kafka cluster in the request.
func (all reconcilers) Reconcile(ctx context.Context, request reconcile.Request) (reconcile.Result, error) {
	next, err := all[request.Name].round(ctx)
	if err != nil {
		return reconcile.Result{}, err
	}
	return reconcile.Result{RequeueAfter: max(time.Until(next), time.Millisecond)}, nil // 0 would mean never
}

// concernsKafka reports whether a change to a Role or RoleBinding needs a round. If a binding
// arrives before its Role, the Role starts one.
func concernsKafka(ctx context.Context, roles client.Reader, object client.Object) bool {
	role, isRole := object.(*rbacv1.Role)
	if binding, ok := object.(*rbacv1.RoleBinding); ok && binding.RoleRef.Kind == kafkaroles.RoleKind.Name {
		role = &rbacv1.Role{}
		isRole = roles.Get(ctx, client.ObjectKey{Namespace: binding.Namespace, Name: binding.RoleRef.Name}, role) == nil
	}
	return isRole && len(role.Rules) > 0
}

// forTriggers reduces a cached object to what concernsKafka reads. Rounds do not use the cache.
func forTriggers(object any) (any, error) {
	name := func(meta *metav1.ObjectMeta) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: meta.Namespace, Name: meta.Name, ResourceVersion: meta.ResourceVersion}
	}
	switch typed := object.(type) {
	case *rbacv1.Role:
		reduced := &rbacv1.Role{ObjectMeta: name(&typed.ObjectMeta)}
		if roleOf(kafkaroles.RoleKind.Name, &typed.ObjectMeta, typed.Rules).Relevant() || typed.Annotations[kafkaroles.DeclineAnnotation] != "" {
			reduced.Rules = []rbacv1.PolicyRule{{APIGroups: []string{access.RoleGroup}}}
		}
		return reduced, nil
	case *rbacv1.RoleBinding:
		return &rbacv1.RoleBinding{ObjectMeta: name(&typed.ObjectMeta), RoleRef: typed.RoleRef}, nil
	default:
		return object, nil
	}
}
