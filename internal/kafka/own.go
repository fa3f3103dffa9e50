package kafka

import (
	"context"
	"fmt"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

// authorizedOperationsVersion is the first version of Metadata that reports them, in Kafka 2.3.
const authorizedOperationsVersion = 8

// Own returns the operations that this client may perform on a topic, or on the cluster if topic is
// empty. It requires no permission. Without Describe on the resource the set is empty, because the
// broker then reports nothing: it does not mean that the other operations are denied.
func (c *Client) Own(ctx context.Context, topic string) (access.Operations, error) {
	message := metadataRequest()
	if topic != "" {
		message = metadataRequest(topic)
	}
	message.IncludeClusterAuthorizedOperations, message.IncludeTopicAuthorizedOperations = topic == "", topic != ""
	response, address, err := request[*kmsg.MetadataResponse](ctx, c, message)
	switch {
	case err != nil:
		return 0, err
	case response.Version < authorizedOperationsVersion:
		return 0, fmt.Errorf("%s does not report a client's permissions; this requires Kafka 2.3 or later", address)
	case topic == "":
		return operationsOf(response.AuthorizedOperations), nil
	case len(response.Topics) != 1:
		return 0, fmt.Errorf("%s described %d topics instead of one", address, len(response.Topics))
	}
	switch described := response.Topics[0]; described.ErrorCode {
	case kerr.TopicAuthorizationFailed.Code:
		return 0, nil
	case 0, kerr.UnknownTopicOrPartition.Code:
		return operationsOf(described.AuthorizedOperations), nil
	default:
		return 0, fmt.Errorf("describing topic %s at %s: %w", topic, address, responseError(described.ErrorCode, nil, ""))
	}
}

// operationsOf converts an authorized operations field. Kafka sends the minimum int32 for none.
func operationsOf(bits int32) access.Operations {
	if bits < 0 {
		return 0
	}
	return access.Operations(bits) & knownOperations
}
