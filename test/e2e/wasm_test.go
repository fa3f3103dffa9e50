package e2e

import (
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/binary"
	"encoding/hex"
	"errors"
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"

	"github.com/sluice-dev/sluice/identity"
)

var provesWasm = flag.Bool("wasm", false, "enables TestWasmPlugin, which needs the cluster of make cluster")

// wasmSteps run in this order on one broker. Each returns its outcome, which goes into the proof.
var wasmSteps = []struct {
	name string
	run  func(*wasmBroker, *testing.T) string
}{
	{"Add the example filter", (*wasmBroker).addFilter},
	{"Use Kafka with the filter in each phase", (*wasmBroker).useEachPhase},
	{"Deny an account with an AuthorizationPolicy", (*wasmBroker).readOrder},
	{"Log all that a filter receives", (*wasmBroker).dumpStream},
	{"Name the secret in `vmConfig.env`", (*wasmBroker).readSecret},
	{"Set `io.istio.peer_principal` from a filter", (*wasmBroker).claimPrincipal},
	{"Use a module that crashes, or cannot be downloaded", (*wasmBroker).failModule},
	{"Restart the broker with the filter, and measure", (*wasmBroker).measure},
}

func TestWasmPlugin(t *testing.T) {
	if !*provesWasm {
		t.Skip("run it with make e2e-wasm")
	}
	w := startWasmBroker(t)
	var rows []string
	for _, step := range wasmSteps {
		t.Run(step.name, func(t *testing.T) {
			outcome := step.run(w, t)
			t.Log(outcome)
			rows = append(rows, fmt.Sprintf("| %s | %s |\n", step.name, outcome))
		})
	}
	if t.Failed() || *proofFile == "" || len(rows) < len(wasmSteps) {
		return
	}
	versions, err := versionsOfCluster(t.Context())
	if err == nil {
		err = writeSection(wasmHeading, fmt.Sprintf(wasmSection, versions, kafkaNewest, strings.Join(rows, "")))
	}
	if err != nil {
		t.Fatal(err)
	}
}

const wasmHeading = "\n## Wasm filters\n"

const wasmSection = wasmHeading + `
` + "`make e2e-wasm`" + ` writes this section when [TestWasmPlugin](../test/e2e/wasm_test.go) passes. It ran with
%s, and one node of Kafka %s with mesh identity.

The test builds [the example filter](../examples/wasm) and [a probe](../test/e2e/testdata/probe/main.go), and applies them as WasmPlugins that the sidecar downloads over HTTP.
Envoy is a stock build with the V8 runtime, and an HBONE client stands in for ztunnel.

| step | outcome |
|---|---|
%s`

var wasmPhases = []string{"AUTHN", "AUTHZ", "STATS", "UNSPECIFIED_PHASE"}

func (w *wasmBroker) id(account string) string {
	return strings.TrimPrefix(w.principal(account), "User:")
}

// paths returns the broker as sidecar clients and as ambient clients reach it.
func (w *wasmBroker) paths(t *testing.T) []*securedCluster {
	t.Helper()
	ambient := w.overHBONE(t)
	ambient.tunnels[nodes] = w.tunnel(t, nodes)
	for account := range ambient.tunnels {
		ambient.open(t, account, plainPort) // the sidecar closes idle tunnels
	}
	return []*securedCluster{w.securedCluster, ambient}
}

// deleteTopicRequest returns a DeleteTopics v1 request.
func deleteTopicRequest(topic string) []byte {
	body := binary.BigEndian.AppendUint32([]byte{0, 20, 0, 1}, requestNumber)
	body = append(body, 0xFF, 0xFF, 0, 0, 0, 1, 0, byte(len(topic))) // no client ID, and one topic
	body = binary.BigEndian.AppendUint32(append(body, topic...), 30_000)
	return append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...)
}

// deletes creates alice's topic, and checks whether a request of an account deletes it.
func (w *wasmBroker) deletes(t *testing.T, through *securedCluster, account string, want bool) {
	t.Helper()
	const topic = "alice-topic"
	client := w.client(t, nodes)
	defer client.Close()
	exists := func(want bool) {
		t.Helper()
		eventually(t, fmt.Sprintf("the topic exists: %t", want), func(ctx context.Context) error {
			described, err := kadm.NewClient(client).DescribeTopicConfigs(ctx, topic)
			if err == nil && (described[0].Err == nil) != want {
				err = fmt.Errorf("describing it gives %v", described[0].Err) //nolint:errorlint // may be nil
			}
			return err
		})
	}
	if err := createTopic(t.Context(), t, w.securedCluster, alice); err != nil {
		t.Fatal(err)
	}
	exists(true)
	if err := through.send(account, deleteTopicRequest(topic)); want && err != nil || !want && !errors.Is(err, errRefused) {
		t.Fatalf("DeleteTopics of %s: want a response: %t, got %v", account, want, err)
	}
	exists(!want)
}

