package wait

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/wait/target"
)

// maxResponse limits Kafka's response, in bytes. A real one has a few bytes per API key, less than
// a thousand in total.
const maxResponse = 64 << 10

// correlation is the correlation ID of the request.
const correlation = 0x736c7563

// probeKafka sends an ApiVersions v0 request, which brokers and controllers answer before
// authentication.
func probeKafka(_ context.Context, conn net.Conn, _ target.Target) (string, error) {
	request := kmsg.NewPtrApiVersionsRequest()
	formatter := kmsg.NewRequestFormatter(kmsg.FormatterClientID("sluice-wait"))
	if _, err := conn.Write(formatter.AppendRequest(nil, request, correlation)); err != nil {
		return "", err
	}
	kinds, err := readAPIVersions(conn)
	if err != nil {
		return "", err
	}
	return fmt.Sprintf("responded as Kafka with %d supported APIs", kinds), nil
}

// readAPIVersions reads the response and returns the number of supported APIs.
func readAPIVersions(from io.Reader) (kinds int, err error) {
	var header [8]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return 0, err
	}
	// The size includes the correlation ID.
	size := binary.BigEndian.Uint32(header[:4])
	if size < 4 || size > maxResponse || binary.BigEndian.Uint32(header[4:]) != correlation {
		return 0, notKafka(header[:])
	}
	body := make([]byte, size-4)
	if _, err := io.ReadFull(from, body); err != nil {
		return 0, err
	}
	response := kmsg.NewPtrApiVersionsResponse()
	if err := response.ReadFrom(body); err != nil {
		return 0, notKafka(body)
	}
	if response.ErrorCode != 0 {
		return 0, fmt.Errorf("responded as Kafka with error code %d", response.ErrorCode)
	}
	if len(response.ApiKeys) == 0 {
		return 0, errors.New("responded as Kafka but supports no APIs")
	}
	return len(response.ApiKeys), nil
}

// notKafka returns an error that quotes the start of an invalid response.
func notKafka(prefix []byte) error {
	return fmt.Errorf("sent a response that is not Kafka's: %q", prefix[:min(len(prefix), 16)])
}
