//go:build wasip1

package main

import (
	"strings"
	"unsafe"
)

// This file has the part of the Proxy-Wasm ABI that the filter needs:
// https://github.com/proxy-wasm/spec/tree/main/abi-versions/v0.2.1

const (
	statusOK = 0

	actionContinue, actionPause = 0, 1

	downstreamData, pluginConfiguration = 2, 7 // buffer types
	downstream                          = 2    // a stream type
	levelWarn                           = 3
)

//go:wasmimport env proxy_log
func proxyLog(level uint32, message string) uint32

//go:wasmimport env proxy_get_buffer_bytes
func proxyGetBufferBytes(buffer, start, length uint32, data, size unsafe.Pointer) uint32

//go:wasmimport env proxy_get_property
func proxyGetProperty(path string, data, size unsafe.Pointer) uint32

//go:wasmimport env proxy_close_stream
func proxyCloseStream(stream uint32) uint32

//go:wasmexport proxy_abi_version_0_2_1
func abiVersion() {}

// returned is the memory into which Envoy writes the result of a call. The next call reuses it.
var returned = make([]byte, 0, 256)

// Envoy also reports the address and size of a result, which allocate already knows.
var resultAddress, resultSize uint32

//go:wasmexport proxy_on_memory_allocate
func allocate(size uint32) unsafe.Pointer {
	returned = append(returned[:0], make([]byte, size)...)
	return unsafe.Pointer(unsafe.SliceData(returned))
}

// readBuffer returns part of one of Envoy's buffers. The bytes are valid until the next call.
func readBuffer(buffer uint32, offset, length int) []byte {
	returned = returned[:0]
	if proxyGetBufferBytes(buffer, uint32(offset), uint32(length), unsafe.Pointer(&resultAddress), unsafe.Pointer(&resultSize)) != statusOK {
		return nil
	}
	return returned
}

// property returns one of Envoy's attributes, or "" if it is not set.
func property(path ...string) string {
	returned = returned[:0]
	if proxyGetProperty(strings.Join(path, "\x00"), unsafe.Pointer(&resultAddress), unsafe.Pointer(&resultSize)) != statusOK {
		return ""
	}
	return string(returned)
}
