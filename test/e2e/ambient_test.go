package e2e

import (
	"context"
	"encoding/binary"
	"errors"
	"flag"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/sluice-dev/sluice/identity"
)

var provesAmbient = flag.Bool("ambient", false, "enables TestAmbientClients, which needs the cluster of make cluster")

const (
	// plainPort is the listener without mesh identity in kafka-hbone.yaml.
	plainPort = 9098
	// concurrentClients is how many clients of each account connect at once.
	concurrentClients = 40
)

// A hboneStep is a subtest. Its name and outcome go into the proof.
type hboneStep struct {
	name    string
	run     func(*securedCluster, *testing.T)
	outcome string
}

// hboneIdentitySteps run in this order on a broker with mesh identity, which starts without the second filter.
var hboneIdentitySteps = []hboneStep{
	{"Connect over HBONE with only the first filter", (*securedCluster).rejectsWithoutSecondFilter, "the broker rejects the connection with `no-id`"},
	{"Add the second filter with `sluice install`", (*securedCluster).addsSecondFilter,
		"a sidecar client's connection, and an HBONE connection to a port without mesh identity, stay open past the drain time"},
	{"Use Kafka over HBONE", (*securedCluster).enforcesOverHBONE,
		"one account can write, read, join its group, run transactions and create a topic, and another can do none of these"},
	{"Use Kafka through a sidecar", (*securedCluster).allowsAndDenies, "the same, on the same port; no request is ANONYMOUS"},
	{fmt.Sprintf("Connect %d clients of each account at once", concurrentClients), (*securedCluster).separatesTunnels, "each write is allowed or denied by its own account's ACLs"},
	{"Claim another identity in the CONNECT request", (*securedCluster).ignoresHTTPHeaders,
		"`x-forwarded-client-cert`, `baggage`, `forwarded` and `x-forwarded-for` change neither account's permissions"},
	{"Send a PROXY header through the tunnel", (*securedCluster).rejectsOwnHeader, "the connection is closed without a response, even if the header has the right secret"},
	{"Delete the first filter and keep the second", (*securedCluster).rejectsWithoutFirstFilter, "the broker rejects a request with `no-header`, and a forged header with `wrong-secret`"},
}

// defaultShutdownSteps follow them, because they replace the broker.
var defaultShutdownSteps = []hboneStep{
	{"Delete that broker while a tunnel is idle, with default values", (*securedCluster).closesIdleTunnels,
		"an idle tunnel is closed while a silent Kafka connection stays open; the broker shuts down cleanly, and the sidecar exits by itself"},
}

func TestAmbientClients(t *testing.T) {
	if !*provesAmbient {
		t.Skip("run it with make e2e-ambient")
	}
	var rows []string
	runSteps := func(t *testing.T, g *securedCluster, steps []hboneStep) {
		for _, step := range steps {
			if !t.Run(step.name, func(t *testing.T) {
				step.run(g, t)
				rows = append(rows, fmt.Sprintf("| %s | %s |\n", step.name, step.outcome))
			}) {
				return
			}
		}
	}
	t.Run("identity", func(t *testing.T) {
		for _, port := range identityPorts {
			deleteFilter(t, identity.HBONEFilterName(port))
		}
		g := startHBONEBroker(t, true)
		g.grant(t, 1)
		runSteps(t, g, hboneIdentitySteps)
		g.assertNoAnonymous(t)
		ambient := g.overHBONE(t)
		eventually(t, "the first filter is back", func(context.Context) error { return ambient.send(alice, request()) })
		runSteps(t, g, defaultShutdownSteps)
	})
	t.Run("shutdown", func(t *testing.T) { runSteps(t, startHBONEBroker(t, false), idleTunnelSteps) })
	if t.Failed() || *proofFile == "" || len(rows) != len(hboneIdentitySteps)+len(defaultShutdownSteps)+len(idleTunnelSteps) {
		return
	}
	versions, err := versionsOfCluster(t.Context())
	if err == nil {
		err = writeSection(ambientHeading, fmt.Sprintf(ambientSection, versions, kafkaNewest, strings.Join(rows, "")))
	}
	if err != nil {
		t.Fatal(err)
	}
}

const ambientHeading = "\n## Ambient clients\n"

