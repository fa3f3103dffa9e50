package servers

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/test/port"
	"github.com/sluice-dev/sluice/wait/target"
)

const (
	pluginJar   = "../../bin/sluice-principal.jar"
	meshSecret  = "the-secret-of-the-stand-in-sidecars"
	trustDomain = "cluster.local"
)

// pluginReleases are all releases that the plugin supports. CI runs at most one of them per test.
var pluginReleases = append(slices.Clone(KafkaReleases), Release{"kafka", "4.4.0", []string{
	"org.apache.kafka:kafka_2.13:4.4.0", "org.apache.kafka:kafka-tools:4.4.0", "org.apache.logging.log4j:log4j-slf4j-impl:2.25.3",
}, nil})

// A meshNode is a guarded node with the plugin's jar and CountingAuthorizer. Its SASL listener has no
// mesh identity, and serves the super user admin and the other SASL users.
type meshNode struct {
	*guarded
	// sidecars has the address of each service account's stand-in sidecar.
	sidecars map[string]string
}

// startMeshNode runs a node for service accounts, given as NAMESPACE/NAME, and for SASL users. The
// properties take precedence over all others.
//
// Each account has its own listener, which is advertised as the port of the account's sidecar. An
// unmodified client therefore keeps its identity when it follows Metadata.
func startMeshNode(t *testing.T, r Release, properties string, accounts []string, users ...string) *meshNode {
	t.Helper()
	jar, err := os.ReadFile(pluginJar)
	if err != nil {
		t.Fatalf("%v; run make principal", err)
	}
	n := &meshNode{guarded: prepare(t, r, "info", users...), sidecars: map[string]string{}}
	write(t, n.directory, filepath.Base(pluginJar), "%s", jar)
	secrets := t.TempDir()
	write(t, secrets, identity.SecretCurrent, "%s", meshSecret)

	listeners, advertised := []string{n.property(t, "listeners")}, []string{n.property(t, "advertised.listeners")}
	protocols := []string{n.property(t, "listener.security.protocol.map")}
	var config strings.Builder
	for i, account := range accounts {
		name, listener := fmt.Sprintf("MESH%d", i), port.Local(port.Free(t, 1)[0])
		n.sidecars[account] = startSidecar(t, spiffeID(account), listener)
		listeners = append(listeners, name+"://"+listener)
		advertised = append(advertised, name+"://"+n.sidecars[account])
		protocols = append(protocols, name+":SSL")
		fmt.Fprintf(&config, `listener.name.%[1]s.ssl.engine.factory.class=dev.sluice.kafka.MeshIdentitySslEngineFactory
listener.name.%[1]s.principal.builder.class=dev.sluice.kafka.MeshPrincipalBuilder
`, strings.ToLower(name))
	}
	fmt.Fprintf(&config, `listeners=%s
advertised.listeners=%s
listener.security.protocol.map=%s
sluice.identity.trust.domains=%s
sluice.identity.secret.directory=%s
authorizer.class.name=dev.sluice.kafka.CountingAuthorizer
`, strings.Join(listeners, ","), strings.Join(advertised, ","), strings.Join(protocols, ","), trustDomain, secrets)
	n.start(t, quickStart+config.String()+properties)
	for _, address := range n.sidecars {
		number, _ := strconv.Atoi(address[strings.LastIndex(address, ":")+1:])
		answers(t, target.Kafka, number)
	}
	return n
}

// property returns a value from the node's config file.
func (g *guarded) property(t *testing.T, name string) (value string) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(g.directory, "server.properties"))
	if err != nil {
		t.Fatal(err)
	}
	for line := range strings.Lines(string(text)) {
		if rest, ok := strings.CutPrefix(line, name+"="); ok {
			value = strings.TrimSpace(rest)
		}
	}
	return value
}

func spiffeID(account string) string {
	namespace, name, _ := strings.Cut(account, "/")
	return identity.ID{TrustDomain: trustDomain, Namespace: namespace, Account: name}.String()
}

// meshPrincipal returns the principal of NAMESPACE/NAME in ACLs.
func meshPrincipal(account string) string { return "User:" + spiffeID(account) }

// meshClient returns a franz-go client of a service account. The caller closes it.
func (n *meshNode) meshClient(t *testing.T, account string, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(slices.Concat(shortWaits, []kgo.Opt{kgo.SeedBrokers(n.sidecars[account])}, options)...)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// mbeans returns an attribute of the MBeans that match a pattern, by their canonical names, in which
// the keys are sorted.
func (n *meshNode) mbeans(t *testing.T, pattern, attribute string) map[string]string {
	t.Helper()
	values := map[string]string{}
	for line := range strings.Lines(run(t, n.release, "testdata/MBeans.java", strconv.Itoa(n.process.command.Process.Pid), pattern, attribute)) {
		name, value, _ := strings.Cut(strings.TrimSpace(line), "\t")
		values[name] = value
	}
	return values
}
