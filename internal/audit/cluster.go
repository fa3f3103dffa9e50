package audit

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"time"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/kube/fallback"
	"github.com/sluice-dev/sluice/internal/network/migration"
	"github.com/sluice-dev/sluice/internal/ops/health"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/internal/system/watched"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// pageSize is the number of objects per list request. A cluster has many pods, and few of them are
// relevant.
const pageSize = 500

// lookupTimeout is the timeout for one lookup. It is longer than the webhook's, because an audit
// does not block admission and may run far from the cluster.
const lookupTimeout = 10 * time.Second

// Cluster holds the state that an audit reads before it lists pods. It provides cluster state to
// the pipeline in the same way as in the webhook.
type Cluster struct {
	*surroundings.Cluster
	// Address is the URL of the API server.
	Address string

	reader        client.Client
	names         Names
	namespaces    map[string]namespaceMetadata
	controlPlanes []appsv1.Deployment
	mutating      []admissionregistrationv1.MutatingWebhookConfiguration
	validating    []admissionregistrationv1.ValidatingWebhookConfiguration
	// policy is Sluice's MutatingAdmissionPolicy, or nil.
	policy  *admissionregistrationv1.MutatingAdmissionPolicy
	webhook deployedWebhook
	// forbidden is the error for the control planes or webhook configurations that ReadState left out.
	forbidden error
	// secrets and podLists cache the results of identitySecret and PodsWith.
	secrets, podLists sync.Map
	// moved and before are set by AssumeAmbient: the namespaces, and the cluster as it is.
	moved  migration.Ambient
	before *Cluster

	// rules has the custom rules, and may be nil.
	rules *pipeline.Pipeline
	// watched is set in the reviewer, where it takes the place of the embedded Cluster.
	watched *watched.Snapshot
}

// UseRules makes the audits of a cluster run the rules of a pipeline, which may have custom ones.
func UseRules(c *Cluster, rules *pipeline.Pipeline) { c.rules = rules.WithMutators(true) }

func (c *Cluster) pipeline(s settings.Settings, state surroundings.Surroundings) *pipeline.Pipeline {
	if c.rules == nil {
		return pipeline.New(s, state)
	}
	return c.rules.With(s, state)
}

// current returns the state of the cluster as the pod webhook has it.
func (c *Cluster) current() surroundings.Surroundings {
	if c.watched != nil {
		return c.watched.PodWebhookState()
	}
	return c
}

// FromSnapshot is like Read for a cluster that is already watched. It only sends requests about istiod and Sluice.
func FromSnapshot(ctx context.Context, reader client.Client, snapshot *watched.Snapshot, names Names) (*Cluster, error) {
	c := &Cluster{reader: reader, names: names, namespaces: map[string]namespaceMetadata{}, watched: snapshot}
	for _, name := range snapshot.NamespacesWith(surroundings.NamespaceKind, "") {
		namespace, _ := snapshot.Namespace(ctx, name)
		c.namespaces[name] = namespaceMetadata{namespace.Labels, namespace.Annotations}
	}
	if err := errors.Join(c.readControlPlanes(ctx), c.readWebhooks(ctx)); err != nil {
		return nil, err
	}
	c.webhook = c.readDeployedWebhook(ctx)
	return c, nil
}

// PodsWith caches the pod lists of surroundings.Cluster, because every broker in a namespace
// requests the same list.
func (c *Cluster) PodsWith(ctx context.Context, namespace string, labels []string) (pods []surroundings.Object, complete bool) {
	key := namespace + " " + strings.Join(labels, " ")
	if known, ok := c.podLists.Load(key); ok {
		return known.([]surroundings.Object), true
	}
	if pods, complete = c.Cluster.PodsWith(ctx, namespace, labels); complete {
		c.podLists.Store(key, pods)
	}
	return pods, complete
}

// namespaceMetadata holds a namespace's labels and annotations.
type namespaceMetadata struct{ labels, annotations map[string]string }

// Names identifies the Sluice installation and the scope of an audit.
type Names struct {
	MutatingConfiguration, ValidatingConfiguration, RootNamespace string
	// Namespaces limits the audited pods. Empty means all namespaces.
	Namespaces []string
}

