package rbacsync

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
)

// world stands in for the API server and for Kafka. test/e2e runs the controller against both.
type world struct {
	expireAt int // the list request that gets 410 Gone
	t        *testing.T
	r        *reconciler
	roles    []rbacv1.Role
	bindings []rbacv1.RoleBinding
	strimzi  map[string]string
	// failAt makes the list request with this number fail.
	failAt, lists int

	acls            map[access.Binding]bool
	writes          int
	down, open      bool
	ownClusterRight access.Operations
}

var errDown = errors.New("connection refused")

func newWorld(t *testing.T, config string) *world {
	t.Helper()
	parsed, err := ParseConfig([]byte("{trustDomain: td, owner: o, identityPorts: [9092], clusters: [{namespace: bus, principalName: '{namespace}/{service-account}'}, {namespace: bus2}], " + config + "}"))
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
		events: newEventWriter(nil, options), clusterIDs: &sync.Map{}, bootstrap: []string{"main-kafka-bootstrap.bus:9092"},
	}
	t.Cleanup(w.r.events.queue.ShutDown)
	return w
}

func (w *world) Get(_ context.Context, key client.ObjectKey, _ client.Object, _ ...client.GetOption) error {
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

func (w *world) CreateACLs(_ context.Context, acls []access.Binding) error {
	for _, b := range acls {
		w.acls[b], w.writes = true, w.writes+1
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
}

var app = rbacv1.Subject{Kind: "ServiceAccount", Name: "app"}

// round runs one round, and compares whether it fails, the ACLs without receipts, and the new Events.
func (w *world) round(fails bool, acls, events string) {
	w.t.Helper()
	w.r.kafka, w.lists, w.writes = w, 0, 0
	if err := w.r.round(w.t.Context()); (err != nil) != fails {
		w.t.Fatalf("the round returned %v", err)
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

func readACL(principal, topic string) access.Binding {
	return access.Binding{Pattern: access.Pattern{Resource: access.Topic, Name: topic}, Principal: principal, Host: access.Anywhere, Operation: access.Read}
}

const both = "bus/app may Read topic a, bus/app may Read topic b"

func TestGrantRepairAndRevoke(t *testing.T) {
	w := newWorld(t, "")
	w.grant("bus", "a", "read", app)
	w.grant("bus", "b", "read", app)
	w.round(false, both, "a Applied, b Applied")
	if w.round(false, both, ""); w.writes != 0 {
		t.Errorf("an idle round wrote %d ACLs", w.writes)
	}
	delete(w.acls, readACL("User:bus/app", "a"))
	w.round(false, both, "")
	w.bindings = w.bindings[:1]
	w.round(false, "bus/app may Read topic a", "")
	w.roles = nil
	w.round(false, "", "a Revoked")
	w.round(false, "", "")
}

func TestPartitionGrants(t *testing.T) {
	const granted = "bus/app may Read partition a#3"
	w := newWorld(t, "")
	w.open = true
	w.grant("bus", "a#3", "read", app)
	w.round(false, granted, "a#3 Applied")
	whole := readACL("User:bus/app", "a")
	w.acls[whole] = true
	w.round(false, granted+", bus/app may Read topic a", "a#3 AlsoAllowed, a#3 Applied")
	delete(w.acls, whole)
	whole.Deny, whole.Host = true, "10.0.0.1"
	w.acls[whole] = true
	w.round(false, granted+", bus/app may not Read topic a from 10.0.0.1", "a#3 Applied, a#3 Denied")
	delete(w.acls, whole)
	w.roles = nil
	if w.round(false, "", "a#3 Revoked"); len(w.acls) > 0 {
		t.Errorf("left %v", w.acls)
	}
}

func TestASmallRevocationDoesNotWaitForALargeOne(t *testing.T) {
	w := newWorld(t, "")
	w.grant("bus", "z", "read", app)
	w.round(false, "bus/app may Read topic z", "z Applied")
	for i := range 3 * maxRemovals {
		b := readACL("User:old", fmt.Sprint("a", i))
		w.acls[b], w.acls[b.Receipt("o")] = true, true
	}
	for round, left := range []int{2*maxRemovals + 1, maxRemovals + 1, 1, 0} {
		if err := w.r.round(t.Context()); err != nil || len(w.acls) != 2*left || w.acls[readACL("User:bus/app", "z")] != (round == 0) {
			t.Fatalf("round %d leaves %d ACLs and receipts: %v", round, len(w.acls), err)
		}
		w.bindings = nil
	}
}

func TestTheControllerDoesNotAdoptItsOwnAccess(t *testing.T) {
	w := newWorld(t, "adopt: true")
	w.r.options.Namespace, w.r.options.Account = "bus", "app"
	w.acls[access.Binding{Pattern: access.Pattern{Resource: access.Cluster, Name: access.ClusterName}, Principal: "User:bus/app", Host: "*", Operation: access.Alter}] = true
	w.grant("bus", access.ClusterName, "alter", app)
	w.roles[0].Rules[0].Resources = []string{"clusters"}
	w.round(false, "bus/app may Alter the cluster", "kafka-cluster AlsoAllowed, kafka-cluster Applied")
	w.bindings = nil
	w.round(false, "bus/app may Alter the cluster", "")
}

func TestAGuessedTrustDomainIsNotUsed(t *testing.T) {
	w := newWorld(t, "")
	w.r.options.TrustDomain = ""
	w.grant("bus", "a", "read", app)
	w.round(true, "", "a NotApplied")
}

func TestAFailedListChangesNothing(t *testing.T) {
	w := newWorld(t, "")
	w.grant("bus", "a", "read", app)
	w.grant("bus", "b", "read", app)
	w.round(false, both, "a Applied, b Applied")
	for request := range w.lists {
		w.failAt = request + 1
		w.round(true, both, "")
	}
}

func TestAnExpiredListStartsTheSnapshotAgain(t *testing.T) {
	for request := 1; request <= 5; request++ { // two pages of Roles, the ClusterRoles, two pages of bindings
		w := newWorld(t, "")
		w.grant("bus", "a", "read", app)
		w.grant("bus", "b", "read", app)
		w.expireAt = request
		objects, err := snapshot(t.Context(), w, nil)
		if err != nil || len(objects.Roles) != 2 || len(objects.Bindings) != 2 || w.lists != request+5 {
			t.Errorf("request %d expired: %+v after %d requests, %v", request, objects, w.lists, err)
		}
	}
}

func TestAnOutageIsReportedOnlyOnChangedBindings(t *testing.T) {
	w := newWorld(t, "")
	w.grant("bus", "a", "read", app)
	w.round(false, "bus/app may Read topic a", "a Applied")
	w.down = true
	w.grant("bus", "b", "read", app)
	w.round(true, "bus/app may Read topic a", "b NotApplied")
	w.round(true, "bus/app may Read topic a", "")
	w.down = false
	w.round(false, both, "b Applied")
}

func TestExistingACLsAreAdoptedOnRequest(t *testing.T) {
	for config, want := range map[string][2]string{"": {"a Applied, a NotOwned", "bus/app may Read topic a"}, "adopt: true": {"a Applied", ""}} {
		w := newWorld(t, config)
		w.acls[readACL("User:bus/app", "a")] = true
		w.grant("bus", "a", "read", app)
		w.round(false, "bus/app may Read topic a", want[0])
		w.bindings = nil
		w.round(false, want[1], "")
	}
}

func TestOtherACLsAreReported(t *testing.T) {
	w := newWorld(t, "")
	deny := readACL("User:*", "a")
	deny.Deny = true
	w.acls[deny], w.acls[readACL("User:bus/app", "*")] = true, true
	w.grant("bus", "a", "read", app)
	w.grant("bus", "b", "read", app)
	w.round(false, "* may not Read topic a, bus/app may Read all topics, "+both, "a Applied, a Denied, b AlsoAllowed, b Applied")
}

func TestShadowModeWritesNothing(t *testing.T) {
	w := newWorld(t, "shadow: true")
	w.grant("bus", "a", "read", app)
	if w.round(false, "", "a Shadow"); w.writes != 0 {
		t.Errorf("wrote %d ACLs", w.writes)
	}
}

func TestAClusterThatMayBeOpenNeedsConsent(t *testing.T) {
	w := newWorld(t, "")
	w.open = true
	w.grant("bus", "a", "read", app)
	w.round(false, "", "a WouldCloseResource")
	w.r.options.AllowClosing = true
	w.round(false, "bus/app may Read topic a", "a Applied")
	w.bindings = nil
	if w.round(false, "", ""); len(w.acls) != 1 {
		t.Errorf("want a placeholder that keeps the topic closed, got %v", w.acls)
	}
}

func TestAnUnreadableDenyBlocksGrantsButNotRevocations(t *testing.T) {
	w := newWorld(t, "")
	deny := readACL("User:*", "c")
	deny.Deny = true
	w.roles = []rbacv1.Role{{ObjectMeta: metav1.ObjectMeta{
		Namespace: "bus", Name: "denies", UID: "denies", Annotations: map[string]string{access.RoleAnnotation: access.WriteList([]access.Binding{deny})},
	}}}
	w.grant("bus", "a", "read", app)
	w.grant("bus", "b", "read", app)
	w.round(false, "* may not Read topic c, "+both, "a Applied, b Applied, denies Applied")
	w.roles[0].Annotations[access.RoleAnnotation] += "typo"
	w.bindings = w.bindings[:1]
	w.grant("bus", "c", "read", app)
	w.round(true, "* may not Read topic c, bus/app may Read topic a", "c NotApplied, denies InvalidRole")
}

func TestABindingForAnotherKafkaGetsNoComplaint(t *testing.T) {
	w := newWorld(t, "")
	w.grant("bus2", "pay", "grant", rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:team"})
	w.grant("team", "pay", "read", app)
	w.grant("team", "stolen", "read", app)
	w.round(false, "", "stolen NotDelegated")
}

func TestStrimzisUsersAreLeftToItsOperator(t *testing.T) {
	const kafka = `{apiVersion: kafka.strimzi.io/v1beta2, kind: Kafka, metadata: {name: main}, status: {operatorLastSuccessfulVersion: %s}, spec: {kafka: {authorization: {type: simple}},
	  entityOperator: {userOperator: {}, template: {userOperatorContainer: {env: [{name: STRIMZI_IGNORED_USERS_PATTERN, value: '%s'}]}}}}}`
	for _, test := range []struct{ version, pattern, acls, events string }{
		{"0.50.0", "", "", "a ManagedByStrimzi, b ManagedByStrimzi"},
		{"0.47.0", ".*", "", "a ManagedByStrimzi, b ManagedByStrimzi"},
		{"0.50.0", ".*", "bus/app may Read topic a", "a Applied, b ManagedByStrimzi"},
	} {
		w := newWorld(t, "")
		w.strimzi = map[string]string{
			"KafkaList":     strings.ReplaceAll(fmt.Sprintf(kafka, test.version, test.pattern), "\t", " "),
			"KafkaUserList": "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: alice}}",
		}
		w.grant("bus", "a", "read", app)
		w.grant("bus", "b", "read", rbacv1.Subject{Kind: "User", Name: "User:CN=alice"})
		w.round(false, test.acls, test.events)
	}
}

func TestWrongPrincipalNamesAreDetected(t *testing.T) {
	w := newWorld(t, "")
	w.r.options.Namespace, w.r.options.Account = "sluice", "sync"
	w.grant("bus", "a", "read", app)
	w.ownClusterRight = access.Alter | access.Describe
	w.round(true, "", "a NotApplied")
	w.ownClusterRight |= access.ClusterAction // a super user has no ACL to compare with
	w.round(false, "bus/app may Read topic a", "a Applied")
}

func TestIdentityAddresses(t *testing.T) {
	service := func(name, ip string, port, target int32) corev1.Service {
		return corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: "bus", Name: name}, Spec: corev1.ServiceSpec{
			ClusterIP: ip, Selector: map[string]string{"a": "b"}, Ports: []corev1.ServicePort{{Port: port, TargetPort: intstr.FromInt32(target)}},
		}}
	}
	got := identityAddresses([]corev1.Service{service("all", "None", 1, 9092), service("ui", "10.0.0.1", 9092, 8080), service("in", "10.0.0.2", 19092, 9092)}, []int{9092})
	if want := []string{"in.bus.svc:19092", "all.bus.svc:9092"}; !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestInvalidConfig(t *testing.T) {
	for text, want := range map[string]string{
		"{}":                           "clusters is empty",
		"{clusters: [{namespace: a}]}": "needs a bootstrap address",
		"{clusters: [{namespace: A}]}": "invalid namespace",
		"{interval: 1h}":               "from 1s to 5m",
		"{owner: a/b}":                 "invalid owner",
		"{prune: false}":               "unknown field",
		"{clusters: [{namespace: a}, {namespace: a}]}": "used twice",
	} {
		if _, err := ParseConfig([]byte(text)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %s", text, err, want)
		}
	}
}
