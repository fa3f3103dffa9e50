package apiserver

import (
	"context"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	eventsv1 "k8s.io/api/events/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

// member is a user who has one of Kubernetes' default roles in one namespace, and nothing else.
type member struct {
	t                 *testing.T
	namespace, config string
}

func newMember(t *testing.T, namespace, role string) member {
	t.Helper()
	user := namespace + "-" + role
	createForTest(t, &rbacv1.RoleBinding{
		ObjectMeta: named(namespace, role), RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: role}, Subjects: []rbacv1.Subject{{Kind: "User", Name: user}},
	})
	return member{t, namespace, newServed(t, user).config}
}

// sees repeats a command until it has an exit code and prints each text. It returns the standard output.
func (m member) sees(command string, code int, texts ...string) string {
	m.t.Helper()
	var out, warnings strings.Builder
	eventually(m.t, command, func(ctx context.Context) error {
		out.Reset()
		warnings.Reset()
		got := cli.Run(ctx, append(strings.Fields(command), "-n", m.namespace, "--kubeconfig", m.config), strings.NewReader(""), &out, &warnings)
		for _, text := range texts {
			if got != code || !strings.Contains(warnings.String()+out.String(), text) {
				return fmt.Errorf("exit code %d, not %d, or not %q:\n%s%s", got, code, text, &warnings, &out)
			}
		}
		return nil
	})
	m.t.Logf("$ sluice %s\n%s%s", command, &warnings, &out)
	return out.String()
}

// bindTopics creates a Role and a binding. cluster is the value of the binding's label, and may be empty.
func bindTopics(t *testing.T, namespace, name, cluster, topic, verb string, subject rbacv1.Subject) *rbacv1.Role {
	t.Helper()
	role := &rbacv1.Role{ObjectMeta: named(namespace, name), Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{access.RoleGroup}, Resources: []string{"topics"}, ResourceNames: []string{topic}, Verbs: strings.Fields(verb),
	}}}
	binding := &rbacv1.RoleBinding{ObjectMeta: named(namespace, name), RoleRef: rbacv1.RoleRef{Kind: "Role", Name: name}, Subjects: []rbacv1.Subject{subject}}
	binding.Labels = map[string]string{"kafka.sluice.dev/cluster": cluster}
	createForTest(t, role)
	createForTest(t, binding)
	return role
}

func teamOf(namespace string) rbacv1.Subject {
	return rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:" + namespace}
}

func accountIn(namespace, name string) rbacv1.Subject {
	return rbacv1.Subject{Kind: "ServiceAccount", Namespace: namespace, Name: name}
}

func runClient(t *testing.T, namespace, name, address string, meshed bool) {
	t.Helper()
	pod := webPod(namespace, name)
	pod.Spec.ServiceAccountName, pod.Spec.Containers[0].Env = name, []corev1.EnvVar{{Name: "KAFKA_BOOTSTRAP_SERVERS", Value: address}}
	if meshed {
		pod = withSidecar(pod)
	}
	createForTest(t, &corev1.ServiceAccount{ObjectMeta: named(namespace, name)})
	createForTest(t, pod)
	markRunning(t, namespace)
}

