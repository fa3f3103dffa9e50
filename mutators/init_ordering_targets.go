package mutators

import (
	"errors"
	"fmt"
	"net"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/wait/target"
	"github.com/sluice-dev/sluice/workload"
)

// zooKeeperPort is the default port for addresses in zookeeper.connect.
const zooKeeperPort = "2181"

// dependency is a group of targets of which at least one must respond.
type dependency struct {
	// near is where the dependency is configured, and what is the property or annotation name.
	near    script.Place
	what    string
	targets target.Group
}

// dependencies reads a process's dependencies from its config. Any that cannot be determined are
// recorded as skips and omitted.
func (o *ordering) dependencies(p *workload.Process) []dependency {
	switch p.Role {
	case catalogue.Broker:
		return o.quorum(p)
	case catalogue.Connect, catalogue.CruiseControl:
		return o.brokers(p, "bootstrap.servers", "security.protocol")
	case catalogue.SchemaRegistry:
		return o.brokers(p, "kafkastore.bootstrap.servers", "kafkastore.security.protocol")
	case catalogue.Bridge:
		for _, prefix := range []string{"kafka.", ""} {
			if _, ok := p.Property(prefix + "bootstrap.servers"); ok {
				return o.brokers(p, prefix+"bootstrap.servers", prefix+"security.protocol")
			}
		}
		return o.brokers(p, "bootstrap.servers", "security.protocol")
	case catalogue.MirrorMaker:
		return o.mirrored(p)
	default:
		o.review.skip(verdict.OrderNotAsked, p.Container, fmt.Sprintf(
			"no wait added for container %s: a client waits only for the targets in the annotation %s", p.Name(), workload.WaitForAnnotation))
		return nil
	}
}

// quorum returns a broker's metadata store: ZooKeeper or the KRaft controllers.
func (o *ordering) quorum(p *workload.Process) []dependency {
	if !p.KRaft {
		return o.read(p, "zookeeper.connect", func(value string) (target.Group, error) {
			protocol := target.ZooKeeper
			if tls, ok := p.Property("zookeeper.ssl.client.enable"); ok && isTrue(tls.Value) {
				protocol = target.TLS
			}
			servers, _, _ := strings.Cut(value, "/") // drop the chroot
			return addresses(servers, protocol, zooKeeperPort)
		})
	}
	for _, name := range []string{"controller.quorum.bootstrap.servers", "controller.quorum.voters"} {
		if _, ok := p.Property(name); !ok {
			continue
		}
		return o.read(p, name, func(value string) (target.Group, error) {
			protocol, err := controllerProtocol(p)
			if err != nil {
				return nil, err
			}
			return addresses(value, protocol, "")
		})
	}
	return o.read(p, "controller.quorum.voters", nil)
}

// controllerProtocol returns the protocol with which to probe a broker's controllers. A broker
// connects to the first controller listener.
func controllerProtocol(p *workload.Process) (target.Protocol, error) {
	var listener *broker.Listener
	if names := p.ControllerListeners(); len(names) > 0 {
		listener = broker.Of(p).Listener(names[0])
	}
	switch {
	case listener == nil || listener.Protocol == "":
		return "", errors.New("the controller listener's security protocol is unknown")
	case listener.MeshIdentity:
		return target.Kafka, nil // the listener is SSL in Kafka's config, but the plugin's engine sends plaintext
	default:
		return protocolOf(listener.Protocol), nil
	}
}

// brokers returns the brokers listed in property. security names the property that holds their
// security protocol.
func (o *ordering) brokers(p *workload.Process, property, security string) []dependency {
	return o.read(p, property, func(value string) (target.Group, error) {
		protocol, set := p.Property(security)
		if set && !protocol.Known || !set && p.Owner != nil {
			// Operators enable TLS through their own mechanisms.
			return nil, fmt.Errorf("cannot determine whether it uses TLS, because %s is unknown", security)
		}
		return addresses(value, protocolOf(protocol.Value), "")
	})
}

// mirrored returns the clusters of a MirrorMaker 2. Operators run it as a Connect worker, which
// needs only the cluster that stores its state, because connectors for the other clusters start
// later.
func (o *ordering) mirrored(p *workload.Process) []dependency {
	clusters, ok := p.Property("clusters")
	if !ok && p.Distribution.Owner != nil {
		return o.brokers(p, "bootstrap.servers", "security.protocol")
	}
	if !ok || !clusters.Known {
		return o.read(p, "clusters", nil)
	}
	var all []dependency
	for name := range strings.SplitSeq(clusters.Value, ",") {
		name = strings.TrimSpace(name)
		if name != "" {
			all = append(all, o.brokers(p, name+".bootstrap.servers", name+".security.protocol")...)
		}
	}
	return all
}

// read parses the targets in a property, and records a skip if it cannot.
func (o *ordering) read(p *workload.Process, property string, parse func(value string) (target.Group, error)) []dependency {
	setting, ok := p.Property(property)
	near := near(setting, p)
	if !ok || !setting.Known || setting.Value == "" {
		o.review.skipAt(verdict.OrderUnknown, near, fmt.Sprintf(
			"no wait added for container %s: the value of %s is unknown", p.Name(), property))
		return nil
	}
	group, err := parse(setting.Value)
	if err != nil {
		o.review.skipAt(verdict.OrderUnknown, near, fmt.Sprintf(
			"no wait added for container %s: cannot use %s: %s", p.Name(), property, oneLine(err)))
		return nil
	}
	return []dependency{{near: near, what: property, targets: group}}
}

// addresses parses a comma-separated host:port list in Kafka or ZooKeeper syntax. An address may be
// prefixed with a voter ID, or with a security protocol, which overrides the protocol argument.
func addresses(value string, protocol target.Protocol, port string) (target.Group, error) {
	var texts []string
	for address := range strings.SplitSeq(value, ",") {
		address = strings.TrimSpace(address)
		if address == "" {
			continue
		}
		spoken := protocol
		if scheme, rest, ok := strings.Cut(address, "://"); ok {
			spoken, address = protocolOf(scheme), rest
		} else if _, rest, ok := strings.Cut(address, "@"); ok {
			address = rest
		}
		if _, _, err := net.SplitHostPort(address); err != nil && port != "" {
			address = net.JoinHostPort(strings.Trim(address, "[]"), port)
		}
		texts = append(texts, string(spoken)+"://"+address)
	}
	return target.ParseGroup(strings.Join(texts, ","))
}

// protocolOf returns the probe protocol for a Kafka security protocol.
func protocolOf(security string) target.Protocol {
	switch strings.ToUpper(security) {
	case "SSL", "SASL_SSL":
		return target.TLS
	default:
		return target.Kafka
	}
}
