package teamstatus

import (
	"context"
	"encoding/json"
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
)

// Writer keeps the ConfigMaps current. It is a manager.Runnable that only runs in the leader, and apart
// from the rounds, so that it cannot delay a revocation.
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

	// stored holds what each namespace has, or was last sent. It is nil until they are listed.
	stored map[string]*Status
	owners []metav1.OwnerReference
}

// NewWriter returns a Writer for the named controller. clusters has only names and namespaces, and
// reader must not be cached.
func NewWriter(c client.Writer, reader client.Reader, name string, clusters []Cluster, log *slog.Logger) *Writer {
	return &Writer{client: c, reader: reader, log: log, name: name, clusters: clusters, changed: make(chan struct{}, 1), results: map[string]map[string]*Cluster{}}
}

// Record replaces the entries for a Kafka cluster, by namespace. It never blocks.
func (w *Writer) Record(cluster string, entries map[string]*Cluster) {
	w.mutex.Lock()
	w.results[cluster] = entries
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
	for {
		if err := w.flush(ctx); err != nil && ctx.Err() == nil {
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
			w.stored = nil
		case <-w.changed:
		}
	}
}

func (w *Writer) flush(ctx context.Context) error {
	if w.stored == nil {
		if err := w.list(ctx); err != nil {
			return err
		}
	}
	w.mutex.Lock()
	results := maps.Clone(w.results)
	w.mutex.Unlock()
	namespaces := slices.Collect(maps.Keys(w.stored))
	for _, entries := range results {
		namespaces = slices.AppendSeq(namespaces, maps.Keys(entries))
	}
	slices.Sort(namespaces)
	for _, namespace := range slices.Compact(namespaces) {
		wanted := w.compose(namespace, results)
		if !differs(w.stored[namespace], wanted) {
			continue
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
	return nil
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
func (w *Writer) compose(namespace string, results map[string]map[string]*Cluster) *Status {
	status := &Status{Clusters: slices.Clone(w.clusters)}
	for i := range status.Clusters {
		c := &status.Clusters[i]
		if entries, ran := results[c.Name]; entries[namespace] != nil {
			*c = *entries[namespace]
		} else if last := w.stored[namespace].Cluster(c.Name); !ran && last != nil {
			*c = *last
		}
		c.shrink(maxSize / len(w.clusters))
	}
	return status
}

// shrink drops the ACLs, and then requests or bindings, until the entry fits in size bytes.
func (c *Cluster) shrink(size int) {
	for len(encode(c)) > size {
		switch {
		case c.ACLs != nil:
			c.ACLs = nil
		case len(encode(c.Requests)) > size/4:
			c.Requests, c.Truncated = c.Requests[:len(c.Requests)/2], true
		case len(encode(c.Delegated)) > size/4:
			c.Delegated, c.Truncated = c.Delegated[:len(c.Delegated)/2], true
		case len(c.Bindings) > 0:
			c.Bindings, c.Truncated = c.Bindings[:len(c.Bindings)*3/4], true
		default:
			return
		}
	}
}

func encode(value any) string {
	text, _ := json.Marshal(value) // all of its types have a JSON form
	return string(text)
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
