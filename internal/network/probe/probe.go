// Package probe connects to a Kafka cluster as a client does, without credentials, and reports how
// far it got. It runs in the client's pod, as part of sluice-wait. Only a Kafka response counts,
// because a sidecar accepts every TCP connection.
package probe

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/internal/network/probe/wire"
	"github.com/sluice-dev/sluice/wait/target"
)

const (
	// defaultTimeout is the default of the Java client's socket.connection.setup.timeout.ms.
	defaultTimeout = 10 * time.Second
	// maxTried limits the IPs that are tried for one host. Clients also move on to the next one.
	maxTried = 3
	// parallel limits the brokers that are probed at once.
	parallel = 64
)

// Prober holds the options of a probe. The zero value is ready to use.
type Prober struct {
	// TLSFirst tries TLS before plaintext. Brokers log a connection in the wrong protocol, so the
	// likelier one goes first.
	TLSFirst bool
	// Timeout limits each lookup and each connection.
	Timeout time.Duration
	// Lookup resolves a host; nil selects the pod's resolver.
	Lookup func(ctx context.Context, host string) ([]string, error)
}

// Run probes a bootstrap address, and then each broker that it advertises.
func (p *Prober) Run(ctx context.Context, address string) *Report {
	first := p.probe(ctx, address, nil, p.TLSFirst, !p.TLSFirst)
	report := &Report{Format: format, Bootstrap: first.Endpoint}
	brokers := first.advertised
	slices.SortStableFunc(brokers, func(a, b kmsg.MetadataResponseBroker) int { return cmp.Compare(a.NodeID, b.NodeID) })
	report.Brokers = make([]Broker, min(len(brokers), maxBrokers))
	report.Skipped = len(brokers) - len(report.Brokers)
	var running sync.WaitGroup
	slots := make(chan struct{}, parallel)
	for i := range report.Brokers {
		slots <- struct{}{}
		running.Go(func() {
			defer func() { <-slots }()
			broker := &brokers[i]
			// A client uses one security protocol for all brokers.
			got := p.probe(ctx, net.JoinHostPort(broker.Host, strconv.Itoa(int(broker.Port))), &broker.NodeID, first.TLS)
			report.Brokers[i] = Broker{ID: broker.NodeID, Endpoint: got.Endpoint, Reached: got.reached}
		})
	}
	running.Wait()
	return report
}

// result is an Endpoint with what the broker returned.
type result struct {
	Endpoint
	advertised []kmsg.MetadataResponseBroker
	reached    *int32
	// connected is true if the TCP connection was accepted.
	connected bool
}

// probe resolves an address, and tries its IPs with each value of useTLS until one gets a response.
// id is the node ID that the address is advertised for, or nil for the bootstrap address.
func (p *Prober) probe(ctx context.Context, address string, id *int32, useTLS ...bool) (best result) {
	to, ips, err := p.resolve(ctx, address)
	defer func() {
		best.Address, best.IPs = address, ips
		best.clean()
	}()
	if err != nil {
		return result{Endpoint: Endpoint{Outcome: Unresolved, Error: err.Error()}}
	}
	for _, ip := range ips[:min(len(ips), maxTried)] {
		for _, secure := range useTLS {
			got := (&attempt{to: to, ip: ip, secure: secure, timeout: p.timeout()}).run(ctx, id)
			if got.Outcome != Failed {
				return got
			}
			// The first failure is the one that the client sees, unless a handshake shows more.
			if best.Outcome == "" || got.TLS && !best.TLS {
				best = got
			}
			if !got.connected || got.TLS {
				break
			}
		}
	}
	return best
}

func (p *Prober) timeout() time.Duration { return cmp.Or(p.Timeout, defaultTimeout) }

// resolve returns at least one IP, or an error that follows the address in a sentence.
func (p *Prober) resolve(ctx context.Context, address string) (to target.Target, ips []string, err error) {
	if to, err = target.Parse("kafka://" + address); err != nil {
		return to, nil, errors.New("is not a valid address")
	}
	lookup := p.Lookup
	if lookup == nil {
		lookup = net.DefaultResolver.LookupHost
	}
	ctx, cancel := context.WithTimeout(ctx, p.timeout())
	defer cancel()
	ips, err = lookup(ctx, to.Host)
	if dns, ok := errors.AsType[*net.DNSError](err); ok && dns.IsNotFound || err == nil && len(ips) == 0 {
		return to, nil, errors.New("does not resolve")
	}
	if err != nil {
		return to, nil, wire.DescribeFailure(ctx, err, "could not be resolved: the DNS server did not respond in time")
	}
	return to, slices.Clone(ips), nil
}
