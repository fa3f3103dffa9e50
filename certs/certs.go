// Package certs manages the webhook's TLS certificates. It keeps a CA and a short-lived leaf
// certificate in one Secret that all replicas share, and publishes the CA in the caBundle of the
// webhook configurations.
//
// There is no leader election. Each replica computes the desired content from the Secret and the
// current time, and writes it with optimistic concurrency. After a conflict it reads again and
// finds nothing left to do.
//
// A new CA is published before it signs, and an old CA stays published until every leaf that it
// could have signed has expired. An API server with the published bundle therefore trusts every
// leaf that a replica may serve.
//
// Without a Secret, each replica keeps a CA of its own in memory, and adds it to the caBundle.
package certs

import (
	"errors"
	"fmt"
	"log/slog"
	"net"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
)

// Options configures an Authority.
type Options struct {
	// Secret stores the certificates and keys. It is created if it does not exist. If its name is
	// empty, they stay in memory, and the CA is added to those that the caBundle already has.
	Secret types.NamespacedName
	// Service optionally names a Service in the same namespace to own the Secret, so that
	// uninstalling leaves no keys behind.
	Service string
	// Names lists the DNS names and IP addresses at which API servers call the webhook.
	Names []string
	// MutatingConfiguration and ValidatingConfiguration optionally name the webhook configurations
	// whose caBundle is managed. They are never created.
	MutatingConfiguration, ValidatingConfiguration string
	// Lifetimes sets the validity periods. The zero value means DefaultLifetimes.
	Lifetimes Lifetimes
	// Clock is for tests. If it is nil, the local clock drives timers and the API server's clock
	// provides the current time. The API server is what validates the certificates, and replicas
	// with skewed clocks must agree.
	Clock clock.Clock
	// Logger receives every change and failure.
	Logger *slog.Logger
	// Warn is called, at a limited rate, for problems that need an administrator, with a CamelCase
	// reason and a message. It may be nil.
	Warn func(reason, message string)
}

// SecretType marks the Secret as managed by Sluice. A Secret's type is immutable, and Secrets of
// other types are never modified.
const SecretType corev1.SecretType = "sluice.dev/webhook-certificates" //nolint:gosec // a type name, not a credential

// FieldManager is the field manager that owns caBundle.
const FieldManager = "sluice-certificates"

// Lifetimes holds the validity periods of the certificates. Each is renewed after two thirds of its
// lifetime.
type Lifetimes struct {
	Authority, Leaf time.Duration
	// Settle is how long a new CA must be published before it signs, provided that another leaf can
	// be served in the meantime. It is at most a sixth of Leaf.
	Settle time.Duration
	// Skew is the tolerated clock skew. Certificates are backdated by this much, and old CAs stay
	// published this much longer.
	Skew time.Duration
}

// DefaultLifetimes leaves over two days to fix a failing leaf renewal, and rotates the CA every
// eight months.
var DefaultLifetimes = Lifetimes{Authority: 365 * 24 * time.Hour, Leaf: 7 * 24 * time.Hour, Settle: time.Hour, Skew: time.Hour}

// LifetimesOf returns the default Lifetimes adjusted to the given CA and leaf lifetimes.
func LifetimesOf(authority, leaf time.Duration) Lifetimes {
	l := DefaultLifetimes
	l.Authority, l.Leaf, l.Settle = authority, leaf, min(l.Settle, leaf/6)
	return l
}

// check validates the lifetimes.
func (l Lifetimes) check() error {
	switch {
	case l.Leaf < time.Second || l.Settle < 0 || l.Skew < 0:
		return fmt.Errorf("certificate lifetime %s is too short", l.Leaf)
	case l.Settle > l.Leaf/6:
		return fmt.Errorf("certificate lifetime %s is too short: it must be at least %s, six times the delay before a new CA signs", l.Leaf, 6*l.Settle)
	case l.Authority < 2*l.Leaf:
		return fmt.Errorf("CA lifetime %s is too short: it must be at least %s, twice the certificate lifetime", l.Authority, 2*l.Leaf)
	}
	return nil
}

// complete validates the options and fills in defaults.
func (o *Options) complete() error {
	if !o.inMemory() && o.Secret.Namespace == "" {
		return errors.New("the certificate Secret needs a namespace and a name")
	}
	if len(o.Names) == 0 || slices.Contains(o.Names, "") {
		return errors.New("no DNS name or IP address given for the webhook's certificate")
	}
	if o.Lifetimes == (Lifetimes{}) {
		o.Lifetimes = DefaultLifetimes
	}
	// Sort the names so that all replicas agree on their order.
	o.Names = slices.Compact(slices.Sorted(slices.Values(o.Names)))
	return o.Lifetimes.check()
}

// split separates DNS names from IP addresses.
func split(names []string) (hosts []string, addresses []net.IP) {
	for _, name := range names {
		if address := net.ParseIP(name); address != nil {
			addresses = append(addresses, address)
		} else {
			hosts = append(hosts, name)
		}
	}
	return hosts, addresses
}
