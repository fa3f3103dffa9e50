package servers

import (
	"crypto/tls"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/test/docs"
	"github.com/sluice-dev/sluice/test/port"
)

// configureByHand returns a node with the plugin page's config, and the port of a further listener that
// terminates Istio mTLS with the key and certificate in pair.
func configureByHand(t *testing.T, r Release, pair string) (g *guarded, bypass int) {
	t.Helper()
	jar, err := os.ReadFile(pluginJar)
	if err != nil {
		t.Fatalf("%v; run make principal", err)
	}
	free := port.Free(t, 4)
	g = &guarded{release: r, directory: t.TempDir(), clients: free[0]}
	write(t, g.directory, filepath.Base(pluginJar), "%s", jar)
	write(t, g.directory, "log4j.properties", "%s", logging)
	write(t, g.directory, "log4j2.properties", "rootLogger.level=info\nrootLogger.appenderRef.out.ref=out\nappender.out.type=Console\nappender.out.name=out\n")
	files := t.TempDir()
	write(t, files, identity.SecretCurrent, "%s", meshSecret)
	for _, name := range []string{"cert-chain.pem", "key.pem", "root-cert.pem"} {
		write(t, files, name, "%s", pair)
	}
	documented := strings.NewReplacer(":9092", port.Local(free[0]), ":9094", port.Local(free[1]), ":9093", port.Local(free[2])+",BYPASS://"+port.Local(free[3]),
		"CONTROLLER:SSL", "CONTROLLER:SSL,BYPASS:SSL").Replace(docs.Started(t, "docs/plugin.md", "listener.name.clients"))
	format(t, r, write(t, g.directory, "server.properties", `%sprocess.roles=broker,controller
node.id=1
controller.quorum.voters=1@%s
controller.listener.names=CONTROLLER
inter.broker.listener.name=INTERNAL
log.dirs=%s
sluice.identity.secret.directory=%[4]s
sluice.identity.tls.directory=%[4]s
`, documented, port.Local(free[2]), filepath.Join(g.directory, "data"), files))
	g.add(t, quickStart+"listener.name.bypass.ssl.engine.factory.class=dev.sluice.kafka.IstioTlsSslEngineFactory\n"+
		"listener.name.bypass.principal.builder.class=dev.sluice.kafka.MeshPrincipalBuilder\n")
	return g, free[3]
}

func TestPluginPageStartsABrokerThatAcceptsIstiosServerName(t *testing.T) {
	const warning = "Illegal server name"
	id, _ := url.Parse(spiffeID("kafka/kafka"))
	pair, _ := selfSigned(t, id)
	own, err := tls.X509KeyPair([]byte(pair), []byte(pair))
	if err != nil {
		t.Fatal(err)
	}
	// Like a sidecar, it does not compare the certificate with the server name.
	sidecar := &tls.Config{ServerName: "outbound_.9092_._.kafka.kafka.svc.cluster.local", Certificates: []tls.Certificate{own}, InsecureSkipVerify: true}
	_, option, _ := strings.Cut(strings.Trim(docs.Started(t, "docs/plugin.md", "disableExtensions"), "\"\n"), " ")
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) {
			g, bypass := configureByHand(t, r, pair)
			config := g.add(t, "")
			g.process = start(t, r, g.directory, option, "kafka.Kafka", config)
			if told := brokersTold(t, bypass, sidecar); told != port.Local(bypass) || strings.Contains(g.process.said(t), warning) {
				t.Errorf("it advertises %s, or warns although it has %s", told, option)
			}
			anonymous := sidecar.Clone()
			anonymous.Certificates = nil
			if _, err := askBrokers(bypass, anonymous); err == nil {
				t.Error("it accepts a client without a certificate")
			}
			client, err := kgo.NewClient(kgo.SeedBrokers(startSidecar(t, spiffeID("shop/till"), port.Local(g.clients))))
			if err != nil {
				t.Fatal(err)
			}
			defer client.Close()
			eventually(t, "the listener with mesh identity", func() error { return client.Ping(t.Context()) })
			if testing.Short() {
				return
			}
			g.process.Stop()
			g.process = start(t, r, g.directory, "kafka.Kafka", config)
			plain := sidecar.Clone()
			plain.ServerName = "kafka"
			brokersTold(t, bypass, plain)
			if _, err := askBrokers(bypass, sidecar); err == nil || !strings.Contains(g.process.said(t), option) {
				t.Errorf("without %s, want a warning and a rejected handshake, got %v", option, err)
			}
		})
	}
}