const ambientSection = ambientHeading + `
` + "`make e2e-ambient`" + ` writes this section when [TestAmbientClients](../test/e2e/ambient_test.go) passes. It ran with
%s, and one node of Kafka %s with a classic sidecar.

**The test uses an HBONE client, not ztunnel,** which is in no package registry. [The client](../test/e2e/hbone_client_test.go) opens an HTTP/2 CONNECT tunnel to
port 15008 of the broker's pod, with a workload certificate from istiod, and a real Kafka client connects through it. So ztunnel's own decisions are not tested:
traffic capture, routing, policy enforcement and tunnel pooling. Neither are waypoints.

| step | outcome |
|---|---|
%s
The stock Envoy cannot load istiod's filter that records the tunnel's peer, so the test cluster [replaces it with an equivalent](../test/cluster/files/hbone.yaml).
[test/istio](../test/istio/identity_filters_test.go) checks istiod's own config for the filter state key and the listener names that Sluice's filters depend on.
`

func startHBONEBroker(t *testing.T, withIdentity bool) *securedCluster {
	t.Helper()
	g := &securedCluster{namespace: newNamespace(t, with), accounts: []string{nodes, alice, bob, outsider}, pods: []string{"kafka-0"}}
	g.bootstrap = []string{g.address(g.pods[0], filtered)}
	haveSecret(t, g.namespace)
	apply(t, g.namespace, "kafka-client.yaml", map[string]any{"Version": kafkaNewest, "Accounts": g.accounts, "Certificates": certificatesDirectory})
	for _, each := range g.brokerObjects(t, withIdentity) {
		create(t, each)
	}
	g.ready(t)
	return g
}

func (g *securedCluster) brokerObjects(t *testing.T, withIdentity bool) []*unstructured.Unstructured {
	t.Helper()
	host, _, _ := strings.Cut(g.bootstrap[0], ":")
	return render(t, g.namespace, "kafka-hbone.yaml", map[string]any{"Version": kafkaNewest, "Identity": withIdentity, "Host": host})
}

// deleteFilter deletes an identity filter until the next install, or the end of the test.
func deleteFilter(t *testing.T, name string) {
	t.Helper()
	filter := object("networking.istio.io/v1alpha3", "EnvoyFilter", meshNamespace, name)
	if err := errors.Join(setUnused(t.Context(), filter), testCluster.Delete(t.Context(), filter)); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if _, err := sluice(context.Background(), installation()...); err != nil {
			t.Error(err)
		}
	})
}

// exchange sends bytes that end in a request, and reads the whole response. It returns errRefused if
// the connection closes first.
func exchange(connection net.Conn, bytes []byte) error {
	err := connection.SetDeadline(time.Now().Add(waitTimeout))
	if err == nil {
		_, err = connection.Write(bytes)
	}
	var head struct{ Size, Correlation uint32 }
	if err == nil {
		err = binary.Read(connection, binary.BigEndian, &head)
	}
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return errors.New("the connection stays open, without a response")
	case err != nil:
		return errRefused
	case head.Correlation != requestNumber:
		return fmt.Errorf("the response is %+v", head)
	}
	_, err = io.CopyN(io.Discard, connection, int64(head.Size)-4)
	return err
}

// send does one exchange on a new connection to the port with mesh identity.
func (g *securedCluster) send(account string, bytes []byte) error {
	connection, err := g.connect(account, g.bootstrap[0])
	if err != nil {
		return err
	}
	defer connection.Close()
	return exchange(connection, bytes)
}

// open returns a connection on which the broker has responded.
func (g *securedCluster) open(t *testing.T, account string, port int) net.Conn {
	t.Helper()
	connection, err := g.connect(account, g.address(g.pods[0], port))
	if err == nil {
		t.Cleanup(func() { connection.Close() })
		err = exchange(connection, request())
	}
	if err != nil {
		t.Fatalf("%s on port %d: %v", account, port, err)
	}
	return connection
}

// proxyHas waits until a page of the admin interface of the broker's sidecar contains a text.
func (g *securedCluster) proxyHas(t *testing.T, page, text string) {
	t.Helper()
	eventually(t, page+" has "+text, func(ctx context.Context) error {
		got, err := run(ctx, g.namespace, g.pods[0], proxy, "pilot-agent", "request", "GET", page)
		if err == nil && !strings.Contains(got, text) {
			err = fmt.Errorf("it ends with %s", tail(got, 5))
		}
		return err
	})
}

