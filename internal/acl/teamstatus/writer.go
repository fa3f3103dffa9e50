package teamstatus

import (
	"cmp"
	"context"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/internal/kube"
)

const (
	// repairInterval is how often the ConfigMaps are read back, and failed writes repeated.
	repairInterval = 30 * time.Second
	// minGap is the shortest time between two writes to a namespace.
	minGap = 500 * time.Millisecond
	// maxSize leaves room below the API server's limit of 1 MiB.
	maxSize  = 900 << 10
	pageSize = 50
	// expectTimeout is the longest that Expect delays a round.
	expectTimeout = 2 * time.Second
)

// Others is the key of the entry for all namespaces that have none of their own.
const Others = ""

// Writer keeps the ConfigMaps current. It is a manager.Runnable that only runs in the leader. Except
// for Expect, it runs apart from the rounds, so that it cannot delay a revocation.
type Writer struct {
	client client.Writer
	reader client.Reader
	log    *slog.Logger
	// name is that of the controller and of its ClusterRole.
	name     string
	clusters []Cluster
	changed  chan struct{}

	mutex sync.Mutex
	// results holds the entries by Kafka cluster and namespace.
	results map[string]map[string]*Cluster
	// existing holds the namespaces that have the ConfigMap.
	existing map[string]bool
	// expected holds the namespaces of Expect by Kafka cluster, until the next Record.
	expected map[string][]string

	// writing is held for each request, and guards the fields below.
	writing sync.Mutex
	// stored holds what each namespace has, or was last sent. It is nil until they are listed.
	stored map[string]*Status
	owners []metav1.OwnerReference
}

// NewWriter returns a Writer for the named controller. clusters has only names and namespaces, and
// reader must not be cached.
func NewWriter(c client.Writer, reader client.Reader, name string, clusters []Cluster, log *slog.Logger) *Writer {
	return &Writer{
		client: c, reader: reader, log: log, name: name, clusters: clusters, changed: make(chan struct{}, 1),
		results: map[string]map[string]*Cluster{}, expected: map[string][]string{},
	}
}

// Expect marks a namespace's status as unconfirmed if it lacks one of the bindings that are about to be
// applied. Otherwise a binding that is deleted before it is reported would leave no sign of its ACLs.
func (w *Writer) Expect(ctx context.Context, cluster string, bindings map[string][]string) {
	ctx, cancel := context.WithTimeout(ctx, expectTimeout)
	defer cancel()
	w.writing.Lock()
	defer w.writing.Unlock()
	if w.stored == nil && w.list(ctx) != nil {
		return // flush reports it
	}
	for namespace, names := range bindings {
		if last := w.stored[namespace].Cluster(cluster); last != nil && ctx.Err() == nil && !last.Truncated && !last.hasAll(names) {
			w.mutex.Lock()
			w.expected[cluster] = append(w.expected[cluster], namespace)
			w.mutex.Unlock()
			w.update(ctx, namespace)
		}
	}
}

func (c *Cluster) hasAll(bindings []string) bool {
	has := make(map[string]bool, len(c.Bindings))
	for i := range c.Bindings {
		has[c.Bindings[i].Name] = true
	}
	return !slices.ContainsFunc(bindings, func(name string) bool { return !has[name] })
}

// Record replaces the entries for a Kafka cluster, by namespace. It never blocks.
func (w *Writer) Record(cluster string, entries map[string]*Cluster) {
	w.mutex.Lock()
	w.results[cluster], w.expected[cluster] = entries, nil
	w.mutex.Unlock()
	select {
	case w.changed <- struct{}{}:
	default:
	}
}

// Namespaces returns those that have a status. They keep it when their last grant is revoked, because
// no status at all would mean that the result is unknown.
func (w *Writer) Namespaces() []string {
	w.mutex.Lock()
	defer w.mutex.Unlock()
	return slices.Collect(maps.Keys(w.existing))
}

// Start writes until the context is canceled.
func (w *Writer) Start(ctx context.Context) error {
	repair := time.Tick(repairInterval)
	for reread := false; ; {
		if err := w.flush(ctx, reread); err != nil && ctx.Err() == nil {
			w.log.Warn("cannot publish the status for sluice acl status", "error", err)
		}
		select {
		case <-ctx.Done():
		case <-time.After(minGap):
		}
		select {
		case <-ctx.Done():
			return nil
		case <-repair:
			reread = true
		case <-w.changed:
			reread = false
		}
	}
}

func (w *Writer) flush(ctx context.Context, reread bool) error {
	namespaces, err := w.namespaces(ctx, reread)
	for _, namespace := range namespaces {
		w.writing.Lock()
		w.update(ctx, namespace)
		w.writing.Unlock()
	}
	return err
}

// namespaces returns those that have a status, or should have one.
func (w *Writer) namespaces(ctx context.Context, reread bool) ([]string, error) {
	w.writing.Lock()
	defer w.writing.Unlock()
	if reread || w.stored == nil {
		if err := w.list(ctx); err != nil {
			return nil, err
		}
	}
	all := slices.Collect(maps.Keys(w.stored))
	w.mutex.Lock()
	defer w.mutex.Unlock()
	for _, entries := range w.results {
		all = slices.AppendSeq(all, maps.Keys(entries))
	}
	slices.Sort(all)
	return slices.DeleteFunc(slices.Compact(all), func(namespace string) bool { return namespace == Others }), nil
}

