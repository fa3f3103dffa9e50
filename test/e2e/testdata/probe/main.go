//go:build wasip1

// Command probe is a network filter that reports what a WasmPlugin can see and change of mesh
// identity. Its environment controls it.
package main

import (
	"crypto/sha256"
	"fmt"
	"os"
	"unsafe"
)

const (
	peerPrincipal  = "io.istio.peer_principal"
	downstreamData = 2
	levelWarn      = 3
)

//go:wasmimport env proxy_log
func proxyLog(level uint32, message string) uint32

//go:wasmimport env proxy_get_buffer_bytes
func proxyGetBufferBytes(buffer, start, length uint32, data, size unsafe.Pointer) uint32

//go:wasmimport env proxy_set_property
func proxySetProperty(path, value string) uint32

//go:wasmimport env proxy_call_foreign_function
func proxyCallForeignFunction(name, arguments string, data, size unsafe.Pointer) uint32

var (
	returned      []byte
	address, size uint32
)

func main() {}

//go:wasmexport proxy_abi_version_0_2_1
func abiVersion() {}

//go:wasmexport proxy_on_memory_allocate
func allocate(size uint32) unsafe.Pointer {
	returned = make([]byte, size)
	return unsafe.Pointer(unsafe.SliceData(returned))
}

//go:wasmexport proxy_on_context_create
func onCreate(_, _ uint32) {}

func report(format string, arguments ...any) {
	proxyLog(levelWarn, "probe "+os.Getenv("RUN")+" "+fmt.Sprintf(format, arguments...))
}

//go:wasmexport proxy_on_new_connection
func onConnection(uint32) uint32 {
	report("has a secret with the hash %x", sha256.Sum256([]byte(os.Getenv("SLUICE_IDENTITY_SECRET"))))
	if id := os.Getenv("CLAIM"); id != "" {
		// A protobuf message with a key and a value, each shorter than 128 bytes.
		message := fmt.Sprintf("\x0a%c%s\x12%c%s", len(peerPrincipal), peerPrincipal, len(id), id)
		report("set the peer principal with the statuses %d and %d", proxySetProperty(peerPrincipal, id),
			proxyCallForeignFunction("set_envoy_filter_state", message, unsafe.Pointer(&address), unsafe.Pointer(&size)))
	}
	return 0
}

//go:wasmexport proxy_on_downstream_data
func onClientData(_, length, _ uint32) uint32 {
	if os.Getenv("CRASH") != "" {
		report("crashes")
		panic("as requested")
	}
	if os.Getenv("DUMP") != "" && length > 0 {
		proxyGetBufferBytes(downstreamData, 0, length, unsafe.Pointer(&address), unsafe.Pointer(&size))
		report("read %x", returned)
	}
	return 0
}
