package rbacsync

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/rbacstatus"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kafka"
)

// world stands in for the API server and for Kafka. test/e2e runs the controller against both.
type world struct {
	expireAt int // the list request that gets 410 Gone
	t        *testing.T
	r        *reconciler
	roles    []rbacv1.Role
	bindings []rbacv1.RoleBinding
	strimzi  map[string]string
	// policy is the only AuthorizationPolicy, or nil.
	policy *unstructured.Unstructured
	// failAt makes the list request with this number fail.
	failAt, lists int

	acls            map[access.Binding]bool
	writes          int
	down, open      bool
	ownClusterRight access.Operations
	// rejects is the name of the resource on which Kafka adds no ACL.
	rejects string
	// next, status and teams are the results of the last round.
	next   time.Time
	status rbacstatus.Cluster
	teams  map[string]*teamstatus.Cluster
}

var errDown = errors.New("connection refused")

func newWorld(t *testing.T, config string) *world {
	t.Helper()
	if !strings.Contains(config, "removalDelay") {
		config = "removalDelay: 0s, " + config
	}
	parsed, err := rolesconfig.Parse([]byte("{trustDomain: td, owner: o, identityPorts: [9092], clusters: [{namespace: bus, principalName: '{namespace}/{service-account}'}, {namespace: bus2}], " + config + "}"))
	if err != nil {
		t.Fatal(err)
	}
	options := &Options{Config: parsed, Logger: slog.New(slog.DiscardHandler)}
	version := schema.GroupVersion{Group: "kafka.strimzi.io", Version: "v1"}
	mapper := meta.NewDefaultRESTMapper([]schema.GroupVersion{version})
	mapper.Add(version.WithKind("Kafka"), meta.RESTScopeNamespace)
	mapper.Add(version.WithKind("KafkaUser"), meta.RESTScopeNamespace)
	w := &world{t: t, acls: map[access.Binding]bool{}}
	w.r = &reconciler{
		options: options, cluster: parsed.Clusters[0], reader: w, mapper: mapper, metrics: NewMetrics(), log: options.Logger,
		events: newEventWriter(nil, options), connections: newConnections(), bootstrap: []string{"main-kafka-bootstrap.bus:9092"},
		removals: removals{}, publish: func(status rbacstatus.Cluster) { w.status = status },
		teams: w,
	}
	t.Cleanup(w.r.events.queue.ShutDown)
	return w
}

func (w *world) Expect(context.Context, string, map[string][]string)     {}
func (w *world) Record(_ string, entries map[string]*teamstatus.Cluster) { w.teams = entries }
func (w *world) Namespaces() []string                                    { return slices.Collect(maps.Keys(w.teams)) }

func (w *world) Get(_ context.Context, key client.ObjectKey, into client.Object, _ ...client.GetOption) error {
	if object, ok := into.(*unstructured.Unstructured); ok && w.policy != nil {
		w.policy.DeepCopyInto(object)
		return nil
	}
	return apierrors.NewNotFound(schema.GroupResource{}, key.Name)
}

// List returns one object on each page.
func (w *world) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	if w.lists++; w.lists == w.failAt {
		return errDown
	}
	if w.lists == w.expireAt {
		return apierrors.NewResourceExpired("too old resource version")
	}
	asked := (&client.ListOptions{}).ApplyOptions(options)
	page := func(total int) (from, to int) {
		if from = len(asked.Continue); from+1 < total {
			list.SetContinue(asked.Continue + ".")
		}
		return from, min(from+1, total)
	}
	list.SetResourceVersion("7")
	switch typed := list.(type) {
	case *rbacv1.RoleList:
		from, to := page(len(w.roles))
		typed.Items = w.roles[from:to]
	case *rbacv1.RoleBindingList:
		if asked.Continue == "" && (asked.Raw == nil || asked.Raw.ResourceVersion != "7" || asked.Raw.ResourceVersionMatch != metav1.ResourceVersionMatchExact) {
			w.t.Error("the bindings are not listed at the version of the Roles")
		}
		from, to := page(len(w.bindings))
		typed.Items = w.bindings[from:to]
	case *unstructured.UnstructuredList:
		if text := w.strimzi[typed.GetKind()]; text != "" {
			typed.Items = make([]unstructured.Unstructured, 1)
			return yaml.Unmarshal([]byte(text), &typed.Items[0].Object)
		}
	}
	return nil
}