// The controller has the chart's permissions, and manages two stand-ins for Kafka. test/e2e has real ones.
func TestTeamsManageAccessWithOneNamespacesPermissions(t *testing.T) {
	w := installWatched(t)
	self := "system:serviceaccount:" + w.namespace + ":" + w.controller
	addresses := map[string]string{}
	var clusters, ports []string
	for _, name := range []string{"events", "ledger"} {
		local := kafkatest.Start(t, kafkatest.StoreACLs("one-id"))
		_, port, _ := net.SplitHostPort(local)
		// The controller only needs its first address.
		addresses[name], ports = name+"."+w.kafka+":"+port, append(ports, port)
		clusters = append(clusters, fmt.Sprintf("{namespace: %s, name: %s, bootstrap: '%s,%s'}", w.kafka, name, local, addresses[name]))
		admin, err := kafka.Connect(kafka.Options{Bootstrap: []string{local}})
		if err == nil {
			t.Cleanup(admin.Close)
			err = admin.CreateACLs(t.Context(), []access.Binding{{
				Pattern: access.Pattern{Resource: access.Cluster, Name: access.ClusterName}, Principal: "User:spiffe://td/ns/" + w.namespace + "/sa/" + w.controller, Host: "*", Operation: access.Alter,
			}})
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	log := w.runController(t, "{trustDomain: td, removalDelay: 1s, auditLog: true, allowClosing: true, identityPorts: ["+strings.Join(ports, ",")+"], clusters: ["+strings.Join(clusters, ",")+"]}")

	shop, billing := newNamespace(t, inMesh, nil), newNamespace(t, inMesh, nil)
	owner, requester, viewer := newMember(t, shop, "admin"), newMember(t, billing, "admin"), newMember(t, billing, "view")
	invoices := "User:spiffe://td/ns/" + billing + "/sa/invoices"
	runClient(t, billing, "invoices", addresses["events"], true)
	runClient(t, billing, "books", addresses["ledger"], true)
	runClient(t, billing, "legacy", "other."+w.kafka+":9092", true)
	runClient(t, billing, "plain", addresses["events"], false)

	// Without a status, nothing is known.
	requester.sees("acl status", 2, "reported nothing")
	viewer.sees("principal pod/invoices", 1, "unknown", "pods, rolebindings, roles")
	requester.sees("can-i read topic a --principal "+invoices, 2, "unknown", "pods, rolebindings, roles")

	bindTopics(t, w.kafka, "shop", "events", "shop.*", "grant-read grant-write", teamOf(shop))
	bindTopics(t, shop, "private", "", "shop.salaries", "write", accountIn(shop, "payroll"))
	bindTopics(t, w.kafka, "backup", "events", "*", "read", accountIn("vault", "backup"))
	request := bindTopics(t, billing, "orders", "", "shop.orders", "read", accountIn(billing, "invoices"))
	requester.sees("acl status --wait --timeout 1s", 1, "requested", "belongs to namespace "+shop, request.ResourceVersion)
	viewer.sees("acl status --wait", 2, "permission to list roles and rolebindings")
	viewer.sees("can-i read topic shop.orders --as pod/invoices", 1, "no: "+invoices, "--role-namespace "+billing)
	eventually(t, "the owner's Event", func(ctx context.Context) error {
		var events eventsv1.EventList
		if err := plane.client.List(ctx, &events, client.InNamespace(shop), client.MatchingFields{"reason": "AccessRequested"}); err != nil || len(events.Items) == 1 {
			return err
		}
		return fmt.Errorf("there are %d", len(events.Items))
	})

	// A request that has grown since its review is not approved.
	approval := regexp.MustCompile(`acl grant --request \S+`)
	reviewed := approval.FindString(owner.sees("acl status", 0, "Read on topic shop.orders for service account "+billing+"/invoices"))
	request.Rules[0].ResourceNames = []string{"shop.orders", "shop.refunds"}
	if err := plane.client.Update(t.Context(), request); err != nil {
		t.Fatal(err)
	}
	current := approval.FindString(owner.sees("acl status", 0, "shop.refunds"))
	owner.sees(reviewed, 2, "no open request")
	owner.sees(current+" --as sa/other", 2, "takes no --as")
	manifest := owner.sees(current, 0, "kafka.sluice.dev/cluster: events")
	applyText(t, manifest)
	asked(t, "acl status --wait --timeout 1m", billing, requester.config, "applied", 0)

	for _, m := range []member{requester, viewer} {
		m.sees("can-i read topic shop.orders --as pod/invoices", 0, "yes: "+invoices)
		m.sees("can-i write topic shop.orders --as pod/invoices", 1, "no: "+invoices)
		m.sees("can-i read topic shop.orders --as sa/invoices --cluster ledger", 1, "no: "+invoices)
		m.sees("can-i read topic shop.orders --as sa/invoices", 2, "--cluster")
		m.sees("can-i read topic shop.orders --as pod/legacy --cluster events", 2, "not visible")
		m.sees("can-i read topic shop.orders --as vault/backup --cluster events", 2, "unknown", "pods, rolebindings, roles")
		m.sees("who-can read topic shop.orders --cluster events", 0, "ok  "+invoices, "??  User:*")
		m.sees("principal", 1, invoices, "rejected", "unknown")
		m.sees("can-connect pod/invoices", 2, "unknown", "permission to list services")
		m.sees("can-connect pod/invoices kafka:9092", 1, "does not resolve")
		m.sees("audit", 0, "audit/incomplete", "permission to list")
	}
	requester.sees("acl grant produce billing.books --as pod/books --role-namespace "+billing, 0, "kafka.sluice.dev/cluster: ledger")
	owner.sees("who-can read topic shop.orders --cluster events", 0, "ok  "+invoices, "ok  User:spiffe://td/ns/vault/sa/backup", "NO  User:*")
	owner.sees("who-can read topic billing.books --cluster events", 0, "??  User:*")
	owner.sees("can-i write topic shop.orders --as vault/backup --cluster events", 1, "no: ")
	owner.sees("acl status", 0, "from namespace "+w.kafka+":\n    User:spiffe://td/ns/vault/sa/backup may Read all topics")
	denial := filepath.Join(t.TempDir(), "log")
	if err := os.WriteFile(denial, []byte("INFO Principal = "+invoices+" is Denied operation = WRITE from host = 127.0.0.6 on resource = Topic:LITERAL:shop.orders for request = Produce with resourceRefCount = 1 based on rule DefaultDeny\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	for config, want := range map[string]string{w.admin: `belongs to namespace "` + shop, requester.config: "If another team owns this name"} {
		var out strings.Builder
		if cli.Run(t.Context(), []string{"diagnose", denial, "--kubeconfig", config}, strings.NewReader(""), &out, &out); !strings.Contains(out.String(), want) || !strings.Contains(out.String(), "--role-namespace "+billing) {
			t.Errorf("diagnose prints %s", &out)
		}
	}
	member{t, shop, viewer.config}.sees("audit", 2, "name your own with -n")

	for namespace, hidden := range map[string]string{billing: "salaries|payroll|backup", shop: "billing\\.books"} {
		var status corev1.ConfigMap
		err := plane.client.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: teamstatus.ConfigMap}, &status)
		if err != nil || regexp.MustCompile(hidden).MatchString(status.Data[teamstatus.Key]) || len(status.Labels)+len(status.Annotations) > 0 || len(status.OwnerReferences) != 1 {
			t.Errorf("the status is %+v: %v", status, err)
		}
	}

	granted := regexp.MustCompile(`name: ([^,]+)`).FindStringSubmatch(manifest)[1]
	if err := plane.client.Delete(t.Context(), &rbacv1.RoleBinding{ObjectMeta: named(shop, granted)}); err != nil {
		t.Fatal(err)
	}
	asked(t, "acl status --wait --timeout 1m", shop, owner.config, "to approve", 0)
	for _, event := range []string{"grant", "revoke"} {
		if line := regexp.MustCompile(`"event":"` + event + `","principal":"` + invoices + `.*"bindings":\["RoleBinding ` + shop + "/" + granted); !line.MatchString(strings.Join(log.lines(), "\n")) {
			t.Errorf("the audit log has no %s: %q", event, log.lines())
		}
	}
	requester.sees("can-i read topic shop.orders --as pod/invoices", 1, "no: "+invoices)

	// The request has reopened. Declining it ends the requester's wait.
	applyText(t, owner.sees(regexp.MustCompile(`acl decline \S+`).FindString(owner.sees("acl status", 0, "to decline")), 0, "kind: Role"))
	asked(t, "acl status --wait --timeout 10m", billing, requester.config, "has declined this request", 1)
	if status := owner.sees("acl status", 0, "may grant"); strings.Contains(status, "to approve") {
		t.Errorf("the owner is still asked:\n%s", status)
	}

	// The status outlives the last grant, so that a pipeline can wait for its removal.
	request.Rules = nil
	if err := plane.client.Update(t.Context(), request); err != nil {
		t.Fatal(err)
	}
	asked(t, "acl status --wait --timeout 1m", billing, requester.config, "No RoleBinding", 0)

	bindTopics(t, shop, "everything", "", "shop.orders", "*", accountIn(shop, "typo"))
	asked(t, "acl status --wait --timeout 1m", shop, owner.config, "its delegation is limited to Read, Write, Describe", 1)
	asked(t, "acl status --wait rolebinding/private", shop, owner.config, "applied", 0)
	owner.sees("audit", 0, "partly applied", "acl/missing-account")
	bindTopics(t, w.kafka, "gone", "", "shop*", "grant", teamOf("gone"))
	member{t, w.kafka, w.admin}.sees("audit --fail-on never", 0, "acl/overlapping-delegation", "acl/missing-namespace", "ns/vault/sa/backup")

	// Another namespace's grants to the owner's accounts do not hide who has its topics.
	flood := bindTopics(t, w.kafka, "flood", "events", "other", "read", accountIn(shop, "payroll"))
	for i := range 3000 {
		flood.Rules[0].ResourceNames = append(flood.Rules[0].ResourceNames, fmt.Sprint("other", i))
	}
	if err := plane.client.Update(t.Context(), flood); err != nil {
		t.Fatal(err)
	}
	owner.sees("can-i read topic other --as sa/payroll --cluster events", 2, "too many")
	owner.sees("who-can write topic shop.salaries --cluster events", 0, "/sa/payroll", "NO  User:*")

	config := rest.CopyConfig(plane.config)
	config.Impersonate.UserName = self
	controller, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for i, err := range []error{
		controller.Update(t.Context(), &rbacv1.Role{ObjectMeta: named(shop, "private")}), controller.List(t.Context(), &corev1.ConfigMapList{}),
		controller.Create(t.Context(), &corev1.ConfigMap{ObjectMeta: named(shop, "other")}),
	} {
		if !apierrors.IsForbidden(err) {
			t.Errorf("request %d of the controller is not forbidden: %v", i, err)
		}
	}
}

// Without the Roles controller, a namespace that runs its own Kafka still shows what its objects allow.
func TestAMemberOfKafkasNamespaceGetsNoFalseNo(t *testing.T) {
	home, other := newNamespace(t, nil, nil), newNamespace(t, nil, nil)
	broker := kraftPod(home)
	broker.Spec.Containers[0].Env = append(broker.Spec.Containers[0].Env, corev1.EnvVar{Name: "KAFKA_AUTHORIZER_CLASS_NAME", Value: "org.apache.kafka.metadata.authorizer.StandardAuthorizer"})
	createForTest(t, broker)
	createForTest(t, &corev1.Service{ObjectMeta: named(home, "kafka"), Spec: corev1.ServiceSpec{Selector: map[string]string{"app": "kafka"}, Ports: []corev1.ServicePort{{Name: "tcp", Port: 9092}}}})
	bindTopics(t, home, "orders", "", "orders", "read", rbacv1.Subject{Kind: "User", Name: "User:app"})
	admin, viewer := newMember(t, home, "admin"), newMember(t, home, "view")
	admin.sees("can-i read topic orders --principal User:app", 0, "yes")
	admin.sees("can-i write topic orders --principal User:app", 2, "unknown")
	viewer.sees("can-i read topic orders --principal User:app", 2, "unknown", "roles")
	viewer.sees("audit --fail-on never", 0, "audit/incomplete", broker.Name)

	// This user also sees all Services, but not the pods behind them.
	runClient(t, other, "app", "kafka."+home+":9092", false)
	wider := newMember(t, other, "view")
	createForTest(t, &rbacv1.ClusterRole{ObjectMeta: named("", other), Rules: []rbacv1.PolicyRule{{
		APIGroups: []string{"", "networking.k8s.io", "networking.istio.io"}, Resources: []string{"services", "namespaces", "networkpolicies", "serviceentries"}, Verbs: []string{"get", "list", "watch"},
	}}})
	createForTest(t, &rbacv1.ClusterRoleBinding{
		ObjectMeta: named("", other), RoleRef: rbacv1.RoleRef{Kind: "ClusterRole", Name: other}, Subjects: []rbacv1.Subject{{Kind: "User", Name: other + "-view"}},
	})
	wider.sees("can-connect pod/app", 2, "permission to list pods")
}
