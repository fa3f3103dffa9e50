package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/workload"
)

// foundBuilder is a principal builder class and the property that sets it, either globally or for
// one listener.
type foundBuilder struct{ class, property string }

func (p *process) foundBuilder() foundBuilder {
	if p.cache.builder != nil {
		return *p.cache.builder
	}
	found := foundBuilder{property: broker.PrincipalBuilderProperty}
	p.cache.builder = &found
	if !p.Role.ServesKafka() {
		return found
	}
	if found.class = p.builderClass(broker.PrincipalBuilderProperty); found.class != "" {
		return found
	}
	for _, listener := range p.ownListeners() {
		property := workload.ListenerProperty(listener.Name, broker.PrincipalBuilderProperty)
		if class := p.builderClass(property); class != "" {
			found.class, found.property = class, property
			return found
		}
	}
	return found
}

func (p *process) principalBuilder() any { return p.foundBuilder().class }

func (p *process) principalBuilderPlace() facts.Place {
	return p.settingPlace(p.foundBuilder().property)
}

// builder describes the capabilities of a principal builder class.
type builder struct{ serde, certificate bool }

// knownBuilders lists published principal builders. Those marked certificate need the broker to
// terminate TLS, which was verified in their sources: statnett/k3a-spiffe-principal-builder,
// traiana/kafka-spiffe-principal and boeboe/kafka-istio-principal-builder.
var knownBuilders = map[string]builder{
	"io.statnett.k3a.authz.spiffe.SpiffePrincipalBuilder":                      {serde: true, certificate: true},
	"io.okro.kafka.SpiffePrincipalBuilder":                                     {certificate: true},
	"io.tetrate.kafka.security.istio.IstioPrincipalBuilder":                    {certificate: true},
	"dev.sluice.kafka.MeshPrincipalBuilder":                                    {serde: true},
	"io.confluent.kafka.security.authenticator.ConfluentKafkaPrincipalBuilder": {serde: true},
}

func (p *process) principalBuilderSerde() any {
	class := p.foundBuilder().class
	known, ok := knownBuilders[class]
	switch {
	case class == "":
		return ""
	case !ok:
		return string(mesh.Unknown)
	case known.serde:
		return string(mesh.Yes)
	default:
		return string(mesh.No)
	}
}

func (p *process) principalBuilderReadsCertificate() any {
	class := p.foundBuilder().class
	return knownBuilders[class].certificate
}

// classFound returns "yes", "no" or "unknown" for whether class is on the classpath, and "" if
// class is empty. It returns "no" only for a published image that the pod adds nothing to, because
// a custom image can contain any class.
func (p *process) classFound(class string) string {
	switch {
	case class == "":
		return ""
	case class == string(mesh.Unknown) || p.addsClasses() || !published(p.Container.Get("image").Text()):
		return string(mesh.Unknown)
	case strings.HasPrefix(class, identity.PlugInPackage) && p.awaitsPlugin():
		return string(mesh.Unknown)
	case strings.HasPrefix(class, "io.confluent."), strings.HasPrefix(class, "org.apache.kafka."), strings.HasPrefix(class, "io.strimzi."):
		return string(mesh.Yes)
	default:
		return string(mesh.No)
	}
}

// addsClasses reports whether the pod may add classes through CLASSPATH, a JVM option, a mount in a
// library directory, or a script.
func (p *process) addsClasses() bool {
	if _, set := p.Variable("CLASSPATH"); set || p.Bringer("CLASSPATH") {
		return true
	}
	for _, option := range p.javaOptions() {
		if strings.HasPrefix(option.Text, "-javaagent:") || strings.Contains(option.Text, "classpath") || option.Text == "-cp" {
			return true
		}
	}
	for _, mount := range p.Container.Get("volumeMounts").Items() {
		mounted := mount.Get("mountPath").Text()
		for _, part := range []string{"lib", "java", "plugin", "extension", ".jar", "classes"} {
			if strings.Contains(mounted, part) && !strings.HasPrefix(mounted, "/var/lib/") {
				return true
			}
		}
	}
	for word := range p.Words() {
		if strings.Contains(word, ".jar") || strings.Contains(word, "curl") || strings.Contains(word, "wget") || strings.Contains(word, "CLASSPATH") {
			return true
		}
	}
	return false
}

// publishedImages are the repositories of well-known public Kafka images.
var publishedImages = []string{
	"apache/kafka", "apache/kafka-native", "bitnami/kafka", "bitnamilegacy/kafka", "confluentinc/cp-kafka", "confluentinc/cp-server",
	"confluentinc/cp-enterprise-kafka", "wurstmeister/kafka", "quay.io/strimzi/kafka",
}

// published reports whether image is from one of publishedImages.
func published(image string) bool {
	image, _, _ = strings.Cut(image, "@")
	if colon := strings.LastIndexByte(image, ':'); colon > strings.LastIndexByte(image, '/') {
		image = image[:colon]
	}
	return slices.Contains(publishedImages, strings.TrimPrefix(image, "docker.io/"))
}

// headerFacts describe listeners that identify clients by the sidecar's identity header.
var headerFacts = []facts.Row{
	facts.Number("headerless_port",
		"the first port on which a broker or controller expects the identity header although the pod lacks the label that enables it; 0 if there is none",
		func(p *process) any { return first(p.headerlessPorts()) }, (*process).headerlessPlace),
}

// builderClass returns a principal builder as the facts name it: empty for Kafka's own.
func (p *process) builderClass(property string) string {
	return factText(broker.CustomBuilder(p.brokerConfig().Value(property)))
}

func (p *process) headerlessPorts() (ports []int) {
	if !p.Role.ServesKafka() || p.awaitsPlugin() {
		return nil
	}
	labels := p.Pod.At("metadata", "labels")
	for _, listener := range p.listeners() {
		if listener.Port != 0 && listener.MeshIdentity && labels.Get(identity.Label(listener.Port)).Text() != identity.LabelValue {
			ports = append(ports, listener.Port)
		}
	}
	return ports
}

func (p *process) headerlessPlace() facts.Place { return facts.Nearest(p.Pod, "metadata", "labels") }
