// Package koperatorfacts computes the facts about the listeners of a Koperator KafkaCluster.
package koperatorfacts

import (
	"context"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/koperator"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

const (
	clientSubject facts.Subject = "koperator-listener"
	nodeSubject   facts.Subject = "koperator-node-listener"
)

// Class describes those listeners. It shares its first facts with those of Strimzi's listeners, so
// that one rule covers both.
var Class = facts.Class{
	Subjects: []facts.Subject{clientSubject, nodeSubject},
	Meaning:  "a listener in a Koperator KafkaCluster: one for clients, or one that the nodes, Koperator or Cruise Control use",
	Table: []facts.Row{
		facts.Text("subject", []string{string(clientSubject), string(nodeSubject)},
			"the subject name",
			func(l *listener) any { return string(l.subject) }, (*listener).place),
		facts.Text("listener", nil,
			"the name of the listener",
			func(l *listener) any { return l.declared.Name }, (*listener).place),
		facts.Boolean("authenticates",
			"whether it authenticates clients, or may do so",
			func(l *listener) any { return !l.isOpen() }, (*listener).typePlace),
		facts.Boolean("cluster_authorizes",
			"whether readOnlyConfig sets an authorizer",
			func(l *listener) any { return l.cluster.Config.Authorizer().Text != "" }, (*listener).place),
		facts.Boolean("anonymous_super_user",
			"whether User:ANONYMOUS is a super user, or may be one",
			func(l *listener) any { return l.anonymousIsSuperUser() }, (*listener).place),
		facts.Boolean("listener_offered",
			"whether it is an external listener without authentication",
			func(l *listener) any { return l.isOffered() }, (*listener).typePlace),
		facts.Text("open_listener", nil,
			"the listener's name if it is exposed without authentication; empty otherwise",
			func(l *listener) any { return map[bool]string{true: l.declared.Name}[l.isOffered()] }, (*listener).typePlace),
		facts.Boolean("open_listener_refuses",
			"always false: the mesh's effect on external clients is checked on the pods",
			func(*listener) any { return false }, (*listener).typePlace),
		facts.Boolean("anonymous_denied",
			"whether its clients are User:ANONYMOUS, to whom Kafka's own authorizer allows nothing without ACLs",
			(*listener).anonymousDenied, (*listener).typePlace),
		facts.Boolean("certificate_lacks_names",
			"whether it is a TLS controller listener whose headless hostnames are not in the certificate that Koperator issues",
			(*listener).certificateLacksNames, (*listener).headlessPlace),
	},
}

type listener struct {
	facts.Home
	subject  facts.Subject
	cluster  *koperator.Model
	declared koperator.Listener
	config   *broker.Listener
}

// Of returns the listeners of a KafkaCluster, and none for any other object.
func Of(ctx context.Context, in facts.Home) (all []facts.Instance) {
	m := koperator.Describe(ctx, in.Object, in.Name.Namespace, surroundings.None{})
	if m == nil {
		return nil
	}
	for _, l := range m.Listeners {
		if l.Internal() {
			all = append(all, &listener{in, nodeSubject, m, l, m.Config.ListenerOn(l.Port)})
		}
		if !l.Internal() || l.External {
			all = append(all, &listener{in, clientSubject, m, l, m.Config.ListenerOn(l.Port)})
		}
	}
	return all
}

func (l *listener) Named() facts.Subject { return l.subject }
func (l *listener) Called() string       { return "a listener of " + l.Name.String() }
func (l *listener) Within() facts.Home   { return l.Home }

func (l *listener) place() facts.Place     { return facts.At(l.declared.Node) }
func (l *listener) typePlace() facts.Place { return facts.Nearest(l.declared.Node, "type") }

func (l *listener) headlessPlace() facts.Place {
	return facts.Nearest(l.Root, "spec", "headlessServiceEnabled")
}

func (l *listener) isOpen() bool    { return l.config.PrincipalFrom() == broker.AuthNone }
func (l *listener) isOffered() bool { return l.declared.External && l.isOpen() }

func (l *listener) anonymousIsSuperUser() bool {
	return l.cluster.Config.IsSuperUser("User:ANONYMOUS") != mesh.No
}

func (l *listener) anonymousDenied() any {
	config := l.cluster.Config
	class := config.Authorizer().Text
	own := strings.HasPrefix(class, "org.apache.kafka.") || strings.HasPrefix(class, "kafka.security.") || strings.HasPrefix(class, identity.PlugInPackage)
	return own && l.isOpen() && !l.anonymousIsSuperUser() && config.AllowsEveryone() == mesh.No
}

// certificateLacksNames is false if the hostname check may be off.
//
// Source: clusterDNSNames in pkg/util/pki/common.go of adobe/koperator.
func (l *listener) certificateLacksNames() any {
	const check = "ssl.endpoint.identification.algorithm"
	m := l.cluster
	return m.KRaft() && m.Headless() && l.declared.ForControllers() && l.config.Protocol == "SSL" && l.declared.Node.Get("serverSSLCertSecret") == nil &&
		!m.Config.Value(check).Set && !m.Config.Value(workload.ListenerProperty(l.config.Name, check)).Set
}
