// Package wire exchanges single Kafka requests, for init ordering and for can-connect --probe.
package wire

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// MaxResponse limits a response, in bytes. Metadata without topics takes about 100 bytes per broker.
const MaxResponse = 64 << 10

// Correlation is the correlation ID of every request.
const Correlation = 0x736c7563

// NotKafkaError is a response in another protocol.
type NotKafkaError struct {
	// Prefix is the start of the response.
	Prefix []byte
}

// Error quotes the start of the response.
func (e *NotKafkaError) Error() string {
	return fmt.Sprintf("sent a response that is not Kafka's: %q", e.Prefix[:min(len(e.Prefix), 16)])
}

// Send writes a request. Its version must not be a flexible one, whose responses Receive cannot read.
func Send(to io.Writer, clientID string, request kmsg.Request) error {
	_, err := to.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID(clientID)).AppendRequest(nil, request, Correlation))
	return err
}

// Receive reads a response.
func Receive(from io.Reader, into kmsg.Response) error {
	var header [8]byte
	if _, err := io.ReadFull(from, header[:]); err != nil {
		return err
	}
	// The size includes the correlation ID.
	size := binary.BigEndian.Uint32(header[:4])
	if size < 4 || size > MaxResponse || binary.BigEndian.Uint32(header[4:]) != Correlation {
		return &NotKafkaError{header[:]}
	}
	body := make([]byte, size-4)
	if _, err := io.ReadFull(from, body); err != nil {
		return err
	}
	if into.ReadFrom(body) != nil {
		return &NotKafkaError{body}
	}
	return nil
}

// DescribeFailure turns a network error into a phrase that follows the server's name. late is the
// message to use if the context is done.
func DescribeFailure(ctx context.Context, err error, late string) error {
	dns, isDNS := errors.AsType[*net.DNSError](err)
	switch {
	case ctx.Err() != nil:
		return errors.New(late)
	case isDNS && dns.IsNotFound:
		return errors.New("does not resolve (yet)")
	case isDNS:
		return fmt.Errorf("could not be resolved: %s", dns.Err)
	case errors.Is(err, syscall.ECONNREFUSED):
		return errors.New("refused the connection")
	case errors.Is(err, io.EOF), errors.Is(err, io.ErrUnexpectedEOF):
		return errors.New("closed the connection without responding")
	case errors.Is(err, syscall.ECONNRESET), errors.Is(err, syscall.EPIPE):
		return errors.New("reset the connection")
	default:
		return err
	}
}