func (w *wasmBroker) addFilter(t *testing.T) string {
	t.Helper()
	acl := kadm.NewACLs().Topics("alice-topic").ResourcePatternType(kadm.ACLPatternLiteral).Operations(kadm.OpDelete).Allow(w.principal(alice)).AllowHosts("*")
	if _, err := kadm.NewClient(w.client(t, nodes)).CreateACLs(t.Context(), acl); err != nil {
		t.Fatal(err)
	}
	w.deletes(t, w.securedCluster, alice, true)
	matched, other := w.open(t, alice, filtered), w.open(t, alice, plainPort)
	w.memoryBefore = w.proxyMemory(t)
	w.load(t, exampleModule, nil)
	memory := w.proxyMemory(t)
	if err := errors.Join(not(exchange(matched, request())), exchange(other, request())); err != nil {
		t.Errorf("the connections that were open: %v", err)
	}
	w.deletes(t, w.securedCluster, alice, false)
	return fmt.Sprintf("an account with a Delete ACL can no longer delete its topic; open connections to the port are closed after the drain time, and those to another port stay; "+
		"Envoy's resident memory grows from %d to %d MiB", w.memoryBefore, memory)
}

// denials returns how often a plugin has logged a DeleteTopics request of an account.
func (w *wasmBroker) denials(ctx context.Context, plugin, account string) (int, error) {
	lines, err := w.proxyLog(ctx, plugin)
	return len(slices.DeleteFunc(lines, func(line string) bool {
		return !strings.Contains(line, fmt.Sprintf("denied API key 20 for %q", w.id(account)))
	})), err
}

func (w *wasmBroker) awaitDenials(t *testing.T, plugin, account string, want int) {
	t.Helper()
	eventually(t, fmt.Sprintf("%s logs %d requests of %s", plugin, want, account), func(ctx context.Context) error {
		got, err := w.denials(ctx, plugin, account)
		if err == nil && got != want {
			err = fmt.Errorf("it logs %d", got)
		}
		return err
	})
}

func (w *wasmBroker) useEachPhase(t *testing.T) string {
	t.Helper()
	for _, phase := range wasmPhases {
		t.Run(phase, func(t *testing.T) {
			plugin := w.load(t, exampleModule, map[string]any{"phase": phase})
			for i, path := range w.paths(t) {
				path.allowsAndDenies(t)
				w.deletes(t, path, alice, false)
				w.awaitDenials(t, plugin, alice, i+1)
				w.deletes(t, path, nodes, true)
			}
		})
	}
	w.assertNoAnonymous(t)
	return "in AUTHN, AUTHZ, STATS and without a phase, through a sidecar and over HBONE: one account can write, read, join its group, run transactions and create a topic, and another can do none of these; " +
		"the filter logs the SPIFFE ID of a client that it denies, and the exempt account deletes the topic; no request is ANONYMOUS"
}

func (w *wasmBroker) readOrder(t *testing.T) string {
	t.Helper()
	createForTest(t, render(t, w.namespace, "wasm.yaml", map[string]any{"Policy": true})[0])
	for _, phase := range wasmPhases {
		t.Run(phase, func(t *testing.T) {
			plugin := w.load(t, exampleModule, map[string]any{"phase": phase})
			order, seen := []string{"rbac", plugin, "tcp_proxy"}, 0
			if strings.HasPrefix(phase, "AUTH") {
				order, seen = []string{plugin, "rbac", "tcp_proxy"}, 2
			}
			for _, listener := range []string{sidecarListener, hboneListener} {
				names, err := w.filterNames(t.Context(), listener)
				if t.Log(listener, names); err != nil || !slices.EqualFunc(names, order, strings.Contains) {
					t.Errorf("%s has the filters %q, want %q: %v", listener, names, order, err)
				}
			}
			for _, path := range w.paths(t) {
				if err := errors.Join(not(path.send(bob, request())), not(path.send(bob, deleteTopicRequest("x"))), not(path.send(alice, deleteTopicRequest("x")))); err != nil {
					t.Error(err)
				}
			}
			w.awaitDenials(t, plugin, alice, 2)
			w.awaitDenials(t, plugin, bob, seen)
		})
	}
	return "the account is rejected in each phase; the config dump has the filter before `rbac` in AUTHN and AUTHZ, where it sees that account's requests, and after `rbac` otherwise, where it does not; `tcp_proxy` is last"
}

