package wait

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/internal/network/probe/wire"
	"github.com/sluice-dev/sluice/wait/target"
)

// probeKafka sends an ApiVersions v0 request, which brokers and controllers answer before
// authentication.
func probeKafka(_ context.Context, conn net.Conn, _ target.Target) (string, error) {
	if err := wire.Send(conn, "sluice-wait", kmsg.NewPtrApiVersionsRequest()); err != nil {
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
	response := kmsg.NewPtrApiVersionsResponse()
	if err := wire.Receive(from, response); err != nil {
		return 0, err
	}
	if response.ErrorCode != 0 {
		return 0, fmt.Errorf("responded as Kafka with error code %d", response.ErrorCode)
	}
	if len(response.ApiKeys) == 0 {
		return 0, errors.New("responded as Kafka but supports no APIs")
	}
	return len(response.ApiKeys), nil
}
