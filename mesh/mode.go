package mesh

import (
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
)

// Mode is a pod's data plane mode.
type Mode string

// The values of Mode.
const (
	// SidecarMode is a pod with an istio-proxy container. A sidecar takes precedence over the ambient label.
	SidecarMode Mode = "sidecar"
	// AmbientMode is a pod whose traffic is redirected to its node's ztunnel.
	AmbientMode Mode = "ambient"
	// NoMesh is a pod with neither.
	NoMesh Mode = "none"
	// UnknownMode means that more than one of the others is possible.
	UnknownMode Mode = "unknown"
)

const (
	// DataplaneModeLabel enrolls a namespace or pod in ambient mode with "ambient", and opts a pod out
	// with "none".
	DataplaneModeLabel = "istio.io/dataplane-mode"
	// RedirectionAnnotation is set by istio-cni on a pod that it has enrolled.
	RedirectionAnnotation = "ambient.istio.io/redirection"
)

// Modes returns the modes that the pod may be in, in the order of the constants.
func (m Membership) Modes() []Mode {
	var modes []Mode
	if m.Answer != No {
		modes = append(modes, SidecarMode)
	}
	if m.Answer != Yes && (m.Ambient == Yes || m.Ambient == Unknown) {
		modes = append(modes, AmbientMode)
	}
	if m.Answer != Yes && m.Ambient != Yes {
		modes = append(modes, NoMesh)
	}
	return modes
}

// Mode returns the pod's mode, or UnknownMode if several are possible.
func (m Membership) Mode() Mode {
	switch {
	case m.Answer == Yes:
		return SidecarMode
	case m.Answer != No || m.Ambient == Unknown:
		return UnknownMode
	case m.Ambient == Yes:
		return AmbientMode
	default:
		return NoMesh
	}
}

// In reports whether the pod is in one of the given modes.
func (m Membership) In(modes ...Mode) Answer {
	if mode := m.Mode(); mode != UnknownMode {
		return AnswerOf(slices.Contains(modes, mode))
	}
	var inside, outside bool
	for _, mode := range m.Modes() {
		matches := slices.Contains(modes, mode)
		inside, outside = inside || matches, outside || !matches
	}
	if inside && outside {
		return Unknown
	}
	return AnswerOf(inside)
}

// Meshed reports whether the pod has a mesh identity and can use mTLS, through a sidecar or ztunnel.
func (m Membership) Meshed() Answer { return m.In(SidecarMode, AmbientMode) }

// As returns the membership with its mode decided.
func (m Membership) As(mode Mode) Membership {
	m.Answer, m.Ambient = AnswerOf(mode == SidecarMode), AnswerOf(mode == AmbientMode)
	return m
}

// IsAmbientNamespace reports whether a namespace's labels put its pods in ambient mode.
func IsAmbientNamespace(labels map[string]string) bool {
	return labels[DataplaneModeLabel] == "ambient"
}

// IsRunning reports whether a pod has started, in a cluster or in a dump of one.
func IsRunning(pod *document.Node) bool { return pod.At("status", "podIP").Text() != "" }

// InAmbient reports whether ztunnel handles a pod if it has no sidecar, given its namespace's labels.
func InAmbient(pod *document.Node, namespace map[string]string) bool {
	return ambient(pod, AnswerOf(IsAmbientNamespace(namespace))) == Yes
}

// ambient mirrors the default enablementSelectors of istio-cni. A running pod is enrolled only if
// istio-cni has annotated it, whatever the labels are.
func ambient(pod *document.Node, namespace Answer) Answer {
	if pod.At("spec", "hostNetwork").IsTrue() {
		return No
	}
	if IsRunning(pod) {
		switch pod.At("metadata", "annotations", RedirectionAnnotation).Text() {
		case "enabled":
			return Yes
		case "pending":
			return Unknown
		default:
			return No
		}
	}
	switch pod.At("metadata", "labels", DataplaneModeLabel).Text() {
	case "ambient":
		return Yes
	case "none":
		return No
	default:
		return namespace
	}
}

// JoinModes formats modes as a comma-separated list.
func JoinModes(modes []Mode) string {
	return strs.Join(modes, ", ", func(mode Mode) string { return string(mode) })
}
