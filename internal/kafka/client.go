// Package kafka is Sluice's Kafka admin client, built on franz-go.
//
// Most requests go to a bootstrap address and not to an advertised one, which may be unreachable
// from where Sluice runs. That is why they are kmsg requests: kadm chooses the broker itself.
package kafka

import (
	"cmp"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"net"
	"strings"
	"sync/atomic"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
	"github.com/twmb/franz-go/pkg/kversion"
	"github.com/twmb/franz-go/pkg/sasl"
)

const (
	dialTimeout    = 10 * time.Second
	requestTimeout = 20 * time.Second
	// idleTimeout keeps the connection open while the broker does. Behind a Service, a new one may reach another broker.
	idleTimeout = 15 * time.Minute
	// maxResponseSize is in bytes; 100,000 ACLs take 10 MiB.
	maxResponseSize = 256 << 20
	// metadataVersion is the last version in which Metadata reports the operations on the cluster.
	metadataVersion = 10
)

// Options say how to reach a Kafka cluster.
type Options struct {
	// Bootstrap lists HOST:PORT addresses, which are tried in order.
	Bootstrap []string
	// TLS is nil for plaintext.
	TLS *tls.Config
	// ServerNames maps addresses to the names that their certificates must have, where these differ.
	ServerNames map[string]string
	// SASL is nil for no SASL authentication.
	SASL sasl.Mechanism
	// NeedsToken is true if the config selects OAUTHBEARER and names no token. Call UseToken then.
	NeedsToken bool
	// User is the Kubernetes user that the client reports in its client ID, for the brokers' audit log.
	User string
	// Dial replaces the network. Bootstrap must then list each broker once, because no other
	// address is used.
	Dial func(ctx context.Context, address string) (net.Conn, error)
}

// Client sends admin requests to one Kafka cluster. It stays with one broker while that responds, so
// that consecutive reads do not go back in time. It is safe for concurrent use.
type Client struct {
	options Options
	client  *kgo.Client
	// seeds has the order of options.Bootstrap, and current is the index of the last that responded.
	seeds   []*kgo.Broker
	current atomic.Int32
	// zooKeeper is set by CurrentACLs.
	zooKeeper atomic.Bool
}

// Connect returns a client. The first request opens the connection.
func Connect(options Options) (*Client, error) {
	if len(options.Bootstrap) == 0 {
		return nil, errors.New("no bootstrap address; specify a broker's HOST:PORT")
	}
	if options.NeedsToken {
		return nil, errNoToken
	}
	versions := kversion.Stable()
	versions.SetMaxKeyVersion(kmsg.Metadata.Int16(), metadataVersion)
	settings := []kgo.Opt{
		kgo.SeedBrokers(options.Bootstrap...), kgo.ClientID(options.clientID()), kgo.Dialer(options.dial), kgo.MaxVersions(versions),
		kgo.RequestTimeoutOverhead(requestTimeout), kgo.RequestRetries(1), kgo.ConnIdleTimeout(idleTimeout),
		kgo.BrokerMaxReadBytes(maxResponseSize), kgo.DisableClientMetrics(),
	}
	if options.SASL != nil {
		settings = append(settings, kgo.SASL(options.SASL))
	}
	client, err := kgo.NewClient(settings...)
	if err != nil {
		return nil, fmt.Errorf("connecting to %s: %w", strings.Join(options.Bootstrap, ","), err)
	}
	return &Client{options: options, client: client, seeds: client.SeedBrokers()}, nil
}

// maxUser leaves the client ID whole in the audit log.
const maxUser = 256

func (o *Options) clientID() string {
	if o.User == "" {
		return "sluice"
	}
	return "sluice:" + strings.ToValidUTF8(o.User[:min(len(o.User), maxUser)], "")
}

// Close closes all connections.
func (c *Client) Close() { c.client.Close() }

