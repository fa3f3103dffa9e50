package servers

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/go-logr/logr"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/oauth"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	ctrllog "sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/test/docs"
	"github.com/sluice-dev/sluice/test/port"
)

const tokenIssuer = "https://kubernetes.default.svc"

// strimziOAuth is a Kafka release with the library that Strimzi adds to its images.
var strimziOAuth = func(r Release) Release {
	return Release{"kafka-strimzi-oauth", r.Version, append(slices.Clone(r.Artifacts), "io.strimzi:kafka-oauth-server:0.17.1"), r.Exclude}
}(KafkaReleases[len(KafkaReleases)-1])

// tokenAuthority is a real API server that issues tokens, and the files that its pods would mount.
type tokenAuthority struct {
	directory, kubeconfig, keysURL string
}

func startTokenAuthority(t *testing.T) *tokenAuthority {
	t.Helper()
	if os.Getenv("KUBEBUILDER_ASSETS") == "" {
		t.Skip("it needs an API server; run make test-servers")
	}
	ctrllog.SetLogger(logr.Discard())
	environment := &envtest.Environment{ControlPlaneStartTimeout: patience}
	environment.ControlPlane.GetAPIServer().Configure().Set("service-account-issuer", tokenIssuer)
	config, err := environment.Start()
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = environment.Stop() })
	a := &tokenAuthority{directory: t.TempDir(), keysURL: strings.TrimSuffix(config.Host, "/") + "/openid/v1/jwks"}
	a.kubeconfig = write(t, a.directory, "kubeconfig", "%s", environment.KubeConfig)
	write(t, a.directory, "api.crt", "%s", config.CAData)
	issue(t, a.directory, "ca")
	a.shell(t, `cat ca.key ca.crt > broker.pem
for account in kafka/kafka shop/checkout sluice-system/sluice-rbac-sync; do
  kubectl create namespace ${account%/*}
  kubectl create serviceaccount -n ${account%/*} ${account#*/}
done
`+docs.Started(t, "docs/tokens.md", "create serviceaccount kafka-admin")+`
kubectl create token kafka -n kafka > broker.token
kubectl create token -n kafka kafka-admin --audience kafka > admin.token
kubectl create token -n sluice-system sluice-rbac-sync --audience kafka > controller.token
kubectl create token -n shop checkout --audience kafka > checkout.token
kubectl create token -n shop checkout --audience vault > vault.token`)
	return a
}

func (a *tokenAuthority) path(name string) string { return filepath.Join(a.directory, name) }

