package settings

import (
	"strings"
	"time"
)

// Images configures the images of injected containers.
type Images struct {
	// Registry replaces the registry of every injected image, for use with a mirror. It is a host
	// with an optional port and path.
	Registry string `json:"registry,omitempty"`
	// PullSecrets names the Secrets for pulling the images. They are added to every pod that gets
	// one of the images, and must exist in its namespace.
	PullSecrets []string `json:"pullSecrets,omitempty"`
	// Wait is the image that contains /sluice-wait, pinned by digest or by an immutable tag.
	// Without it, init-ordering is disabled.
	Wait string `json:"wait,omitempty"`
}

// InitOrdering configures how pods wait for their dependencies.
type InitOrdering struct {
	// Timeout is how long to delay an application, such as 90s or 3m. After that it starts anyway.
	Timeout time.Duration `json:"timeout"`
}

// defaultTimeout is three times as long as a broker waits for its quorum, and short enough for
// someone watching a rollout.
const defaultTimeout = 3 * time.Minute

// Regular expressions for string settings.
const (
	// TimeoutPattern matches a duration in hours, minutes and seconds.
	TimeoutPattern = `^([1-9][0-9]{0,3}h)?([1-9][0-9]{0,3}m)?([1-9][0-9]{0,3}s)?$`
	// ImagePattern matches an image reference with a tag or digest. The tag latest is rejected
	// separately.
	ImagePattern = `^[A-Za-z0-9][A-Za-z0-9._/-]*(:[0-9]+/[A-Za-z0-9._/-]+)?(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127}|(:[A-Za-z0-9_][A-Za-z0-9_.-]{0,127})?@sha256:[0-9a-f]{64})$`
	// RegistryPattern matches a host with an optional port and path.
	RegistryPattern = `^[A-Za-z0-9][A-Za-z0-9.-]*(:[0-9]+)?(/[a-z0-9][a-z0-9._-]*)*$`
	// NamePattern matches a Kubernetes object name.
	NamePattern = `^[a-z0-9]([a-z0-9.-]{0,251}[a-z0-9])?$`
)

// latestTag is the suffix of an image that is not pinned.
const latestTag = ":latest"

// From returns the image reference with its registry replaced by Registry. An image that is already
// in that registry, as the webhook's own may be, is returned unchanged.
func (i *Images) From(image string) string {
	if i.Registry == "" || strings.HasPrefix(image, i.Registry+"/") {
		return image
	}
	// The first component is a registry only if it has a dot or port, or is localhost. Otherwise it
	// is part of the repository.
	if first, rest, ok := strings.Cut(image, "/"); ok && (strings.ContainsAny(first, ".:") || first == "localhost") {
		image = rest
	}
	return i.Registry + "/" + image
}
