package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

const teamsGuide = root + "/docs/teams.md"

// teamAdmin returns the start of a script that has only the token of a namespace's administrator.
func teamAdmin(t *testing.T, namespace string) string {
	t.Helper()
	file := filepath.Join(t.TempDir(), "kubeconfig")
	succeeds(t, fmt.Sprintf(`kubectl create serviceaccount -n %[1]s lead
kubectl create rolebinding -n %[1]s lead --clusterrole admin --serviceaccount %[1]s:lead
token=$(kubectl create token -n %[1]s lead)
kubectl config view --minify --flatten >%[2]s
export KUBECONFIG=%[2]s
kubectl config unset users
kubectl config set-credentials lead --token "$token"
kubectl config set-context --current --user lead --namespace %[1]s`, namespace, file))
	as := "export KUBECONFIG=" + file + "\n"
	fails(t, as+"kubectl get roles -n kafka", "Forbidden")
	return as
}

// requestAndApprove follows the guide for teams. After the delegation, every Role and every question has
// the credentials of one namespace.
func (e *rolesExample) requestAndApprove(t *testing.T) string {
	t.Helper()
	t.Cleanup(func() { deleteNamespace(t, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "billing"}}) })
	succeeds(t, `kubectl create namespace billing
kubectl label namespace billing istio-injection=enabled
kubectl apply -f ../roles/team.yaml
sed s/shop/billing/g ../roles/team.yaml | sed '/^# The team/,$d; s/\[grant\]/[grant-read, grant-write, grant-create]/' | kubectl apply -f -`)
	shop, billing := teamAdmin(t, "shop"), teamAdmin(t, "billing")
	succeeds(t, billing+`sed 's/shop/billing/; s/checkout/invoices/' clients.yaml | kubectl apply -f -
kubectl rollout status deploy/invoices
sluice acl grant create,delete topic 'billing.*' --as deploy/invoices --role-namespace billing | kubectl apply -f -`)
	fails(t, billing+"sluice acl status --wait", "partly applied", "Delete")
	invoices := &securedCluster{bootstrap: e.bootstrap, clientPods: map[string]types.NamespacedName{
		alice: {Namespace: "billing", Name: succeeds(t, billing+"kubectl get pods -l app=invoices -o 'jsonpath={.items[0].metadata.name}'")},
	}}
	own := invoices.client(t, alice, kgo.DisableIdempotentWrite())
	if _, err := kadm.NewClient(own).CreateTopic(t.Context(), 1, 3, nil, "billing.paid"); err != nil {
		t.Fatal(err)
	}
	denied := func(what string, err error) {
		t.Helper()
		if !errors.Is(err, kerr.TopicAuthorizationFailed) {
			t.Errorf("%s was not denied: %v", what, err)
		}
	}
	deletion := func(c *kgo.Client, topic string) error {
		_, err := kadm.NewClient(c).DeleteTopic(t.Context(), topic)
		return err
	}
	consume := func() error {
		ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
		defer cancel()
		consumer := invoices.client(t, alice, kgo.ConsumeTopics("shop.reports"), kgo.ConsumerGroup("billing.invoices"), kgo.DisableAutoCommit())
		defer consumer.Close()
		if topics, err := kadm.NewClient(consumer).ListTopics(ctx, "shop.reports"); err != nil || topics.Error() != nil {
			return errors.Join(err, topics.Error())
		}
		return consumer.PollRecords(ctx, 1).Err()
	}
	denied("deleting its own topic beyond the delegation", deletion(own, "billing.paid"))
	succeeds(t, billing+"kubectl get rolebindings -o name | grep invoices-create | xargs kubectl delete")

	e.awaitAccess(t, "shop.reports", true)
	succeeds(t, billing+documented(t, teamsGuide, "acl grant consume"))
	prints(t, shop+"kubectl events", "AccessRequested", "Read on topic shop.reports")
	fails(t, billing+"sluice acl status --wait --timeout 2s", "belongs to namespace shop")
	denied("reading before the approval", consume())
	approve := regexp.MustCompile(`sluice acl grant --request.*`).FindString(succeeds(t, shop+"sluice acl status --wait"))
	approval := regexp.MustCompile(`rolebinding\S+`).FindString(succeeds(t, shop+approve))
	succeeds(t, billing+"sluice acl status --wait\n"+documented(t, teamsGuide, "sluice can-i"), "yes: User:spiffe://cluster.local/ns/billing/sa/invoices")
	if err := consume(); err != nil {
		t.Fatalf("reading after the approval: %v", err)
	}
	fails(t, billing+"sluice can-connect deploy/invoices", "unknown", "permission")

	succeeds(t, billing+"sluice acl grant write,delete topic shop.reports --as deploy/invoices --role-namespace billing | kubectl apply -f -")
	const greedy = "sluice acl grant write,delete topic billing.paid --as deploy/reports --role-namespace shop | kubectl "
	succeeds(t, shop+greedy+"apply -f -")
	fails(t, shop+"sluice acl status --wait", "belongs to namespace billing")
	denied("billing's write", own.ProduceSync(t.Context(), &kgo.Record{Topic: "shop.reports"}).FirstErr())
	denied("billing's deletion", deletion(own, "shop.reports"))
	denied("shop's write", e.reports.ProduceSync(t.Context(), &kgo.Record{Topic: "billing.paid"}).FirstErr())
	denied("shop's deletion", deletion(e.reports, "billing.paid"))

	succeeds(t, shop+greedy+"delete -f -\nkubectl delete "+approval+"\nsluice acl status --wait")
	denied("reading after the revocation", consume())

	// The consumer group is still granted. A later step would count its delayed removal as its own.
	succeeds(t, billing+"kubectl get rolebindings -o name | grep invoices | xargs kubectl delete")
	eventually(t, "the removal of billing's ACLs", func(ctx context.Context) error {
		filter := kadm.NewACLs().AnyResource().ResourcePatternType(kadm.ACLPatternAny).Allow("User:spiffe://cluster.local/ns/billing/sa/invoices").AllowHosts().Operations()
		results, err := e.admin.DescribeACLs(ctx, filter)
		for _, result := range results {
			if err = errors.Join(err, result.Err); len(result.Described) > 0 {
				return fmt.Errorf("Kafka lists %v", result.Described)
			}
		}
		return err
	})
	return "with only their namespaces' admin roles, one team requests a topic, the other approves, and the first waits, consumes and is revoked; neither can write to or delete the other's topic"
}
