// Package settings defines Sluice's configuration, its defaults and its parser. The webhook and the
// CLI read the same file. docs/settings.schema.json is generated from the Settings struct.
package settings

import (
	"cmp"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/waivers"
)

// Mode determines whether a mutator's changes are applied.
type Mode string

// The modes.
const (
	// Enforce applies the changes.
	Enforce Mode = "enforce"
	// Shadow computes and reports the changes without applying them.
	Shadow Mode = "shadow"
	// Off disables the mutator.
	Off Mode = "off"
)

// Modes returns all modes.
func Modes() []Mode { return []Mode{Enforce, Shadow, Off} }

// Valid reports whether m is a known mode.
func (m Mode) Valid() bool { return slices.Contains(Modes(), m) }

// Delivery is the address to which sidecars forward inbound connections.
type Delivery string

// The values of Delivery.
const (
	// DeliveryAuto detects the address from the mesh config.
	DeliveryAuto Delivery = "auto"
	// DeliveryPodIP is the default since Istio 1.10.
	DeliveryPodIP Delivery = "pod-ip"
	// DeliveryLocalhost applies before Istio 1.10, and with meshConfig.inboundTrafficPolicy.mode
	// LOCALHOST.
	DeliveryLocalhost Delivery = "localhost"
)

// Deliveries returns all values of Delivery.
func Deliveries() []Delivery {
	return []Delivery{DeliveryAuto, DeliveryPodIP, DeliveryLocalhost}
}

// Settings is the content of the settings file.
type Settings struct {
	// Mode is the default mode for mutators that have no entry in mutators.
	Mode Mode `json:"mode"`
	// Mutators sets the mode of individual mutators, by name. The rack mutator can only be enabled
	// with the pod template annotation sluice.dev/rack, because settings reach pods one at a time,
	// and a cluster in which only some brokers have a rack is worse off than one with none.
	Mutators map[string]Mode `json:"mutators,omitempty"`
	// Actions configures how findings are handled.
	Actions Actions `json:"actions"`
	// Waivers suppresses accepted findings, like the annotation sluice.dev/waive. A waiver can be
	// limited to a namespace or an object name.
	Waivers []waivers.Waiver `json:"waivers,omitempty"`
	// Mesh describes the Istio installation.
	Mesh Mesh `json:"mesh"`
	// Identity configures mesh identity, which the principal-builder mutator enables.
	Identity Identity `json:"identity"`
	// Roles describes the controller that turns Roles into ACLs. The chart sets it if
	// rbacSync.enabled is true.
	Roles Roles `json:"roles,omitzero"`
	// ReviewChanges is true if the reviewer runs, which checks changes to policies, bindings and clients.
	// The chart sets it if reviewer.enabled is true.
	ReviewChanges bool `json:"reviewChanges,omitempty"`
	// Distributions adds custom catalogue entries, in the format of catalogue/distributions. The
	// webhook's match conditions are derived from them.
	Distributions []*catalogue.Distribution `json:"distributions,omitempty"`
	// Images configures the images of injected containers.
	Images Images `json:"images"`
	// InitOrdering configures how pods wait for their dependencies.
	InitOrdering InitOrdering `json:"initOrdering"`
}

// HighestPort is the highest valid port number.
const HighestPort = 65535