func (g *securedCluster) rejectsWithoutSecondFilter(t *testing.T) {
	if err := not(g.overHBONE(t).send(alice, request())); err != nil {
		t.Fatal(err)
	}
	waitForLog(t, g.namespace, g.pods[0], "kafka", `Refused a connection .*: no-id`)
}

func (g *securedCluster) addsSecondFilter(t *testing.T) {
	ambient := g.overHBONE(t)
	open := map[string]net.Conn{"the sidecar client": g.open(t, alice, filtered), "the HBONE client": ambient.open(t, alice, plainPort)}
	if _, err := sluice(t.Context(), installation()...); err != nil {
		t.Fatal(err)
	}
	eventually(t, "the second filter", func(context.Context) error { return ambient.send(alice, request()) })
	g.proxyHas(t, "stats?filter=listener_manager", "total_filter_chains_draining: 0")
	g.proxyHas(t, "stats?filter=listener_manager", "total_listeners_draining: 0")
	for name, connection := range open {
		if err := exchange(connection, request()); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
}

func (g *securedCluster) enforcesOverHBONE(t *testing.T) {
	g.overHBONE(t).allowsAndDenies(t)
	for account, decision := range map[string]string{alice: "Allowed", bob: "Denied"} {
		waitForLog(t, g.namespace, g.pods[0], "kafka", g.principal(account)+" is "+decision+" operation = WRITE")
	}
}

// writesByACL checks that only alice can write.
func (g *securedCluster) writesByACL(t *testing.T, clients int) {
	t.Helper()
	var all sync.WaitGroup
	for range clients {
		for account, want := range map[string]error{alice: nil, bob: kerr.TopicAuthorizationFailed} {
			all.Go(func() {
				ctx, cancel := context.WithTimeout(t.Context(), waitTimeout)
				defer cancel()
				if err := produce(ctx, t, g, account); !errors.Is(err, want) {
					t.Errorf("%s got %v, want %v", account, err, want)
				}
			})
		}
	}
	all.Wait()
}

// Envoy pools the connections behind a tunnel, and each must carry its own tunnel's identity.
func (g *securedCluster) separatesTunnels(t *testing.T) {
	g.overHBONE(t).writesByACL(t, concurrentClients)
}

func (g *securedCluster) ignoresHTTPHeaders(t *testing.T) {
	ambient := g.overHBONE(t)
	for _, each := range ambient.tunnels {
		each.header = http.Header{
			"X-Forwarded-Client-Cert": {"URI=" + strings.TrimPrefix(g.principal(nodes), "User:")},
			"Baggage":                 {"k8s.namespace.name=" + g.namespace + ",service.name=" + nodes},
			"Forwarded":               {"for=" + each.podIP},
			"X-Forwarded-For":         {each.podIP},
		}
	}
	ambient.writesByACL(t, concurrentClients)
}

func (g *securedCluster) rejectsOwnHeader(t *testing.T) {
	ambient, target := g.overHBONE(t), &attackTarget{securedCluster: g}
	for _, secret := range []string{"", guess, target.secret(t)} {
		if err := not(ambient.send(bob, target.forged(secret))); err != nil {
			t.Errorf("with a secret of %d bytes: %v", len(secret), err)
		}
	}
	if err := ambient.send(bob, request()); err != nil {
		t.Errorf("without a header: %v", err)
	}
}

func (g *securedCluster) rejectsWithoutFirstFilter(t *testing.T) {
	ambient, target := g.overHBONE(t), &attackTarget{securedCluster: g}
	deleteFilter(t, identity.FilterName(filtered))
	eventually(t, "the sidecar stops writing the header", func(context.Context) error { return not(ambient.send(alice, request())) })
	if err := not(ambient.send(bob, target.forged(guess))); err != nil {
		t.Error(err)
	}
	for _, reason := range []string{"no-header", "wrong-secret"} {
		waitForLog(t, g.namespace, g.pods[0], "kafka", `Refused a connection .*: `+reason)
	}
}
