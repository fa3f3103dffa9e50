package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"

	authenticationv1 "k8s.io/api/authentication/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/meshid/superusers"
)

// Connection is a Kafka client whose only way to the brokers is port-forward.
type Connection struct {
	*kafka.Client
	// Principal is who the client acts as with mesh identity or a requested token, and otherwise empty.
	Principal string
	// Notice tells the user what access the connection has.
	Notice string

	// remedy is what to do if the brokers deny a request.
	remedy string
}

// Explain adds the remedy to an error for a request that the brokers denied. It returns other errors unchanged.
func (c *Connection) Explain(err error) error {
	if !errors.Is(err, kafka.ErrPermissionDenied) {
		return err
	}
	return fmt.Errorf("%w; %s", err, c.remedy)
}

// remedyFor returns what to do if a broker denies a principal, which is empty without mesh identity.
func (b *Broker) remedyFor(principal string) string {
	switch {
	case principal == "":
		return "this listener does not use mesh identity, so pass an administrator's credentials with --command-config"
	case slices.Contains(b.Authorization.SuperUsers, principal):
		return "the pods' config makes " + principal + " a super user, so wait until all brokers and controllers have restarted with it"
	case b.Authorization.Operated:
		return "no service account is a super user: " + superusers.Remedy
	default:
		return "no service account is a super user: add " + principal + " to super.users on all brokers and controllers"
	}
}

// route is the way to one broker. header is empty unless the listener uses mesh identity.
type route struct {
	pod    string
	port   int
	header []byte
}

// Connect prepares a client for the running brokers. security holds the TLS and SASL options, if
// any. wanted is the name or port of a listener, or empty to choose one that fits security.
func (c *Cluster) Connect(ctx context.Context, security kafka.Options, wanted string) (*Connection, error) {
	config, running := c.config, c.Running()
	if len(running) == 0 {
		return nil, fmt.Errorf("no broker of Kafka cluster %s is running; check its pods", c)
	}
	// A ready broker is more likely to have current metadata, so it is asked first. During a
	// migration to mesh identity, so is one that has it: on the others, the client is anonymous.
	slices.SortStableFunc(running, func(a, b *Broker) int { return cmp.Compare(a.rank(), b.rank()) })
	options := kafka.Options{TLS: security.TLS, SASL: security.SASL, NeedsToken: security.NeedsToken, ServerNames: map[string]string{}}
	connection, routes := &Connection{}, map[string]route{}
	var secret string
	for _, broker := range running {
		chosen, err := broker.chooseListener(wanted, security)
		if err != nil {
			return nil, &listenerError{err}
		}
		to := route{pod: broker.Object.Name, port: chosen.Port}
		if chosen.protocol == meshIdentity {
			if secret == "" {
				if secret, err = broker.readSecret(ctx, config); err != nil {
					return nil, ExplainForbidden(err)
				}
			}
			id, principal := broker.administrator()
			connection.actAs(c, broker, principal)
			to.header = header(id.String(), secret)
		}
		if chosen.tokens != nil && options.SASL == nil {
			principal, source, err := broker.tokenSource(config, chosen)
			if err != nil {
				return nil, &listenerError{err}
			}
			options.UseToken(source)
			connection.actAs(c, broker, principal)
		}
		if connection.Notice == "" {
			connection.remedy = broker.remedyFor("")
			connection.Notice = fmt.Sprintf("--live reaches listener %s of Kafka cluster %s by port-forward, which bypasses the mesh's policies; "+
				"unless the brokers' ACLs restrict this client, that is full Kafka administration", chosen, c)
		}
		address := net.JoinHostPort(to.pod+"."+c.Namespace, strconv.Itoa(to.port))
		options.Bootstrap, options.ServerNames[address], routes[address] = append(options.Bootstrap, address), broker.serverName(chosen), to
	}
	if err := checkPermission(ctx, config, running[0]); err != nil {
		return nil, err
	}
	options.Dial, options.User = c.dialer(routes), userOf(ctx, config)
	var err error
	if connection.Client, err = kafka.Connect(options); err != nil {
		return nil, err
	}
	return connection, nil
}