// Read loads the state of a cluster and keeps watching it until ctx is done.
func Read(ctx context.Context, config *rest.Config, names Names) (*Cluster, error) {
	c, err := ReadState(ctx, config, names)
	if err == nil {
		err = c.forbidden
	}
	if err != nil {
		return nil, err
	}
	return c, nil
}

// ReadState is like Read, but works without permission to read istiod's Deployment and the webhook
// configurations. Only audits and restart plans need those, and they then fail.
func ReadState(ctx context.Context, config *rest.Config, names Names) (*Cluster, error) {
	reader, err := kube.NewClient(config)
	if err != nil {
		return nil, err
	}
	state, err := surroundings.NewCluster(config, names.RootNamespace, lookupTimeout, slog.New(slog.DiscardHandler))
	if err != nil {
		return nil, err
	}
	c := &Cluster{Cluster: state, Address: config.Host, reader: reader, names: names, namespaces: map[string]namespaceMetadata{}}
	if err := c.readNamespaces(ctx); apierrors.IsForbidden(err) && fallback.Of(ctx) != nil {
		return nil, fmt.Errorf("reading namespaces: %w; you may not read namespace %s either, so name your own with -n", err, strings.Join(fallback.Of(ctx).Namespaces(), " or "))
	} else if err != nil {
		return nil, fmt.Errorf("reading namespaces: %w", err)
	}
	for _, step := range []struct {
		what string
		read func(context.Context) error
	}{
		{"istiod", c.readControlPlanes},
		{"webhook configurations", c.readWebhooks},
	} {
		if err := step.read(ctx); err != nil {
			if err = fmt.Errorf("reading %s: %w", step.what, err); !apierrors.IsForbidden(err) {
				return nil, err
			}
			c.forbidden = errors.Join(c.forbidden, err)
		}
	}
	for _, name := range names.Namespaces {
		if err := fallback.Of(ctx).Missed(surroundings.NamespaceKind.Resource(), name); err != nil {
			return nil, fmt.Errorf("reading namespace %s is forbidden; ask for its view role", name)
		} else if _, ok := c.namespaces[name]; !ok {
			return nil, fmt.Errorf("namespace %[2]s not found in the cluster at %[1]s", config.Host, name)
		}
	}
	c.webhook = c.readDeployedWebhook(ctx)
	if err := c.watch(ctx); err != nil {
		return nil, err
	}
	return c, nil
}

// readTimeout limits the wait for the initial sync. Kinds that have failed or not synced by then
// are gaps, and the audit continues without them.
const readTimeout = 20 * time.Second

// watch starts the informers, which run until ctx is done, and waits for them to sync.
func (c *Cluster) watch(ctx context.Context) error {
	go func() { _ = c.Start(ctx) }() // a failure shows up as unknown lookups
	ticker := time.NewTicker(50 * time.Millisecond)
	defer ticker.Stop()
	for end := time.Now().Add(readTimeout); !c.Settled() && time.Now().Before(end); {
		select {
		case <-ctx.Done():
			return ctx.Err()
		case <-ticker.C:
		}
	}
	if !c.Synced() && fallback.Of(ctx).Missed(surroundings.NamespaceKind.Resource(), "") == nil {
		return errors.New("cannot watch namespaces; check the permission to list and watch them, and try again")
	}
	return nil
}

func (c *Cluster) readNamespaces(ctx context.Context) error {
	return fallback.Of(ctx).List(surroundings.NamespaceKind.Resource(), func(name string) error {
		if name == metav1.NamespaceAll {
			return kube.Each(ctx, c.reader, &corev1.NamespaceList{}, pageSize, func(object *corev1.Namespace) error {
				c.namespaces[object.Name] = namespaceMetadata{object.Labels, object.Annotations}
				return nil
			})
		}
		var object corev1.Namespace
		err := c.reader.Get(ctx, client.ObjectKey{Name: name}, &object)
		if err == nil {
			c.namespaces[name] = namespaceMetadata{object.Labels, object.Annotations}
		}
		return err
	})
}

