package mesh

import (
	"context"
	"net/netip"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/surroundings"
)

// Host is the in-cluster destination of a hostname.
type Host struct {
	// Service is the Service that the hostname, or the named pod, belongs to.
	Service surroundings.Object
	// Namespace and Name identify the Service.
	Namespace, Name string
	// Pod is the hostname of a single pod behind the Service, or empty for the Service itself.
	Pod string
}

// ResolveHost resolves a hostname to a Service as cluster DNS would for a pod in the namespace,
// including search domains. Absent means that it names no Service, and is either external or
// invalid. A candidate that is found takes precedence over an earlier one that is unknown.
func ResolveHost(ctx context.Context, state surroundings.Surroundings, host, namespace string) (Host, surroundings.Knowledge) {
	result := surroundings.Absent
	meanings := Meanings(host, namespace)
	if len(meanings) > 1 && !meanings[0].HasOrdinal() {
		slices.Reverse(meanings) // DNS moves on if there is no such pod, as for bootstrap.kafka beside a Service kafka
	}
	for _, candidate := range meanings {
		service, known := state.Object(ctx, surroundings.Service, candidate.Namespace, candidate.Name)
		if known == surroundings.Found && candidate.Pod != "" && !surroundings.Headless(service) {
			known = surroundings.Absent // only headless Services have per-pod DNS records
		}
		switch known {
		case surroundings.Found:
			candidate.Service = service
			return candidate, surroundings.Found
		case surroundings.Unknown:
			result = surroundings.Unknown
		case surroundings.Absent:
		}
	}
	return Host{}, result
}

// HasOrdinal reports whether the host names a pod in the way that a StatefulSet does.
func (h Host) HasOrdinal() bool {
	stem := strings.TrimRight(h.Pod, "0123456789")
	return stem != h.Pod && strings.HasSuffix(stem, "-")
}

// Meanings returns the Services and pods that a hostname could refer to from a namespace, in search
// domain order, whether or not they exist.
func Meanings(host, namespace string) []Host {
	if _, err := netip.ParseAddr(host); err == nil {
		return nil
	}
	name, rooted := strings.CutSuffix(host, ".")
	labels := strings.Split(strings.ToLower(name), ".")
	switch {
	case len(labels) >= 4 && labels[3] == serviceLabel:
		return []Host{{Namespace: labels[2], Name: labels[1], Pod: labels[0]}}
	case len(labels) >= 3 && labels[2] == serviceLabel:
		return []Host{{Namespace: labels[1], Name: labels[0]}}
	case rooted:
		return nil
	}
	switch len(labels) {
	case 1:
		return []Host{{Namespace: namespace, Name: labels[0]}}
	case 2:
		return []Host{
			{Namespace: namespace, Name: labels[1], Pod: labels[0]},
			{Namespace: labels[1], Name: labels[0]},
		}
	case 3:
		return []Host{{Namespace: labels[2], Name: labels[1], Pod: labels[0]}}
	default:
		return nil
	}
}

// serviceLabel is the DNS label between a Service's namespace and the cluster domain.
const serviceLabel = "svc"

// InCluster reports whether a hostname looks like a Service name: it is short, or contains the svc
// label.
func InCluster(host string) bool {
	labels := strings.Split(strings.TrimSuffix(host, "."), ".")
	for i, label := range labels {
		if (i == 2 || i == 3) && strings.EqualFold(label, serviceLabel) {
			return true
		}
	}
	_, err := netip.ParseAddr(host)
	return err != nil && len(labels) <= 2 && !strings.HasSuffix(host, ".")
}