// dial opens a connection, and completes the TLS handshake if there is one.
func (o *Options) dial(ctx context.Context, network, address string) (connection net.Conn, err error) {
	ctx, cancel := context.WithTimeout(ctx, dialTimeout)
	defer cancel()
	if o.Dial != nil {
		connection, err = o.Dial(ctx, address)
	} else {
		connection, err = new(net.Dialer).DialContext(ctx, network, address)
	}
	if err != nil {
		return nil, &dialError{err}
	}
	if o.TLS == nil {
		return watch(connection), nil
	}
	config := o.TLS.Clone()
	host, _, _ := net.SplitHostPort(address)
	config.ServerName = cmp.Or(o.ServerNames[address], config.ServerName, host)
	secured := tls.Client(connection, config)
	if err := secured.HandshakeContext(ctx); err != nil {
		_ = connection.Close()
		return nil, &dialError{handshakeError(err)}
	}
	return watch(secured), nil
}

// request sends a request to the current broker or, if that fails, to the other bootstrap
// addresses. It returns the address that responded. The request must be idempotent.
func request[R kmsg.Response](ctx context.Context, c *Client, message kmsg.Request) (response R, address string, err error) {
	var problems []error
	first := int(c.current.Load())
	for i := range c.seeds {
		at := (first + i) % len(c.seeds)
		address = c.options.Bootstrap[at]
		if response, err = send[R](ctx, c.seeds[at], message); err == nil {
			c.current.Store(int32(at))
			return response, address, nil
		}
		if ctx.Err() != nil {
			return response, address, fmt.Errorf("waiting for %s: %w", address, context.Cause(ctx))
		}
		problems = append(problems, c.options.explain(address, err))
	}
	return response, address, errors.Join(problems...)
}

// send sends a request to one broker. It tries a second time if the connection was closed, as
// brokers do with idle ones.
func send[R kmsg.Response](ctx context.Context, broker *kgo.Broker, message kmsg.Request) (R, error) {
	response, err := sendOnce(ctx, broker, message)
	if closedByPeer(err) {
		response, err = sendOnce(ctx, broker, message)
	}
	typed, _ := response.(R)
	return typed, err
}

// sendOnce repeats a request that met the connection on which the previous one failed. franz-go returns
// that failure before it discards the connection, and has no exported error for this case.
func sendOnce(ctx context.Context, broker *kgo.Broker, message kmsg.Request) (kmsg.Response, error) {
	response, err := broker.Request(ctx, message)
	if err != nil && strings.Contains(err.Error(), "connection has died") {
		return broker.Request(ctx, message)
	}
	return response, err
}

// metadata returns the brokers and the cluster ID, without topics.
func (c *Client) metadata(ctx context.Context) (*kmsg.MetadataResponse, string, error) {
	return request[*kmsg.MetadataResponse](ctx, c, metadataRequest())
}

// metadataRequest describes the topics, and never creates them.
func metadataRequest(topics ...string) *kmsg.MetadataRequest {
	message := kmsg.NewPtrMetadataRequest()
	message.AllowAutoTopicCreation = false
	message.Topics = []kmsg.MetadataRequestTopic{} // nil means all topics
	for _, name := range topics {
		topic := kmsg.NewMetadataRequestTopic()
		topic.Topic = &name
		message.Topics = append(message.Topics, topic)
	}
	return message
}

// ClusterID returns the ID of the Kafka cluster. It requires no permission.
func (c *Client) ClusterID(ctx context.Context) (string, error) {
	id, _, err := c.Identify(ctx)
	return id, err
}

// Identify is like ClusterID, and also returns the hosts that the brokers advertise.
func (c *Client) Identify(ctx context.Context) (id string, hosts []string, err error) {
	response, address, err := c.metadata(ctx)
	if err != nil {
		return "", nil, err
	}
	if response.ClusterID == nil || *response.ClusterID == "" {
		return "", nil, fmt.Errorf("%s reports no cluster ID; try again when the broker has started", address)
	}
	for _, broker := range response.Brokers {
		hosts = append(hosts, broker.Host)
	}
	return *response.ClusterID, hosts, nil
}