// shell runs a script in the directory, with kubectl for the API server.
func (a *tokenAuthority) shell(t *testing.T, script string) {
	t.Helper()
	command := exec.CommandContext(t.Context(), "sh", "-ec", script)
	command.Dir = a.directory
	command.Env = append(os.Environ(), "KUBECONFIG="+a.kubeconfig, "KUBECACHEDIR="+a.path("cache"), "PATH="+os.Getenv("KUBEBUILDER_ASSETS")+":"+os.Getenv("PATH"))
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// local replaces the guide's key URL and the paths in its pods with those of the test.
func (a *tokenAuthority) local(config string) string {
	const mounted = "/var/run/secrets/kubernetes.io/serviceaccount/"
	return strings.NewReplacer(tokenIssuer+"/openid/v1/jwks", a.keysURL, mounted+"ca.crt", a.path("api.crt"), mounted+"token", a.path("broker.token"),
		"/token/kafka", a.path("checkout.token"), "/token/ca.crt", a.path("ca.crt"), "/kafka/kafka/ca.crt", a.path("ca.crt"), "=ca.crt", "="+a.path("ca.crt")).Replace(config)
}

// token returns the content of NAME.token.
func (a *tokenAuthority) token(t *testing.T, name string) string {
	t.Helper()
	text, err := os.ReadFile(a.path(name + ".token"))
	if err != nil {
		t.Fatal(err)
	}
	return strings.TrimSpace(string(text))
}

// forged returns the super user's token with the signature of another.
func (a *tokenAuthority) forged(t *testing.T) string {
	t.Helper()
	admin, other := a.token(t, "admin"), a.token(t, "checkout")
	return admin[:strings.LastIndex(admin, ".")] + other[strings.LastIndex(other, "."):]
}

// configure returns a node with a SASL_SSL listener for each name, and their addresses.
func (a *tokenAuthority) configure(t *testing.T, r Release, names ...string) (g *guarded, addresses map[string]string) {
	t.Helper()
	g, addresses = prepare(t, r, "info"), map[string]string{}
	var listeners, protocols strings.Builder
	for i, number := range port.Free(t, len(names)) {
		addresses[names[i]] = fmt.Sprint("localhost:", number)
		fmt.Fprintf(&listeners, ",%s://%s", strings.ToUpper(names[i]), addresses[names[i]])
		fmt.Fprintf(&protocols, ",%s:SASL_SSL", strings.ToUpper(names[i]))
	}
	g.add(t, fmt.Sprintf("%slisteners=%s\nadvertised.listeners=%s\nlistener.security.protocol.map=%s\nssl.keystore.type=PEM\nssl.keystore.location=%s\n", quickStart,
		g.property(t, "listeners")+listeners.String(), g.property(t, "advertised.listeners")+listeners.String(), g.property(t, "listener.security.protocol.map")+protocols.String(), a.path("broker.pem")))
	t.Setenv("JAVA_TOOL_OPTIONS", a.local("-Dorg.apache.kafka.sasl.oauthbearer.allowed.urls="+a.keysURL+",file:///token/kafka"))
	return g, addresses
}

// client returns a franz-go client that lasts until the test ends.
func (a *tokenAuthority) client(t *testing.T, address, token string) *kgo.Client {
	t.Helper()
	roots := x509.NewCertPool()
	certificate, err := os.ReadFile(a.path("ca.crt"))
	if err != nil || !roots.AppendCertsFromPEM(certificate) {
		t.Fatal("reading the CA:", err)
	}
	client, err := kgo.NewClient(append(slices.Clone(shortWaits), kgo.SeedBrokers(address), kgo.DisableIdempotentWrite(),
		kgo.DialTLSConfig(&tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12}), kgo.SASL(oauth.Auth{Token: token}.AsMechanism()))...)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// accepts reports whether a listener authenticates a token.
func (a *tokenAuthority) accepts(t *testing.T, address, token string) (accepted bool) {
	t.Helper()
	client := a.client(t, address, token)
	eventually(t, "an answer to the token", func() error {
		err := client.Ping(t.Context())
		// franz-go does not expect the challenge in which Kafka explains a rejection.
		if accepted = err == nil; accepted || errors.Is(err, kerr.SaslAuthenticationFailed) || strings.Contains(err.Error(), "unexpected data in oauth response") {
			return nil
		}
		return err
	})
	return accepted
}

// strimziProperties stands in for the operator, which prefixes each key of listenerConfig and each super user.
func strimziProperties(t *testing.T, resource string) string {
	t.Helper()
	var parsed struct {
		Spec struct {
			Kafka struct {
				Authorization struct{ SuperUsers []string }
				Listeners     []struct {
					Authentication struct{ ListenerConfig map[string]string }
				}
			}
		}
	}
	if err := yaml.Unmarshal([]byte(resource), &parsed); err != nil {
		t.Fatal(err)
	}
	properties := []string{"super.users=User:admin;User:" + parsed.Spec.Kafka.Authorization.SuperUsers[0] + "\n"}
	for name, value := range parsed.Spec.Kafka.Listeners[0].Authentication.ListenerConfig {
		properties = append(properties, "listener.name.tokens."+name+"="+value+"\n")
	}
	return strings.Join(properties, "")
}

func TestTokenRecipesLeadToARevocation(t *testing.T) {
	a := startTokenAuthority(t)
	resource := docs.Started(t, "docs/tokens.md", "listenerConfig")
	t.Run("Strimzi", func(t *testing.T) { // first, because it must not need public keys
		manifest := "apiVersion: kafka.strimzi.io/v1\nkind: Kafka\nmetadata: {name: events, namespace: kafka}\n" + resource + "    userOperator: {}\n"
		if _, report, _ := sluice(t, manifest, "check", "-"); strings.Contains(report, "security/token-") || strings.Contains(report, "user-operator") {
			t.Error(report)
		}
		a.followGuide(t, strimziOAuth, strimziProperties(t, resource))
	})
	a.shell(t, docs.Started(t, "docs/tokens.md", "public-token-keys"))
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) {
			a.followGuide(t, r, docs.Started(t, "docs/tokens.md", "listener.name.tokens")+"super.users=User:admin;User:system:serviceaccount:kafka:kafka-admin\n")
		})
	}
}