func (c *Cluster) readControlPlanes(ctx context.Context) error {
	var list appsv1.DeploymentList
	if err := c.reader.List(ctx, &list, client.InNamespace(c.names.RootNamespace), client.MatchingLabels{"app": "istiod"}); err != nil {
		return err
	}
	c.controlPlanes = list.Items
	return nil
}

func (c *Cluster) readWebhooks(ctx context.Context) error {
	var mutating admissionregistrationv1.MutatingWebhookConfigurationList
	if err := c.reader.List(ctx, &mutating); err != nil {
		return err
	}
	var validating admissionregistrationv1.ValidatingWebhookConfigurationList
	if err := c.reader.List(ctx, &validating); err != nil {
		return err
	}
	policy, err := health.Policy(ctx, c.reader, c.names.MutatingConfiguration)
	if err != nil {
		return err
	}
	c.mutating, c.validating, c.policy = mutating.Items, validating.Items, policy
	// The API server calls webhooks in order of their configuration's name.
	slices.SortFunc(c.mutating, func(a, b admissionregistrationv1.MutatingWebhookConfiguration) int {
		return strings.Compare(a.Name, b.Name)
	})
	slices.SortFunc(c.validating, func(a, b admissionregistrationv1.ValidatingWebhookConfiguration) int {
		return strings.Compare(a.Name, b.Name)
	})
	return nil
}

// each calls do for every object of a kind, with pagination. An empty namespace means all
// namespaces.
func (c *Cluster) each(ctx context.Context, kind schema.GroupVersionKind, namespace string, do func(*unstructured.Unstructured) error, options ...client.ListOption) error {
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
	return kube.Each(ctx, c.reader, list, pageSize, do, append(slices.Clip(options), client.InNamespace(namespace))...)
}

// eachPod calls do with the JSON of every audited pod.
func (c *Cluster) eachPod(ctx context.Context, do func(raw []byte) error) error {
	return c.eachPodIn(ctx, c.names.Namespaces, do)
}

// eachPodIn is like eachPod, for the given namespaces or, without any, for all.
func (c *Cluster) eachPodIn(ctx context.Context, namespaces []string, do func(raw []byte) error) error {
	return c.eachObjectIn(ctx, corev1.SchemeGroupVersion.WithKind("Pod"), namespaces, c.restarted(ctx, do))
}

// eachObject calls do with the JSON of every object of a kind in the audited namespaces.
func (c *Cluster) eachObject(ctx context.Context, kind schema.GroupVersionKind, do func(raw []byte) error) error {
	return c.eachObjectIn(ctx, kind, c.names.Namespaces, do)
}

func (c *Cluster) eachObjectIn(ctx context.Context, kind schema.GroupVersionKind, namespaces []string, do func(raw []byte) error) error {
	if c.watched != nil {
		return c.watched.Each(surroundings.Kind{Group: kind.Group, Name: kind.Kind}, do)
	}
	list := func(namespace string) error {
		if err := c.each(ctx, kind, namespace, withJSON(do)); err != nil {
			return fmt.Errorf("reading objects of kind %s: %w", kind.Kind, err)
		}
		return nil
	}
	if len(namespaces) == 0 {
		return fallback.Of(ctx).List(surroundings.Kind{Group: kind.Group, Name: kind.Kind}.Resource(), list)
	}
	for _, namespace := range namespaces {
		if err := list(namespace); err != nil {
			return err
		}
	}
	return nil
}

// withJSON adapts a callback that takes JSON to one that takes an object. Managed fields are
// dropped.
func withJSON(do func(raw []byte) error) func(*unstructured.Unstructured) error {
	return func(object *unstructured.Unstructured) error {
		object.SetManagedFields(nil)
		raw, err := object.MarshalJSON()
		if err == nil {
			err = do(raw)
		}
		if err != nil {
			return fmt.Errorf("%s %s/%s: %w", object.GetKind(), object.GetNamespace(), object.GetName(), err)
		}
		return nil
	}
}