// update writes the status of a namespace if it has changed.
func (w *Writer) update(ctx context.Context, namespace string) {
	wanted := w.compose(namespace)
	if !differs(w.stored[namespace], wanted) {
		return
	}
	w.stored[namespace] = wanted
	switch err := w.write(ctx, namespace, wanted); {
	case err == nil:
		w.mutex.Lock()
		w.existing[namespace] = true
		w.mutex.Unlock()
	// A binding may name a namespace that does not exist, or is being deleted.
	case !apierrors.IsNotFound(err) && !apierrors.HasStatusCause(err, corev1.NamespaceTerminatingCause) && ctx.Err() == nil:
		w.log.Warn("cannot publish the status for sluice acl status", "namespace", namespace, "error", err)
	}
}

// list reads the ConfigMaps, and the ClusterRole that owns them, so that removing the controller leaves
// no outdated status behind.
func (w *Writer) list(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, repairInterval)
	defer cancel()
	var roles rbacv1.ClusterRoleList
	if err := w.reader.List(ctx, &roles, client.MatchingFields{metav1.ObjectNameField: w.name}); err != nil {
		return err
	}
	if w.owners = nil; len(roles.Items) > 0 {
		w.owners = []metav1.OwnerReference{{APIVersion: rbacv1.SchemeGroupVersion.String(), Kind: "ClusterRole", Name: w.name, UID: roles.Items[0].UID}}
	}
	stored, existing := map[string]*Status{}, map[string]bool{}
	err := kube.Each(ctx, w.reader, &corev1.ConfigMapList{}, pageSize, func(object *corev1.ConfigMap) error {
		existing[object.Namespace] = true
		if stored[object.Namespace], _ = Parse(object.Namespace, object.Data[Key]); stored[object.Namespace] == nil {
			stored[object.Namespace] = &Status{}
		}
		return nil
	}, client.MatchingFields{metav1.ObjectNameField: ConfigMap})
	if err == nil {
		w.mutex.Lock()
		w.stored, w.existing = stored, existing
		w.mutex.Unlock()
	}
	return err
}

// compose returns the status that a namespace should have. A Kafka cluster keeps its stored entry
// until this leader's first round.
func (w *Writer) compose(namespace string) *Status {
	status := &Status{Clusters: slices.Clone(w.clusters)}
	w.mutex.Lock()
	for i := range status.Clusters {
		c := &status.Clusters[i]
		entries := w.results[c.Name]
		if entry := cmp.Or(entries[namespace], entries[Others], w.stored[namespace].Cluster(c.Name)); entry != nil {
			*c = *entry
		}
	}
	expected := maps.Clone(w.expected)
	w.mutex.Unlock()
	anyRead := slices.ContainsFunc(status.Clusters, func(c Cluster) bool { return c.ACLs != nil })
	for i := range status.Clusters {
		c := &status.Clusters[i]
		switch last := w.stored[namespace].Cluster(c.Name); {
		case slices.Contains(expected[c.Name], namespace):
			c.Confirmed = new(false)
		// A Kafka cluster that is down does not hold up the namespaces that only use another.
		case anyRead && !c.isConfirmed() && !c.Checked.IsZero() && !c.mayGrant(namespace) && last.hasNothingOf(namespace):
			c.Confirmed = new(true)
		}
		c.shrink(maxSize / len(w.clusters))
	}
	return status
}

// hasNothingOf reports whether an earlier entry, which may be nil, leaves no ACL of a namespace to revoke.
func (c *Cluster) hasNothingOf(namespace string) bool {
	return c == nil || c.Checked.IsZero() || c.isConfirmed() && !c.mayGrant(namespace) && c.Revoking == 0
}

// differs ignores a time that is only a little later, so that an idle round writes nothing.
func differs(stored, wanted *Status) bool {
	return stored == nil || !slices.EqualFunc(stored.Clusters, wanted.Clusters, func(was, is Cluster) bool {
		age := is.Checked.Sub(was.Checked)
		was.Checked = is.Checked
		return age.Abs() < refresh && encode(was) == encode(is)
	})
}

// write stores a status. It uses server-side apply, because RBAC can
// limit that to one name, unlike a plain create. The object has no labels by which Argo CD, Flux or Helm
// would take it for their own.
func (w *Writer) write(ctx context.Context, namespace string, status *Status) error {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	object := &corev1.ConfigMap{
		TypeMeta:   metav1.TypeMeta{APIVersion: "v1", Kind: "ConfigMap"},
		ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: ConfigMap, OwnerReferences: w.owners},
		Data:       map[string]string{Key: encode(status)},
	}
	patch := client.RawPatch(types.ApplyPatchType, []byte(encode(object)))
	apply := func() error {
		return w.client.Patch(ctx, object, patch, client.FieldOwner("sluice-rbac-sync"), client.ForceOwnership)
	}
	err := apply()
	if apierrors.IsInvalid(err) && w.client.Delete(ctx, object) == nil { // it was made immutable
		return apply()
	}
	return err
}