func (a *tokenAuthority) followGuide(t *testing.T, r Release, properties string) {
	t.Helper()
	g, addresses := a.configure(t, r, "tokens")
	g.start(t, a.local(properties))
	address := addresses["tokens"]
	if !a.accepts(t, address, a.token(t, "checkout")) || a.accepts(t, address, a.token(t, "vault")) || a.accepts(t, address, a.forged(t)) {
		t.Fatal("the listener must accept only a signed token for its audience")
	}
	fill(t, a.client(t, address, a.token(t, "admin")), "orders")

	// Without pods, --bootstrap and a token file stand in for --live.
	admin := a.local(docs.Started(t, "docs/tokens.md", "location=ca.crt")) + "sasl.oauthbearer.token.endpoint.url=file://" + a.path("admin.token")
	if code, _, stderr := sluice(t, "", "acl", "allow-controller", "--identity", "token", "--allow-closing", "--bootstrap", address,
		"--command-config", write(t, a.directory, "admin.properties", "%s", admin)); code != 0 {
		t.Fatal(stderr)
	}
	a.startController(t, address)

	checkout := a.client(t, address, a.token(t, "checkout"))
	awaitWrite := func(allowed bool) {
		t.Helper()
		eventually(t, fmt.Sprint("a write to be allowed: ", allowed), func() error {
			if err := checkout.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr(); (err == nil) != allowed || err != nil && !isDenial(err) {
				return fmt.Errorf("its result is %w", err)
			}
			return nil
		})
	}
	awaitWrite(false)
	code, grant, stderr := sluice(t, "", "acl", "grant", "write,create", "topic", "orders", "--as", "shop/checkout", "--cluster", "kafka/kafka", "-f", "-")
	if code != 0 {
		t.Fatal(stderr)
	}
	write(t, a.directory, "grant.yaml", "%s", grant)
	a.shell(t, "kubectl apply -f grant.yaml")
	awaitWrite(true)
	a.produceWithGuidesClients(t, address)
	a.shell(t, "kubectl delete -f grant.yaml")
	awaitWrite(false)
}

// startController runs the Roles controller with the config that the chart writes for the guide's values.
func (a *tokenAuthority) startController(t *testing.T, address string) {
	t.Helper()
	directory := t.TempDir()
	config := write(t, directory, "config.yaml", "{removalDelay: 100ms, clusters: [{namespace: kafka, identity: token, bootstrap: %q, tokenFile: %q, commandConfig: %q}]}",
		address, a.path("controller.token"), write(t, directory, "client.properties", "%s", a.local(docs.Started(t, "docs/tokens.md", "/kafka/kafka/ca.crt"))))
	stopped := make(chan struct{})
	go func() {
		defer close(stopped)
		cli.Run(t.Context(), []string{"rbac-sync", "--namespace=sluice-system", "--metrics=", "--health=", "--log-format=text", "--kubeconfig", a.kubeconfig, "--config", config},
			strings.NewReader(""), t.Output(), t.Output())
	}()
	t.Cleanup(func() { <-stopped })
}

func (a *tokenAuthority) produceWithGuidesClients(t *testing.T, address string) {
	t.Helper()
	java := write(t, t.TempDir(), "client.properties", "%s", a.local(docs.Started(t, "docs/tokens.md", "file:///token/kafka")))
	if out := run(t, KafkaReleases[len(KafkaReleases)-1], "org.apache.kafka.tools.VerifiableProducer",
		"--bootstrap-server", address, "--topic", "orders", "--max-messages", "1", "--command-config", java); !strings.Contains(out, "producer_send_success") {
		t.Errorf("the Java client did not write:\n%s", out)
	}
	packages := installPythonPackages(t, "(4, 0)", "confluent-kafka==2.16.1")
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	python := exec.CommandContext(ctx, "python3", "-c", strings.ReplaceAll(a.local(docs.Started(t, "docs/tokens.md", "oauth_cb")), "kafka.kafka:9093", address)+
		"producer.produce('orders', 'a', on_delivery=lambda error, _: print('result:', error))\nproducer.flush()")
	python.Env = append(os.Environ(), "PYTHONPATH="+packages)
	if out, err := python.CombinedOutput(); err != nil || !strings.Contains(string(out), "result: None") {
		t.Errorf("librdkafka did not write: %v\n%s", err, out)
	}
}
