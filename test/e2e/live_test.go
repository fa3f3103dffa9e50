package e2e

// Proves: internal/ops/live cli/rights/live_brokers.go cli/rights/load.go cli/rights/audit_flows.go

import (
	"bytes"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/identity"
)

// liveCommand runs the CLI, and checks its exit code and that its output has the texts. It returns
// the standard output.
func liveCommand(ctx context.Context, t *testing.T, arguments string, code int, texts ...string) (string, error) {
	t.Helper()
	var out, failed bytes.Buffer
	got := cli.Run(ctx, strings.Fields(arguments), strings.NewReader(""), &out, &failed)
	transcript := fmt.Sprintf("$ sluice %s\n%s%.2000s", arguments, failed.String(), out.String())
	if got != code {
		return "", fmt.Errorf("exit code %d, want %d: %s", got, code, transcript)
	}
	t.Log(transcript)
	return out.String(), containsAll(failed.String()+out.String(), texts...)
}

// The test process is outside the mesh and cannot resolve the brokers' names, like a laptop.
func TestLiveReachesBrokersWithOnlyAKubeconfig(t *testing.T) {
	namespace, other := newNamespace(t, with), newNamespace(t, without)
	g := layout{separate: true, brokers: 2, accounts: []string{nodes, alice, bob}}.apply(t, namespace)
	apply(t, namespace, "live-client.yaml", map[string]any{"Version": kafkaNewest, "Bootstrap": g.bootstrap[0]})
	certificate, key := oneLinePair(t, "legacy.invalid")
	apply(t, other, "live-legacy.yaml", map[string]any{"Version": kafkaNewest, "Certificate": certificate, "Key": key})
	g.ready(t)
	g.grant(t, 2)
	waitForLog(t, other, "legacy", "kafka", kraftStarted)

	expect := func(t *testing.T, arguments string, code int, texts ...string) string {
		t.Helper()
		out, err := liveCommand(t.Context(), t, arguments, code, texts...)
		if err != nil {
			t.Error(err)
		}
		return out
	}
	save := func(text string) string {
		file := filepath.Join(t.TempDir(), "file")
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		return file
	}
	const administration = "full Kafka administration"
	live := " --live --cluster " + namespace + "/kafka"

	t.Run("answers agree with real clients", func(t *testing.T) {
		eventually(t, "the ACLs", func(ctx context.Context) error {
			return g.client(t, alice).ProduceSync(ctx, &kgo.Record{Topic: "orders"}).FirstErr()
		})
		if err := g.client(t, bob).ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); !errors.Is(err, kerr.TopicAuthorizationFailed) && !errors.Is(err, kerr.ClusterAuthorizationFailed) {
			t.Errorf("bob's producer: %v", err)
		}
		expect(t, "can-i produce orders --live --as deployment/till -n "+namespace, 0, "yes: "+g.principal(alice), "super user "+g.principal(nodes), administration)
		expect(t, "can-i produce orders --live --as "+namespace+"/bob", 1, "no: "+g.principal(bob))
		expect(t, "can-i produce orders --as pod/bob-client"+live, 1, "no: "+g.principal(bob))
		expect(t, "can-i produce orders --live --as deployment/absent -n "+namespace, 2, "has no running pods")
		expect(t, "can-i produce orders"+live, 2, "would answer for their administrator")
		expect(t, "who-can write topic orders"+live, 0, g.principal(alice), "super user")
		expect(t, "who-can write topic orders --live", 2, "select one with --cluster", other+"/legacy")
	})

	t.Run("lists", func(t *testing.T) {
		list := expect(t, "acl convert"+live, 0, g.principal(alice))
		expect(t, "acl diff "+save(list)+live, 0)
		expect(t, "acl diff "+save(strings.ReplaceAll(list, "/bob", "/eve"))+live, 1, g.principal(bob))
		expect(t, "can-i produce orders --acls "+save(list)+" --as deployment/till -n "+namespace, 0, "yes: "+g.principal(alice))
		expect(t, "can-i produce orders --acls "+save(list)+" --as "+namespace+"/"+nodes, 0, "super user")
	})

	t.Run("audit", func(t *testing.T) {
		var report audit.Report
		if err := json.Unmarshal([]byte(expect(t, "audit --live -o json --fail-on never -n "+namespace, 0, administration)), &report); err != nil {
			t.Fatal(err)
		}
		const want = "[{orders false yes yes }]" //nolint:dupword // the answers in a row
		if len(report.Flows) != 1 || report.Flows[0].ACLs != "brokers" || len(report.Flows[0].Clients) != 1 || fmt.Sprint(report.Flows[0].Clients[0].Topics) != want {
			t.Errorf("the flows are %+v", report.Flows)
		}
		expect(t, "audit -o html --fail-on never", 0, "no Role, KafkaUser or Job declares ACLs", "unknown topics")
	})

	t.Run("listeners without mesh identity", func(t *testing.T) {
		login := func(password string) string {
			return " --live -n " + other + " --command-config " + save("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\n"+
				`sasl.jaas.config=org.apache.kafka.common.security.plain.PlainLoginModule required username="carol" password="`+password+`";`)
		}
		expect(t, "who-can write topic orders --live --cluster legacy", 0, "OPEN:9092", "User:ANONYMOUS")
		expect(t, "can-i write topic orders"+login("carol-secret"), 1, "LOGIN:9094", "no: this client")
		expect(t, "acl convert"+login("carol-secret"), 2, "requires Describe on the cluster")
		expect(t, "acl convert"+login("wrong"), 2, "rejected the SASL credentials")
		expect(t, "who-can write topic orders --live --cluster legacy --command-config "+save("security.protocol=SSL\nssl.truststore.certificates="+certificate), 0, "TLS:9095")
		expect(t, "acl convert --live --cluster legacy --listener login", 2, "--command-config")
		expect(t, "acl convert --live --cluster legacy --listener 9999", 2, "nothing listens on localhost:9999")
	})

	t.Run("each permission is needed, and no other", func(t *testing.T) {
		arguments := "acl convert --kubeconfig " + kubeconfigAs(t, "operator") + live
		for i, rule := range []rbacv1.PolicyRule{
			{Resources: []string{"pods"}, Verbs: []string{"list"}},
			{Resources: []string{"secrets"}, ResourceNames: []string{identity.SecretName}, Verbs: []string{"get"}},
			{Resources: []string{"pods/portforward"}, Verbs: []string{"create"}},
		} {
			eventually(t, "the denial", func(ctx context.Context) error {
				_, err := liveCommand(ctx, t, arguments, 2, `resource "`+rule.Resources[0]+`"`, administration)
				return err
			})
			rule.APIGroups = []string{""}
			meta := metav1.ObjectMeta{Namespace: namespace, Name: fmt.Sprint("live-", i)}
			create(t, &rbacv1.Role{ObjectMeta: meta, Rules: []rbacv1.PolicyRule{rule}})
			create(t, &rbacv1.RoleBinding{ObjectMeta: meta, RoleRef: rbacv1.RoleRef{Kind: "Role", Name: meta.Name}, Subjects: []rbacv1.Subject{{Kind: "User", Name: "operator"}}})
		}
		eventually(t, "access", func(ctx context.Context) error {
			_, err := liveCommand(ctx, t, arguments, 0, g.principal(alice))
			return err
		})
	})

	t.Run("right after a rotation, and with a broker down", func(t *testing.T) {
		secret := &corev1.Secret{}
		if err := testCluster.Get(t.Context(), client.ObjectKey{Namespace: namespace, Name: identity.SecretName}, secret); err != nil {
			t.Fatal(err)
		}
		secret.Data = map[string][]byte{identity.SecretPrevious: secret.Data[identity.SecretCurrent], identity.SecretCurrent: []byte(identity.NewSecret())}
		first := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: g.pods[0]}}
		if err := errors.Join(testCluster.Update(t.Context(), secret), testCluster.Delete(t.Context(), first, client.GracePeriodSeconds(1))); err != nil {
			t.Fatal(err)
		}
		expect(t, "acl convert"+live, 0, g.principal(alice))
	})
}