// Identity configures mesh identity for Kafka.
type Identity struct {
	// Ports lists the ports that have Sluice's EnvoyFilter. Listeners on other ports are not
	// converted.
	Ports []int `json:"ports,omitempty"`
	// TrustDomain is only needed if Sluice cannot see the mesh config and the trust domain is not
	// cluster.local. A value that contradicts the mesh config is an error.
	TrustDomain string `json:"trustDomain,omitempty"`
	// Image is the Sluice image that contains the plugin.
	Image string `json:"image,omitempty"`
	// ImageVolume mounts the image as a volume instead of copying the plugin with an init
	// container. The cluster must support image volumes.
	ImageVolume bool `json:"imageVolume,omitempty"`
	// AssumeProxy assumes that all sidecars run Envoy 1.37 or later. Set it if their image tags do
	// not show the version.
	AssumeProxy bool `json:"assumeProxy,omitempty"`
	// Clients enables per-service-account client metrics on brokers with mesh identity.
	Clients bool `json:"clients,omitempty"`
	// Limits names the ConfigMap with the client limits. It must be in the brokers' namespace and
	// have the key limits.properties.
	Limits string `json:"limits,omitempty"`
	// Learn makes brokers and controllers with mesh identity and an authorizer log the first use of
	// each permission, for sluice acl learn.
	Learn bool `json:"learn,omitempty"`
	// OldProducers lists the service accounts, as NAMESPACE/SERVICE-ACCOUNT, whose Produce requests
	// of versions 0 to 2 are translated by brokers with mesh identity. Kafka 4 rejects those versions.
	OldProducers []string `json:"oldProducers,omitempty"`
	// PartitionACLs makes KRaft brokers with mesh identity and Kafka's StandardAuthorizer honor ACLs
	// on names such as orders#3, which grant read or write on one partition.
	PartitionACLs bool `json:"partitionACLs,omitempty"`
	// AuditLog makes brokers and controllers with mesh identity and Kafka's authorizer write connections,
	// administrative operations, denials and summaries of traffic to standard error, as JSON lines.
	AuditLog bool `json:"auditLog,omitempty"`
}

// Unconfigured reports whether a command runs without the webhook's identity settings. The webhook
// itself always has an image.
func (i *Identity) Unconfigured() bool { return len(i.Ports) == 0 && i.Image == "" }

// DefaultController is Roles.Controller in an installation with the default name and namespace.
const DefaultController = "sluice-system/sluice-rbac-sync"

// AccountPattern matches a valid Roles.Controller.
const AccountPattern = `^[a-z0-9][a-z0-9-]*/[a-z0-9][a-z0-9.-]*$`

// Roles describes where Roles grant Kafka permissions.
type Roles struct {
	// Namespaces lists the namespaces of the Kafka clusters whose ACLs follow Roles.
	Namespaces []string `json:"namespaces,omitempty"`
	// Controller is the controller's service account, as NAMESPACE/NAME. Generated
	// AuthorizationPolicies admit it.
	Controller string `json:"controller,omitempty"`
}

// Mesh describes the Istio installation.
type Mesh struct {
	// RootNamespace is the namespace that istiod runs in and that the mesh config is read from.
	RootNamespace string `json:"rootNamespace"`
	// InboundDelivery is the address to which sidecars forward inbound connections: pod-ip,
	// localhost, or auto to detect it from the mesh config.
	InboundDelivery Delivery `json:"inboundDelivery"`
}

// Delivers returns the configured inbound delivery. ok is false for auto.
func (m Mesh) Delivers() (delivery surroundings.Delivery, ok bool) {
	switch m.InboundDelivery {
	case DeliveryPodIP:
		return surroundings.DeliveryPodIP, true
	case DeliveryLocalhost:
		return surroundings.DeliveryLocalhost, true
	default:
		return surroundings.DeliveryUnknown, false
	}
}

// Catalogue returns the built-in catalogue extended with the custom entries.
func (s *Settings) Catalogue() *catalogue.Catalogue { return catalogue.BuiltIn().With(s.Distributions) }

// Effective returns the settings as a webhook running the given image applies them. Commands that
// predict admission call it too.
func (s *Settings) Effective(webhookImage string) Settings {
	effective := *s
	effective.Identity.Image = cmp.Or(s.Identity.Image, webhookImage)
	return effective
}

// CheckTrustDomain returns an error if identity.trustDomain contradicts the mesh's trust domain,
// which is empty if it is unknown.
func (s *Settings) CheckTrustDomain(ofMesh string) error {
	if set := s.Identity.TrustDomain; set != "" && ofMesh != "" && set != ofMesh {
		return fmt.Errorf("the setting identity.trustDomain is %s, but the mesh's trust domain is %s; remove the setting", set, ofMesh)
	}
	return nil
}

// Default returns the settings that apply without a settings file.
func Default() Settings {
	return Settings{
		Mode:         Enforce,
		Actions:      Actions{RuleActions: RuleActions{Default: verdict.ActionWarn}},
		Mesh:         Mesh{RootNamespace: "istio-system", InboundDelivery: DeliveryAuto},
		InitOrdering: InitOrdering{Timeout: defaultTimeout},
	}
}
