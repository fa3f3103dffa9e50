// Package settings holds what a person can decide about Sluice: one struct, its
// defaults and its reader. The webhook and the command line read the same file.
// docs/settings.schema.json is generated from the struct.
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

// Mode says what becomes of a mutator's changes.
type Mode string

// The modes.
const (
	// Enforce applies the changes.
	Enforce Mode = "enforce"
	// Shadow computes and reports the changes and applies none.
	Shadow Mode = "shadow"
	// Off does not even compute them.
	Off Mode = "off"
)

// Modes lists all modes.
func Modes() []Mode { return []Mode{Enforce, Shadow, Off} }

// Valid reports whether m is one of the modes.
func (m Mode) Valid() bool { return slices.Contains(Modes(), m) }

// Delivery says where the proxies of the mesh deliver inbound connections.
type Delivery string

// The deliveries.
const (
	// DeliveryAuto leaves the answer to the mesh configuration.
	DeliveryAuto Delivery = "auto"
	// DeliveryPodIP is Istio's way since 1.10.
	DeliveryPodIP Delivery = "pod-ip"
	// DeliveryLocalhost is Istio's way before 1.10, and of
	// meshConfig.inboundTrafficPolicy.mode LOCALHOST.
	DeliveryLocalhost Delivery = "localhost"
)

// Deliveries lists all deliveries.
func Deliveries() []Delivery {
	return []Delivery{DeliveryAuto, DeliveryPodIP, DeliveryLocalhost}
}

// Settings is the content of the settings file.
type Settings struct {
	// Mode is the mode of every mutator that mutators does not name.
	Mode Mode `json:"mode"`
	// Mutators gives single mutators a mode of their own, by name. The mutator rack is none of them:
	// settings reach one pod after the other, and a cluster in which only some brokers have a rack is
	// worse off than one without, so that only pod templates ask for it, by sluice.dev/rack.
	Mutators map[string]Mode `json:"mutators,omitempty"`
	// Actions decide what becomes of findings.
	Actions Actions `json:"actions"`
	// Waivers hide findings for which somebody takes responsibility, as the annotation
	// sluice.dev/waive does, in one namespace or in objects of one name if they say so.
	Waivers []waivers.Waiver `json:"waivers,omitempty"`
	// Mesh describes the mesh where nothing else tells.
	Mesh Mesh `json:"mesh"`
	// Identity is what the mutator principal-builder has to be told.
	Identity Identity `json:"identity"`
	// Distributions are rows for the catalogue of one's own, as in catalogue/distributions. The
	// match conditions of the webhook follow from them.
	Distributions []*catalogue.Distribution `json:"distributions,omitempty"`
	// Images are those of what is added to pods.
	Images Images `json:"images"`
	// InitOrdering is how pods wait for what they depend on.
	InitOrdering InitOrdering `json:"initOrdering"`
}

// HighestPort is the highest number of a port.
const HighestPort = 65535

// Identity is what Sluice is told of the mesh's identity in Kafka.
type Identity struct {
	// Ports are the ports for which the mesh has Sluice's EnvoyFilter. Listeners on
	// other ports are left alone.
	Ports []int `json:"ports,omitempty"`
	// TrustDomain is only needed if Sluice cannot see the mesh config and the trust domain is not
	// cluster.local. A value that contradicts the mesh config is an error.
	TrustDomain string `json:"trustDomain,omitempty"`
	// Image is Sluice's own image, which holds the plug-in.
	Image string `json:"image,omitempty"`
	// ImageVolume mounts the image as a volume, where the cluster has image volumes,
	// rather than copy the plug-in out of it by an init container.
	ImageVolume bool `json:"imageVolume,omitempty"`
	// AssumeProxy says that all proxies are of Envoy 1.37 or later, where the tags of
	// their images do not tell.
	AssumeProxy bool `json:"assumeProxy,omitempty"`
	// Clients makes brokers that take the identity tell what their clients do, by service account.
	Clients bool `json:"clients,omitempty"`
	// Limits is the ConfigMap with the limits of their clients, in the brokers' own namespace, under
	// the key limits.properties.
	Limits string `json:"limits,omitempty"`
}

// Unconfigured reports whether a command runs without the webhook's identity settings. The webhook
// itself always has an image.
func (i *Identity) Unconfigured() bool { return len(i.Ports) == 0 && i.Image == "" }

// Mesh is what Sluice is told of the mesh.
type Mesh struct {
	// RootNamespace is where istiod runs and where its mesh configuration is read.
	RootNamespace string `json:"rootNamespace"`
	// InboundDelivery is where proxies deliver inbound connections: pod-ip or
	// localhost, or auto for what the mesh configuration says.
	InboundDelivery Delivery `json:"inboundDelivery"`
}

// Delivers returns where proxies deliver, unless the mesh configuration is to say it.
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

// Catalogue is the catalogue with the rows of the settings.
func (s *Settings) Catalogue() *catalogue.Catalogue { return catalogue.BuiltIn().With(s.Distributions) }

// Effective returns the settings that a webhook running the given image decides by. Commands that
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

// Default returns the settings of somebody who has no settings file.
func Default() Settings {
	return Settings{
		Mode:         Enforce,
		Actions:      Actions{RuleActions: RuleActions{Default: verdict.ActionWarn}},
		Mesh:         Mesh{RootNamespace: "istio-system", InboundDelivery: DeliveryAuto},
		InitOrdering: InitOrdering{Timeout: defaultTimeout},
	}
}