func (w *world) ACLs(context.Context) ([]access.Binding, error) {
	if w.down {
		return nil, errDown
	}
	return slices.Collect(maps.Keys(w.acls)), nil
}

func (w *world) CurrentACLs(ctx context.Context) ([]access.Binding, error) { return w.ACLs(ctx) }
func (w *world) UsesZooKeeper() bool                                       { return false }

func (w *world) CreateACLs(_ context.Context, acls []access.Binding) error {
	reasons := map[access.Binding]error{}
	for _, b := range acls {
		if w.writes++; b.Name == w.rejects {
			reasons[b] = errors.New("invalid name")
		} else {
			w.acls[b] = true
		}
	}
	if len(reasons) > 0 {
		return &kafka.RejectedError{Reasons: reasons}
	}
	return nil
}

func (w *world) DeleteACLs(_ context.Context, acls []access.Binding) error {
	for _, b := range acls {
		w.writes++
		delete(w.acls, b)
	}
	return nil
}

func (w *world) AllowIfNone(context.Context, []access.Binding) (value, known bool) {
	return false, !w.open
}
func (w *world) Own(context.Context, string) (access.Operations, error) {
	return w.ownClusterRight, nil
}
func (w *world) Close() {}

// grant adds a Role and a binding named after the topic.
func (w *world) grant(namespace, topic, verb string, subject rbacv1.Subject) {
	meta := metav1.ObjectMeta{Namespace: namespace, Name: topic, UID: types.UID(namespace + "/" + topic)}
	w.roles = append(w.roles, rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{access.RoleGroup}, Resources: []string{"topics"}, ResourceNames: []string{topic}, Verbs: []string{verb},
	}}})
	w.bindings = append(w.bindings, rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: topic}, Subjects: []rbacv1.Subject{subject}})
	w.r.unchanged.Store(false)
}

// deny adds a Role that denies everyone Read on a topic.
func (w *world) deny(topic string) {
	b := readACL(access.Everybody, topic)
	b.Deny = true
	w.roles = append(w.roles, rbacv1.Role{ObjectMeta: metav1.ObjectMeta{
		Namespace: "bus", Name: "denies", UID: "denies", Annotations: map[string]string{access.RoleAnnotation: access.WriteList([]access.Binding{b})},
	}})
}

var app = rbacv1.Subject{Kind: "ServiceAccount", Name: "app"}

// round runs one round, and compares whether it fails, the ACLs without receipts, and the new Events.
func (w *world) round(fails bool, acls, events string) {
	w.t.Helper()
	w.r.kafka, w.lists, w.writes = w, 0, 0
	if w.next, _ = w.r.round(w.t.Context()); (w.status.Error != "") != fails || w.status.LastSuccess.IsZero() != fails {
		w.t.Fatalf("the round ended with %+v", w.status)
	}
	var gotACLs, gotEvents []string
	for b := range w.acls {
		if !b.IsReceipt() {
			gotACLs = append(gotACLs, strings.TrimPrefix(b.String(), "User:"))
		}
	}
	for key, notices := range w.r.events.pending {
		for _, n := range notices {
			gotEvents = append(gotEvents, key.regarding.Name+" "+n.reason)
		}
	}
	clear(w.r.events.pending)
	slices.Sort(gotACLs)
	slices.Sort(gotEvents)
	if strings.Join(gotACLs, ", ") != acls || strings.Join(gotEvents, ", ") != events {
		w.t.Fatalf("got %q with Events %q, want %q with %q", gotACLs, gotEvents, acls, events)
	}
}
