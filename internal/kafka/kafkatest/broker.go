// Package kafkatest provides a scripted Kafka broker, for responses that a real one does not give on
// demand. The tests against real brokers are in test/servers.
package kafkatest

import (
	"encoding/binary"
	"io"
	"net"
	"testing"

	"github.com/twmb/franz-go/pkg/kbin"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// Handler fills in the response to a request, or returns false to close the connection instead.
type Handler func(request kmsg.Request, response kmsg.Response) bool

// Start serves a handler on loopback until the test ends, and returns the address.
func Start(t testing.TB, handler Handler) string {
	t.Helper()
	return Listen(t, handler.Serve)
}

// Listen calls serve for each connection to a loopback port, and returns the address.
func Listen(t testing.TB, serve func(io.ReadWriter)) string {
	t.Helper()
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			go func() {
				serve(connection)
				_ = connection.Close()
			}()
		}
	}()
	return listener.Addr().String()
}

// Serve answers the requests on one connection. It negotiates the API versions itself.
func (h Handler) Serve(connection io.ReadWriter) {
	for {
		request, correlation := read(connection)
		if request == nil {
			return
		}
		response := request.ResponseKind()
		frame := binary.BigEndian.AppendUint32(nil, correlation)
		if versions, is := response.(*kmsg.ApiVersionsResponse); is {
			for key := range int16(kmsg.MaxKey + 1) {
				if known := kmsg.RequestForKey(key); known != nil {
					versions.ApiKeys = append(versions.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key, MaxVersion: known.MaxVersion()})
				}
			}
		} else if !h(request, response) {
			return
		} else if response.IsFlexible() {
			frame = append(frame, 0) // no tagged fields
		}
		if _, err := connection.Write(kbin.AppendBytes(nil, response.AppendTo(frame))); err != nil {
			return
		}
	}
}

// read returns the next request, or nil if there is no valid one.
func read(connection io.Reader) (request kmsg.Request, correlation uint32) {
	var size uint32
	if binary.Read(connection, binary.BigEndian, &size) != nil {
		return nil, 0
	}
	frame, _ := io.ReadAll(io.LimitReader(connection, int64(size)))
	header := kbin.Reader{Src: frame}
	if request = kmsg.RequestForKey(header.Int16()); request == nil {
		return nil, 0
	}
	request.SetVersion(header.Int16())
	correlation = header.Uint32()
	header.NullableString() // client ID
	if request.IsFlexible() {
		kmsg.SkipTags(&header)
	}
	if !header.Ok() || request.ReadFrom(header.Src) != nil {
		return nil, 0
	}
	return request, correlation
}
