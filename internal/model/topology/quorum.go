package topology

import (
	"context"
	"net/netip"
	"strings"

	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// maxMembers bounds the work of comparing two quorums.
const maxMembers = 32

// member is a controller or ZooKeeper server, as a node addresses it.
type member struct {
	host string
	// chroot is the ZooKeeper path. Clusters with different paths share an ensemble and nothing else.
	chroot string
	// targets has one entry if the host's Service was found. Otherwise it lists what the host may mean,
	// most likely first. It is empty for a host outside the Kubernetes cluster.
	targets []target
	found   bool
}

// target is a Service, or one pod behind it.
type target struct {
	namespace, service, pod string
	// selector is empty if it is unknown.
	selector map[string]string
}

func (n *Node) readQuorum(ctx context.Context, process *workload.Process, from Origin, state surroundings.Surroundings) {
	for _, server := range broker.Of(process).Quorum() {
		n.quorumKnown = n.quorumKnown || server.Host != ""
		if server.Host != "" && !workload.IsLoopback(server.Host) && len(n.quorum) < maxMembers {
			n.quorum = append(n.quorum, newMember(server.Host, server.Chroot, Resolve(ctx, state, from, server.Host)))
		}
	}
}

func newMember(host, chroot string, resolution Resolution) member {
	m := member{host: strings.ToLower(strings.TrimSuffix(host, ".")), chroot: chroot}
	if service, found := resolution.Service(); found && len(resolution.Missing) == 0 {
		if alias := ExternalName(service.Service); alias != "" {
			m.host = strings.ToLower(strings.TrimSuffix(alias, "."))
		} else {
			m.targets = []target{targetOf(service)}
			m.found = true
		}
		return m
	}
	for _, meaning := range resolution.Missing {
		// zk.example.com is not the pod zk in the namespace com.
		if mesh.InCluster(host) || meaning.HasOrdinal() {
			m.targets = append(m.targets, targetOf(meaning))
		}
	}
	return m
}

// SameServers reports whether a pod is known to reach the same servers under two names.
func SameServers(ctx context.Context, state surroundings.Surroundings, from Origin, one, other string) bool {
	a, b := newMember(one, "", Resolve(ctx, state, from, one)), newMember(other, "", Resolve(ctx, state, from, other))
	if !a.found || !b.found {
		return false
	}
	a.targets[0].pod, b.targets[0].pod = "", "" // any broker leads to its whole cluster
	return a.same(&b) == mesh.Yes
}

func targetOf(host mesh.Host) target {
	t := target{
		namespace: host.Namespace,
		service:   host.Name,
		pod:       host.Pod,
		selector:  surroundings.Labels(host.Service.Root.At("spec", "selector")),
	}
	if name := t.selector[workload.PodNameLabel]; name != "" {
		t.pod = name
	}
	return t
}

// same reports whether two members are one server, or lead to servers of one ensemble.
func (m *member) same(other *member) mesh.Answer {
	switch {
	case m.chroot != other.chroot:
		return mesh.No
	case len(m.targets) > 0 && len(other.targets) > 0:
		if m.mayMean(other.targets[0]) || other.mayMean(m.targets[0]) {
			return mesh.Yes
		}
		return m.targets[0].same(other.targets[0])
	case m.host == other.host:
		return mesh.Yes
	case IsIP(m.host) && IsIP(other.host):
		return mesh.No
	default:
		return mesh.Unknown // only DNS knows
	}
}

// mayMean reports whether a less likely meaning of the host is a target that another node names.
func (m *member) mayMean(named target) bool {
	for _, t := range m.targets[1:] {
		if t.same(named) == mesh.Yes {
			return true
		}
	}
	return false
}

// IsIP reports whether a host is an IP address.
func IsIP(host string) bool {
	_, err := netip.ParseAddr(host)
	return err == nil
}

func (t target) same(other target) mesh.Answer {
	answer := t.sameInNamespace(other)
	switch {
	case t.namespace == other.namespace, answer == mesh.No:
		return answer
	case t.namespace == "", other.namespace == "":
		return mesh.Unknown // depends on where the manifests are applied
	default:
		return mesh.No
	}
}

func (t target) sameInNamespace(other target) mesh.Answer {
	switch {
	case t.pod != "" && t.pod == other.pod:
		return mesh.Yes
	case t.pod != "" && other.pod != "" && stem(t.pod) == stem(other.pod):
		return mesh.Unknown // two voters of one quorum, or two standalone servers
	case t.pod != "" && other.pod != "":
		return mesh.No
	case t.service == other.service:
		return mesh.Yes
	case len(t.selector) == 0, len(other.selector) == 0:
		return mesh.Unknown
	case selects(t.selector, other.selector), selects(other.selector, t.selector):
		return mesh.Yes
	}
	for key, value := range t.selector {
		if theirs, set := other.selector[key]; set && theirs != value {
			return mesh.No
		}
	}
	return mesh.Unknown
}

// leadsTo reports whether the target is a pod of a node, or a Service that selects it.
func (t target) leadsTo(n *Node) bool {
	switch {
	case t.namespace != n.owner.Namespace:
		return false
	case t.pod != "":
		return t.pod == n.name || workload.IsPodOf(t.pod, n.owner.Name)
	default:
		return len(t.selector) > 0 && selects(t.selector, n.labels)
	}
}

// stem returns the name of a pod without its ordinal.
func stem(pod string) string { return strings.TrimRight(pod, "0123456789") }

func selects(selector, labels map[string]string) bool {
	for key, value := range selector {
		if actual, set := labels[key]; !set || actual != value {
			return false
		}
	}
	return true
}