// dialer returns a function that reaches the address of each route by port-forward.
func (c *Cluster) dialer(routes map[string]route) func(context.Context, string) (net.Conn, error) {
	return func(ctx context.Context, address string) (net.Conn, error) {
		to, ok := routes[address]
		if !ok {
			return nil, fmt.Errorf("not a broker pod of Kafka cluster %s", c)
		}
		tunnel, err := openTunnel(ctx, c.config, c.Namespace, to.pod)
		if err != nil {
			return nil, fmt.Errorf("port-forward: %w", err)
		}
		return forward(ctx, tunnel, to.port, to.header)
	}
}

// actAs records the first principal that the connection assumes.
func (c *Connection) actAs(cluster *Cluster, broker *Broker, principal string) {
	if c.Principal == "" {
		c.Principal, c.Notice, c.remedy = principal, cluster.identityNotice(broker, principal), broker.remedyFor(principal)
	}
}

func (b *Broker) rank() (rank int) {
	if !b.ready() {
		rank += 2
	}
	if !b.hasIdentity() {
		rank++
	}
	return rank
}

func (b *Broker) ready() bool {
	for _, condition := range b.Root.At("status", "conditions").Items() {
		if condition.Get("type").Text() == "Ready" {
			return condition.Get("status").Text() == "True" && b.Root.At("metadata", "deletionTimestamp") == nil
		}
	}
	return false
}

// hasIdentity reports whether a client listener of the broker uses mesh identity.
func (b *Broker) hasIdentity() bool {
	return slices.ContainsFunc(b.listeners(), func(l listener) bool { return l.protocol == meshIdentity })
}

func (c *Cluster) identityNotice(broker *Broker, principal string) string {
	if slices.Contains(broker.Authorization.SuperUsers, principal) {
		return fmt.Sprintf("--live acts as the super user %s of Kafka cluster %s; this is full Kafka administration", principal, c)
	}
	return fmt.Sprintf("--live acts as %s in Kafka cluster %s, because it finds no service account in super.users; "+
		"it could act as any account, so this is full Kafka administration", principal, c)
}

// checkPermission reports a missing permission to port-forward once, and not for each broker.
func checkPermission(ctx context.Context, config *rest.Config, broker *Broker) error {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	tunnel, err := openTunnel(ctx, config, broker.Object.Namespace, broker.Object.Name)
	if err == nil {
		_ = tunnel.Close()
	} else if isForbidden(err) {
		return ExplainForbidden(fmt.Errorf("port-forward to %s: %w", broker.Object, err))
	}
	return nil
}

// userOf returns the name under which the API server knows the caller, or "" if it does not say.
func userOf(ctx context.Context, config *rest.Config) string {
	ctx, cancel := context.WithTimeout(ctx, kube.RequestTimeout)
	defer cancel()
	var review authenticationv1.SelfSubjectReview
	if c, err := kube.NewClient(config); err != nil || c.Create(ctx, &review) != nil {
		return ""
	}
	return review.Status.UserInfo.Username
}

// isForbidden also reads the text, because a failed upgrade does not keep the API server's status.
func isForbidden(err error) bool {
	return apierrors.IsForbidden(err) || strings.Contains(err.Error(), "is forbidden")
}

// listenerError means that no listener fits the client's flags.
type listenerError struct{ error }

// NeedsUser reports whether retrying a connection is futile until the user has other permissions or
// passes other flags.
func NeedsUser(err error) bool {
	_, noListener := errors.AsType[*listenerError](err)
	return noListener || err != nil && isForbidden(err)
}

// ExplainForbidden adds to a permission error what granting that permission would mean. It returns
// other errors unchanged.
func ExplainForbidden(err error) error {
	if err == nil || !isForbidden(err) {
		return err
	}
	return fmt.Errorf("%w\nReaching Kafka by port-forward requires permission to list the broker pods, to port-forward to them and, with mesh identity, to get their Secret. "+
		"That is full Kafka administration, and only for Kafka's administrators. Applications get access through Roles, and need none of it", err)
}
