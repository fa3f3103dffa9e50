package strimzi

import (
	"context"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// SecurityAnnotation configures TLS and authentication on Strimzi's own ports, since Strimzi 1.3.
const SecurityAnnotation = "strimzi.io/internal-cluster-security"

// InternalSecurity is how Strimzi itself protects its ports on the Kafka nodes.
type InternalSecurity struct {
	// TLS is whether they are encrypted. Authenticated is whether they require a certificate from the
	// cluster CA; if they do not, Strimzi makes ANONYMOUS a super user.
	TLS, Authenticated mesh.Answer
	// Because explains an Authenticated other than Yes, and At is the field that it comes from, or nil.
	Because string
	At      *document.Node
}

// ReadInternalSecurity returns the weaker of what a Kafka resource asks for and what its status shows:
// the nodes keep running as they are while the operator rejects a change.
//
// Source: KafkaClusterSecurityContext.java of strimzi/strimzi-kafka-operator.
func ReadInternalSecurity(ctx context.Context, kafka *document.Node, namespace string, around surroundings.Surroundings) InternalSecurity {
	asked := InternalSecurity{TLS: mesh.Yes, Authenticated: mesh.Yes}
	if annotation := kafka.At("metadata", "annotations", SecurityAnnotation); annotation != nil {
		const source = "the annotation " + SecurityAnnotation
		if config, err := document.ParseJSON([]byte(annotation.Text())); err == nil && config.Kind == document.Mapping {
			asked = securityIn(config, source)
		} else {
			asked = InternalSecurity{TLS: mesh.Unknown, Authenticated: mesh.Unknown, Because: source + " is not a JSON object"}
		}
		asked.At = annotation
	}
	running := securityIn(statusOf(ctx, kafka, namespace, around).Get("clusterSecurity"), "status.clusterSecurity")
	if asked.Authenticated != mesh.No && running.Authenticated != mesh.Yes {
		return running
	}
	return asked
}

// securityIn takes a type that it does not know for unknown, because Strimzi is still adding types. The
// defaults had the prefix strimzi- before their first release.
func securityIn(config *document.Node, source string) InternalSecurity {
	read := func(section, standard string) (mesh.Answer, string) {
		node := config.Get(section)
		switch kind := node.Get("type"); {
		case node == nil || node.Kind == document.Null, node.Kind == document.Mapping && kind == nil, strings.TrimPrefix(kind.Text(), "strimzi-") == standard:
			return mesh.Yes, ""
		case kind.Text() == "none":
			return mesh.No, fmt.Sprintf("%s turns %s off", source, section)
		default:
			return mesh.Unknown, fmt.Sprintf("%s has the %s type %q, which Sluice does not know", source, section, kind.Text())
		}
	}
	var found InternalSecurity
	tls, aboutTLS := read("encryption", "tls")
	found.Authenticated, found.Because = read("authentication", "mtls")
	if found.TLS = tls; found.Authenticated == mesh.Yes && tls != mesh.Yes {
		found.Authenticated, found.Because = mesh.Unknown, aboutTLS+", but certificates need tls"
	}
	return found
}

// SuperUserPorts returns the ports on which Strimzi's components connect as super users.
func SuperUserPorts() []int { return []int{ControlPlanePort, ReplicationPort} }

// Unguarded implements operated.Model. It returns the SuperUserPorts unless Strimzi is known to authenticate them.
func (m *Model) Unguarded() (ports []int, because string) {
	if len(m.Nodes()) == 0 || m.Internal.Authenticated == mesh.Yes {
		return nil, ""
	}
	return SuperUserPorts(), m.Internal.Because
}
