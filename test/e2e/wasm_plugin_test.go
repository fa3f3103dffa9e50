package e2e

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

// The ports on which the pod "modules" serves the two filters, and one on which it serves nothing.
const exampleModule, probeModule, missingModule = 8001, 8002, 8003

// The broker sidecar's listeners for sidecar clients and for HBONE.
const sidecarListener, hboneListener = "virtualInbound", "main_internal"

// A wasmBroker has mesh identity, and a server for Wasm modules.
type wasmBroker struct {
	*securedCluster
	moduleHost string
	// plugins counts the WasmPlugins, each of which gets a new name.
	plugins int
	// memoryBefore is the sidecar's resident memory in MiB before it loaded any module.
	memoryBefore int
}

func startWasmBroker(t *testing.T) *wasmBroker {
	t.Helper()
	modules := map[int][]byte{exampleModule: buildModule(t, root+"/examples/wasm"), probeModule: buildModule(t, "testdata/probe")}
	w := &wasmBroker{securedCluster: startHBONEBroker(t, true)}
	apply(t, w.namespace, "wasm.yaml", map[string]any{"Policy": false, "Version": kafkaNewest, "Example": exampleModule, "Probe": probeModule})
	w.grant(t, 1)
	running(t, w.namespace, "modules", "server")
	for port, module := range modules {
		upload(t, w.namespace, "modules", "server", "/tmp/"+strconv.Itoa(port), module)
	}
	upload(t, w.namespace, "modules", "server", "/tmp/copied", nil)
	server, err := getPod(t.Context(), w.namespace, "modules")
	if err != nil {
		t.Fatal(err)
	}
	w.moduleHost = server.Status.PodIP
	return w
}

// buildModule compiles a filter as docs/wasm.md says.
func buildModule(t *testing.T, directory string) []byte {
	t.Helper()
	file := filepath.Join(t.TempDir(), "module.wasm")
	command := exec.CommandContext(t.Context(), "go", "build", "-C", directory, "-buildmode=c-shared", "-o", file, ".")
	command.Env = append(os.Environ(), "GOOS=wasip1", "GOARCH=wasm")
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("building %s: %v\n%s", directory, err, out)
	}
	module, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	return module
}

// load applies the example's WasmPlugin with another module and other fields, and waits until the
// sidecar uses it. The plugin is removed when the test ends.
func (w *wasmBroker) load(t *testing.T, module int, fields map[string]any) (name string) {
	t.Helper()
	text, err := os.ReadFile(root + "/examples/wasm/plugin.yaml")
	if err != nil {
		t.Fatal(err)
	}
	plugin := decode(t, w.namespace, bytes.NewReader(bytes.ReplaceAll(text, []byte("/ns/kafka/"), []byte("/ns/"+w.namespace+"/"))))[0]
	w.plugins++
	plugin.SetName(fmt.Sprintf("filter-%02d", w.plugins))
	spec := plugin.Object["spec"].(map[string]any)
	spec["url"] = fmt.Sprintf("http://%s:%d/module.wasm", w.moduleHost, module)
	maps.Copy(spec, fields)
	createForTest(t, plugin)
	eventually(t, "only "+plugin.GetName()+" is in the filter chain", func(ctx context.Context) error {
		names, err := w.filterNames(ctx, sidecarListener)
		names = slices.DeleteFunc(names, func(name string) bool { return !strings.Contains(name, w.namespace) })
		if err == nil && (len(names) != 1 || !strings.Contains(names[0], plugin.GetName())) {
			err = fmt.Errorf("it has %q", names)
		}
		return err
	})
	w.settled(t)
	return plugin.GetName()
}

func createForTest(t *testing.T, object *unstructured.Unstructured) {
	t.Helper()
	create(t, object)
	t.Cleanup(func() {
		if err := testCluster.Delete(context.Background(), object); err != nil {
			t.Error(err)
		}
	})
}

// settled waits until the sidecar's old filter chains have closed their connections.
func (w *wasmBroker) settled(t *testing.T) {
	t.Helper()
	for _, gauge := range []string{"total_listeners_warming", "total_filter_chains_draining", "total_listeners_draining"} {
		w.proxyHas(t, "stats?filter=listener_manager", gauge+": 0")
	}
}

// filterNames returns the network filters for port 9092 in a listener of the sidecar's config dump.
func (w *wasmBroker) filterNames(ctx context.Context, listener string) (names []string, err error) {
	text, err := run(ctx, w.namespace, w.pods[0], proxy, "pilot-agent", "request", "GET", "config_dump?resource=dynamic_listeners")
	if err != nil {
		return nil, err
	}
	var dump struct {
		Configs []struct {
			Name   string `json:"name"`
			Active struct {
				Listener struct {
					Chains []struct {
						Match struct {
							Port int `json:"destination_port"`
						} `json:"filter_chain_match"`
						Filters []struct {
							Name string `json:"name"`
						} `json:"filters"`
					} `json:"filter_chains"`
				} `json:"listener"`
			} `json:"active_state"`
		} `json:"configs"`
	}
	err = json.Unmarshal([]byte(text), &dump)
	for _, config := range dump.Configs {
		for _, chain := range config.Active.Listener.Chains {
			if config.Name != listener || chain.Match.Port != filtered {
				continue
			}
			for _, filter := range chain.Filters {
				names = append(names, filter.Name)
			}
		}
	}
	return names, err
}

// proxyLog returns the lines of the sidecar's log that contain a text, each from its end on.
func (w *wasmBroker) proxyLog(ctx context.Context, text string) (rests []string, err error) {
	log, err := logs(ctx, w.namespace, w.pods[0], proxy)
	for line := range strings.Lines(log) {
		if _, rest, found := strings.Cut(line, text); found {
			rests = append(rests, strings.TrimSpace(rest))
		}
	}
	return rests, err
}