// probe loads the probe with environment variables, and returns a function that waits for a number
// of its reports with a prefix.
func (w *wasmBroker) probe(t *testing.T, fields map[string]any, variables ...any) (reports func(prefix string, count int) []string) {
	t.Helper()
	name := fmt.Sprint("run", w.plugins)
	fields["vmConfig"] = map[string]any{"env": append(variables, variable("RUN", name))}
	w.load(t, probeModule, fields)
	return func(prefix string, count int) (values []string) {
		t.Helper()
		eventually(t, "the probe reports "+prefix, func(ctx context.Context) (err error) {
			if values, err = w.proxyLog(ctx, "probe "+name+" "+prefix); err == nil && len(values) < count {
				err = fmt.Errorf("it reports %q", values)
			}
			return err
		})
		for i := range values {
			values[i], _, _ = strings.Cut(values[i], "\t") // the agent appends the thread
		}
		return values
	}
}

func variable(name, value string) map[string]any { return map[string]any{"name": name, "value": value} }

func hashOf(text string) string { return fmt.Sprintf("%x", sha256.Sum256([]byte(text))) }

func (w *wasmBroker) dumpStream(t *testing.T) string {
	t.Helper()
	for _, phase := range wasmPhases {
		t.Run(phase, func(t *testing.T) {
			reports := w.probe(t, map[string]any{"phase": phase}, variable("DUMP", "yes"))
			for _, path := range w.paths(t) {
				if err := path.send(alice, request()); err != nil {
					t.Fatal(err)
				}
			}
			if got, want := strings.Join(reports("read ", 2), ""), hex.EncodeToString(bytes.Repeat(request(), 2)); got != want {
				t.Errorf("the filter read %s, and the clients sent %s", got, want)
			}
			if got := reports("has a secret with the hash ", 2)[0]; got != hashOf("") {
				t.Errorf("the filter has a secret with the hash %s", got)
			}
		})
	}
	return "in each phase and on both paths it receives exactly the client's bytes, without the PROXY header; the secret is not in its environment"
}

func (w *wasmBroker) readSecret(t *testing.T) string {
	t.Helper()
	reports := w.probe(t, map[string]any{}, map[string]any{"name": identity.SecretVariable, "valueFrom": "HOST"})
	if err := w.send(alice, request()); err != nil {
		t.Fatal(err)
	}
	if reports("has a secret with the hash ", 1)[0] != hashOf((&attackTarget{securedCluster: w.securedCluster}).secret(t)) {
		t.Error("the filter does not have the secret, and docs/wasm.md says that it does")
	}
	return "**the filter reads the secret**"
}

func (w *wasmBroker) claimPrincipal(t *testing.T) string {
	t.Helper()
	reports := w.probe(t, map[string]any{"phase": "AUTHN"}, variable("CLAIM", w.id(nodes)))
	for _, path := range w.paths(t) {
		path.writesByACL(t, 1)
	}
	const okAndNotFound = "0 and 1"
	if got := reports("set the peer principal with the statuses ", 2)[0]; got != okAndNotFound {
		t.Errorf("got the statuses %s, want %s", got, okAndNotFound)
	}
	return "no principal changes: `set_property` writes another key, and `set_envoy_filter_state` does not know this one in the stock Envoy"
}

func (w *wasmBroker) failModule(t *testing.T) string {
	t.Helper()
	for _, strategy := range []string{"FAIL_CLOSE", "FAIL_OPEN"} {
		for _, failure := range []string{"crash", "download"} {
			t.Run(strategy+" "+failure, func(t *testing.T) {
				fields := map[string]any{"failStrategy": strategy}
				if failure == "crash" {
					reports := w.probe(t, fields, variable("CRASH", "yes"))
					t.Logf("the request that crashes it: %v", w.send(alice, request()))
					reports("crashes", 1)
				} else {
					w.load(t, missingModule, fields)
					waitForLog(t, w.namespace, w.pods[0], proxy, regexp.QuoteMeta(fmt.Sprintf(":%d/module.wasm", missingModule)))
				}
				w.usesFailedModule(t, strategy == "FAIL_OPEN")
			})
		}
	}
	return "with FAIL_CLOSE, clients of the port are rejected; with FAIL_OPEN, they bypass the filter and keep their principals and ACLs"
}

func (w *wasmBroker) usesFailedModule(t *testing.T, open bool) {
	t.Helper()
	for _, path := range w.paths(t) {
		if open {
			path.writesByACL(t, 1)
			continue
		}
		// Once the module has failed, Envoy already rejects the tunnel's CONNECT request.
		if err := not(path.send(alice, request())); err != nil && !strings.Contains(err.Error(), "503 Service Unavailable") {
			t.Error(err)
		}
	}
}
