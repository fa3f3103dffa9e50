//go:build wasip1

// Command wasm is a network filter for a Kafka broker's sidecar. It closes a connection that sends a
// request with a denied API key, unless the client is exempt. See docs/wasm.md.
package main

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/examples/wasm/requests"
)

// config is the WasmPlugin's pluginConfig.
type config struct {
	DeniedAPIKeys []int16 `json:"deniedAPIKeys"`
	// Exempt lists SPIFFE IDs.
	Exempt []string `json:"exempt"`
}

type connection struct {
	plugin  uint32
	scanner requests.Scanner
	closed  bool
}

// Envoy runs one instance of the module per worker thread, so these need no lock.
var (
	configs     = map[uint32]config{}
	connections = map[uint32]*connection{}
)

func main() {}

//go:wasmexport proxy_on_context_create
func onCreate(id, parent uint32) {
	if parent != 0 {
		connections[id] = &connection{plugin: parent}
	}
}

//go:wasmexport proxy_on_delete
func onDelete(id uint32) {
	delete(connections, id)
	delete(configs, id)
}

//go:wasmexport proxy_on_configure
func onConfigure(id, size uint32) bool {
	decoder := json.NewDecoder(bytes.NewReader(readBuffer(pluginConfiguration, 0, int(size))))
	decoder.DisallowUnknownFields()
	var c config
	if err := decoder.Decode(&c); err != nil {
		proxyLog(levelWarn, "pluginConfig must have deniedAPIKeys, and may have exempt: "+err.Error())
		return false
	}
	configs[id] = c
	return true
}

//go:wasmexport proxy_on_downstream_data
func onClientData(id, size, _ uint32) uint32 {
	c := connections[id]
	if !c.closed && !c.scanner.Scan(int(size), readClientData, c.allows) {
		c.closed = true
		proxyCloseStream(downstream)
	}
	if c.closed {
		// Otherwise Envoy would still pass these bytes to the broker.
		return actionPause
	}
	return actionContinue
}

func readClientData(offset, length int) []byte { return readBuffer(downstreamData, offset, length) }

func (c *connection) allows(key int16) bool {
	rules := configs[c.plugin]
	if !slices.Contains(rules.DeniedAPIKeys, key) {
		return true
	}
	// An ambient client's certificate belongs to its HBONE tunnel, so Istio passes its ID in filter state.
	client := cmp.Or(property("connection", "uri_san_peer_certificate"), property("filter_state", "io.istio.peer_principal"))
	if client != "" && slices.Contains(rules.Exempt, client) {
		return true
	}
	proxyLog(levelWarn, fmt.Sprintf("denied API key %d for %q", key, client))
	return false
}
