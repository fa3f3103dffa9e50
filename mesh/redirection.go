package mesh

import (
	"cmp"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Redirect is Istio's default interception mode.
const Redirect = "REDIRECT"

// interceptionVariable passes the interception mode to the proxy.
const interceptionVariable = "ISTIO_META_INTERCEPTION_MODE"

// interceptionModes maps the enum numbers, which Istio also accepts, to names.
var interceptionModes = map[string]string{"0": Redirect, "1": "TPROXY", "2": "NONE"}

// interceptionMode returns the name of a mode that is given by name or number.
func interceptionMode(written string) string {
	if name, ok := interceptionModes[written]; ok {
		return name
	}
	return written
}

// redirectSetting is a traffic redirection setting: its pod annotation, and the init container
// option that the injector generates from it or from the mesh default.
type redirectSetting struct{ annotation, option string }

var (
	interception       = redirectSetting{"sidecar.istio.io/interceptionMode", "-m"}
	includeInbound     = redirectSetting{"traffic.sidecar.istio.io/includeInboundPorts", "-b"}
	excludeInbound     = redirectSetting{"traffic.sidecar.istio.io/excludeInboundPorts", "-d"}
	includeOutbound    = redirectSetting{"traffic.sidecar.istio.io/includeOutboundPorts", "-q"}
	excludeOutbound    = redirectSetting{"traffic.sidecar.istio.io/excludeOutboundPorts", "-o"}
	includeDestination = redirectSetting{"traffic.sidecar.istio.io/includeOutboundIPRanges", "-i"}
	excludeDestination = redirectSetting{"traffic.sidecar.istio.io/excludeOutboundIPRanges", "-x"}
)

// redirectors are the init containers that receive the options. istio-validation only checks the
// work of Istio's CNI plugin.
var redirectors = []string{"istio-init", "istio-validation"}

// of returns the node that holds the setting, or nil if Istio's default applies.
func (r redirectSetting) of(pod *document.Node) *document.Node {
	if annotation := pod.At("metadata", "annotations", r.annotation); annotation != nil {
		return annotation
	}
	for _, container := range pod.At("spec", "initContainers").Items() {
		if !slices.Contains(redirectors, container.Get("name").Text()) {
			continue
		}
		words := container.Get("args").Items()
		for i, word := range words {
			if word.Text() == r.option && i+1 < len(words) {
				return words[i+1]
			}
		}
	}
	return nil
}

// Interception returns a pod's interception mode and the node that sets it. The mode is "" if the
// pod does not set it, so that the mesh default applies.
func (s Sidecar) Interception() (mode string, near *document.Node) {
	variable := document.EnvEntry(s.Container, interceptionVariable).Get("value")
	for _, node := range []*document.Node{interception.of(s.Pod), variable} {
		if node.Text() == "" {
			continue
		}
		if mode, near = node.Text(), node; mode != Redirect {
			return mode, near // the CNI plugin reads the annotation and the proxy reads the variable, so either counts
		}
	}
	if near != nil {
		return mode, near
	}
	config, _ := ReadProxyConfig(s.Pod)
	if mode := config.Interception(); mode != "" {
		return mode, config.Annotation
	}
	return "", nil
}

// InboundBypass returns the setting that excludes inbound traffic on a port from the sidecar, or
// nil. Exclusions count only if all ports are included.
func InboundBypass(pod *document.Node, port int) *document.Node {
	included := includeInbound.of(pod)
	all := included == nil || included.Text() == "*"
	switch excluded := excludeInbound.of(pod); {
	case !all && lists(included, port):
	case lists(excluded, port):
		return excluded
	case !all:
		return included
	}
	return nil
}

// OutboundBypass returns the setting that excludes all outbound traffic to a port from the sidecar,
// or nil.
func OutboundBypass(pod *document.Node, port int) *document.Node {
	if excluded := excludeOutbound.of(pod); lists(excluded, port) {
		return excluded
	}
	return nil
}

// PeerBypass returns the setting that may make traffic to a port of other pods bypass the sidecar, and
// therefore mTLS, or nil.
func PeerBypass(pod *document.Node, port int) *document.Node {
	return cmp.Or(OutboundBypass(pod, port), outboundRanges(pod, port))
}

// outboundRanges returns the setting that restricts outbound redirection to certain IP ranges, or
// nil. Excluding a single address is ignored, because pod IPs are many and short-lived.
func outboundRanges(pod *document.Node, port int) *document.Node {
	excluded := excludeDestination.of(pod)
	for entry := range strings.SplitSeq(excluded.Text(), ",") {
		if network, err := netip.ParsePrefix(strings.TrimSpace(entry)); err == nil && !network.IsSingleIP() && !network.Addr().IsLinkLocalUnicast() {
			return excluded
		}
	}
	included := includeDestination.of(pod)
	if included == nil || lists(includeOutbound.of(pod), port) {
		return nil
	}
	for entry := range strings.SplitSeq(included.Text(), ",") {
		if entry = strings.TrimSpace(entry); entry == "*" || entry == "0.0.0.0/0" {
			return nil
		}
	}
	return included
}

// lists reports whether a comma-separated setting contains a port.
func lists(annotation *document.Node, port int) bool {
	for entry := range strings.SplitSeq(annotation.Text(), ",") {
		if strings.TrimSpace(entry) == strconv.Itoa(port) {
			return true
		}
	}
	return false
}

// Captures reports whether a pod's outbound connection to a port and address is redirected to its
// sidecar, and returns the setting that decides against it or leaves it unknown. For an invalid
// address, see Ranges.Holds. The user that a container runs as is not considered.
//
// Source: tools/istio-iptables/pkg/capture/run.go of istio/istio.
func Captures(pod *document.Node, config surroundings.Mesh, port int, address netip.Addr, external bool) (Answer, *document.Node) {
	mode, node := FindSidecar(pod).Interception()
	if mode == "" {
		defaults := ProxyDefaults(config)
		mode, node = defaults.Interception(), pod
	}
	if mode == "NONE" {
		return No, node
	}
	if bypass := OutboundBypass(pod, port); bypass != nil {
		return No, bypass
	}
	excluded, included := excludeDestination.of(pod), includeDestination.of(pod)
	var exclusions, inclusions Ranges
	exclusions.Add(excluded.Text())
	answer := Not(exclusions.Holds(address, external))
	if answer == No || included == nil || lists(includeOutbound.of(pod), port) {
		return answer, excluded
	}
	inclusions.Add(included.Text())
	if holds := inclusions.Holds(address, external); holds != Yes {
		return holds, included
	}
	return answer, excluded
}