// oneLinePair returns a self-signed certificate and its key, as PEM without line breaks.
func oneLinePair(t *testing.T, host string) (certificate, key string) {
	t.Helper()
	private, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: host}, DNSNames: []string{host}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	signed, err := x509.CreateCertificate(rand.Reader, template, template, private.Public(), private)
	encoded, keyErr := x509.MarshalPKCS8PrivateKey(private)
	if err := errors.Join(err, keyErr); err != nil {
		t.Fatal(err)
	}
	oneLine := func(kind string, der []byte) string {
		return strings.ReplaceAll(string(pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})), "\n", " ")
	}
	return oneLine("CERTIFICATE", signed), oneLine("PRIVATE KEY", encoded)
}

// kubeconfigAs writes a kubeconfig that impersonates a user.
func kubeconfigAs(t *testing.T, user string) string {
	t.Helper()
	config, err := clientcmd.NewDefaultClientConfigLoadingRules().Load()
	if err != nil {
		t.Fatal(err)
	}
	config.AuthInfos[config.Contexts[config.CurrentContext].AuthInfo].Impersonate = user
	file := filepath.Join(t.TempDir(), "kubeconfig")
	if err := clientcmd.WriteToFile(*config, file); err != nil {
		t.Fatal(err)
	}
	return file
}
