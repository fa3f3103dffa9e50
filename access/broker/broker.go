// Package broker queries a Kafka broker for its ACLs and for the calling client's permissions. It
// speaks the Kafka protocol in plaintext and relies on the mesh for encryption.
package broker

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"
)

// requestTimeout limits one request, including the connection. maxResponseSize limits one response,
// in bytes; 100,000 ACLs take 10 MiB.
const (
	requestTimeout  = time.Minute
	maxResponseSize = 256 << 20
)

// API keys, and the versions that Kafka 2.3 through 4 support.
const (
	metadataKey, metadataVersion               = 3, 8
	describeACLsKey, describeACLsVersion       = 29, 1
	describeConfigsKey, describeConfigsVersion = 32, 1
)

// roundTrip sends one request on a new connection and returns the response body.
func roundTrip(ctx context.Context, address string, key, version int16, request []byte) (*reader, error) {
	ctx, cancel := context.WithTimeout(ctx, requestTimeout)
	defer cancel()
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", address)
	if err != nil {
		return nil, err
	}
	defer func() { _ = connection.Close() }()
	defer context.AfterFunc(ctx, func() { _ = connection.SetDeadline(time.Unix(1, 0)) })()

	const correlation = 1
	var head writer
	head.int16(key)
	head.int16(version)
	head.int32(correlation)
	head.text("sluice")
	frame := binary.BigEndian.AppendUint32(nil, uint32(len(head.bytes)+len(request)))
	if _, err := connection.Write(append(append(frame, head.bytes...), request...)); err != nil {
		return nil, connectionError(ctx, address, err)
	}
	var size [4]byte
	if _, err := io.ReadFull(connection, size[:]); err != nil {
		return nil, connectionError(ctx, address, err)
	}
	length := binary.BigEndian.Uint32(size[:])
	if length < 4 || length > maxResponseSize {
		return nil, notKafka(address)
	}
	response, err := io.ReadAll(io.LimitReader(connection, int64(length)))
	if err == nil && len(response) < int(length) {
		err = io.ErrUnexpectedEOF
	}
	if err != nil {
		return nil, connectionError(ctx, address, err)
	}
	r := &reader{bytes: response}
	if r.int32() != correlation {
		return nil, notKafka(address)
	}
	return r, nil
}

func notKafka(address string) error {
	return fmt.Errorf("%s does not appear to be a plaintext Kafka listener", address)
}

// connectionError explains why a connection returned no response.
func connectionError(ctx context.Context, address string, err error) error {
	switch {
	case errors.Is(ctx.Err(), context.DeadlineExceeded):
		return fmt.Errorf("%s did not respond within %s", address, requestTimeout)
	case ctx.Err() != nil:
		return ctx.Err()
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return fmt.Errorf("%s closed the connection without responding; use a plaintext listener without authentication", address)
	default:
		return fmt.Errorf("%s: %w", address, err)
	}
}
