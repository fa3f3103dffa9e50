package e2e

// Proves: docs/tokens.md internal/kafka/token.go internal/ops/live/token.go internal/model/broker/tokens.go

import (
	"context"
	"flag"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/test/docs"
)

var provesTokens = flag.Bool("tokens", false, "enables TestTokens, which must run alone")

const tokensGuide = root + "/docs/tokens.md"

// The brokers' own listeners are on localhost, where only they are ANONYMOUS.
const tokenBrokerConfig = `process.roles=broker,controller
node.id=0
controller.quorum.voters=0@127.0.0.1:9090
controller.listener.names=CONTROLLER
inter.broker.listener.name=INTERNAL
listeners=CONTROLLER://127.0.0.1:9090,INTERNAL://127.0.0.1:9091,TOKENS://:9093
advertised.listeners=INTERNAL://127.0.0.1:9091,TOKENS://kafka.kafka:9093
listener.security.protocol.map=CONTROLLER:PLAINTEXT,INTERNAL:PLAINTEXT,TOKENS:SASL_SSL
log.dirs=/var/lib/kafka/data/log
offsets.topic.replication.factor=1
ssl.keystore.type=PEM
ssl.keystore.location=/tls/pair.pem
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS;User:system:serviceaccount:kafka:kafka-admin
`

// startTokenCluster follows the guide, and returns the directory with its files.
func startTokenCluster(t *testing.T) (dir string) {
	t.Helper()
	dir = t.TempDir()
	authority, pair := selfSigned(t, "kafka.kafka")
	manifest, err := os.ReadFile("manifests/tokens.yaml")
	if err != nil {
		t.Fatal(err)
	}
	client := docs.Started(t, "docs/tokens.md", "file:///token/kafka")
	for name, content := range map[string]string{
		"server.properties": tokenBrokerConfig + docs.Started(t, "docs/tokens.md", "listener.name.tokens"), "pair.pem": pair, "ca.crt": authority,
		"kafka.properties": client, "vault.properties": strings.Replace(client, "/token/kafka", "/token/vault", 1),
		"client.properties": docs.Started(t, "docs/tokens.md", "/kafka/kafka/ca.crt"), "admin.properties": docs.Started(t, "docs/tokens.md", "location=ca.crt"),
		"values.yaml": docs.Started(t, "docs/tokens.md", "tokenAudience"),
		"pods.yaml":   string(manifest) + "---\n" + strings.ReplaceAll(string(manifest[strings.LastIndex(string(manifest), "apiVersion: v1\nkind: ServiceAccount"):]), "checkout", "reports"),
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	reserveExample(t, "--set", "rbacSync.enabled=true")
	t.Cleanup(func() {
		if output, err := attemptScript(context.WithoutCancel(t.Context()), "kubectl delete clusterrolebinding public-token-keys"); err != nil {
			t.Error(output, err)
		}
	})
	repository, tag := image()
	succeeds(t, documented(t, tokensGuide, "public-token-keys")+"cd "+dir+`
for namespace in kafka shop sluice-system; do kubectl create namespace $namespace; done
kubectl label namespace sluice-system pod-security.kubernetes.io/enforce=restricted
kubectl create configmap kafka -n kafka --from-file server.properties
kubectl create secret generic tls -n kafka --from-file pair.pem
kubectl create configmap client -n shop --from-file kafka.properties --from-file vault.properties
`+documented(t, tokensGuide, "create serviceaccount")+documented(t, tokensGuide, "create configmap")+
		strings.TrimSpace(documented(t, tokensGuide, "sluice install"))+` --wait 2m --set image.repository=`+repository+` --set image.tag=`+tag+`
kubectl apply -f pods.yaml
kubectl wait -n kafka pod/kafka --for condition=Ready --timeout 4m
kubectl wait -n shop pod --all --for condition=Ready --timeout 4m
`)
	succeeds(t, "cd "+dir+"\n"+documented(t, tokensGuide, "allow-controller"), "acts as the super user User:system:serviceaccount:kafka:kafka-admin")
	return dir
}

func produceWithToken(pod, audience string) string {
	return fmt.Sprintf("kubectl exec -i -n shop %s -- /opt/kafka/bin/kafka-console-producer.sh --bootstrap-server kafka.kafka:9093 --topic orders --sync --command-config /config/%s.properties", pod, audience)
}

func TestTokens(t *testing.T) {
	if !*provesTokens {
		t.Skip("run it with make e2e-tokens")
	}
	inDir := "cd " + startTokenCluster(t) + "\n"
	if containers := succeeds(t, "kubectl get pods -A -o 'jsonpath={..containers[*].name} {..initContainers[*].name}'"); strings.Contains(containers, proxy) {
		t.Fatalf("a pod has a sidecar: %s", containers)
	}
	const (
		principal = "User:system:serviceaccount:shop:checkout"
		live      = " --live --command-config admin.properties"
		canI      = "sluice can-i produce orders -n shop --as pod/"
		token     = "kubectl exec -n shop checkout -- sha256sum /token/kafka"
		restarted = "kubectl get pods -n sluice-system -l app.kubernetes.io/name=sluice-rbac-sync -o 'jsonpath={..uid} {..restartCount}'"
	)
	firstToken, controller, expired := succeeds(t, token), succeeds(t, restarted), time.Now().Add(11*time.Minute)
	succeeds(t, "sluice principal pod/checkout -n shop", principal)
	fails(t, inDir+canI+"checkout"+live, "no: "+principal)
	succeeds(t, inDir+documented(t, tokensGuide, "sluice acl grant"))
	succeeds(t, inDir+canI+"checkout"+live, "yes: "+principal)
	succeeds(t, canI+"checkout", "yes: "+principal)
	fails(t, canI+"reports", "no: User:system:serviceaccount:shop:reports")
	if acls := succeeds(t, inDir+"sluice acl convert"+live); strings.Contains(acls, "spiffe") {
		t.Errorf("the cluster has no mesh identity, but ACLs for one:\n%s", acls)
	}
	prints(t, "echo a | "+produceWithToken("reports", "kafka"), "AuthorizationException")
	prints(t, "echo a | "+produceWithToken("checkout", "vault"), "invalid_token")
	if audit := succeeds(t, "sluice audit --fail-on never", "match the Roles"); strings.Contains(audit, "security/token-") {
		t.Error("the guide's listener has a finding")
	}

	// One producer writes until the tokens that it and the controller started with have expired.
	records := int(time.Until(expired) / (5 * time.Second))
	output, err := runWithInput(t.Context(), "shop", "checkout", "client", nil, "bash", "-c", fmt.Sprintf(
		"for i in $(seq %d); do echo $i; sleep 5; done | %s 2>&1", records, strings.SplitN(produceWithToken("", "kafka"), " -- ", 2)[1]))
	if err != nil || strings.Contains(output, "Exception") {
		t.Fatalf("the producer failed: %v\n%s", err, output)
	}
	succeeds(t, "kubectl exec -n kafka pod/kafka -- /opt/kafka/bin/kafka-run-class.sh org.apache.kafka.tools.GetOffsetShell --bootstrap-server 127.0.0.1:9091 --topic orders", fmt.Sprintf("orders:0:%d\n", records))
	if succeeds(t, token) == firstToken {
		t.Error("the client's token was not replaced")
	}

	succeeds(t, inDir+documented(t, tokensGuide, "kubectl delete"))
	fails(t, inDir+canI+"checkout"+live, "no: "+principal)
	prints(t, "echo a | "+produceWithToken("checkout", "kafka"), "AuthorizationException")
	if log := succeeds(t, "kubectl logs -n sluice-system deploy/sluice-rbac-sync"); strings.Contains(log, "rejected the token") || succeeds(t, restarted) != controller {
		t.Error("the controller did not survive the rotation of its token")
	}
}
