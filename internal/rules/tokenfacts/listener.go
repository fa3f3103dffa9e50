// Package tokenfacts computes the facts about the listeners that validate tokens over OAUTHBEARER.
package tokenfacts

import (
	"context"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/network/operatornet"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

const subject facts.Subject = "token-listener"

// Class describes such a listener.
var Class = facts.Class{
	Subjects: []facts.Subject{subject},
	Meaning:  "a listener of a broker, or in an operator's resource, that validates Kubernetes service account tokens over OAUTHBEARER",
	Table: []facts.Row{
		facts.Text("subject", []string{string(subject)},
			"the subject name",
			func(*listener) any { return string(subject) }, (*listener).place),
		facts.Text("listener", nil,
			"the name of the listener",
			func(l *listener) any { return l.Listener.Name }, (*listener).place),
		facts.Text("token_handler", []string{"kafka", "strimzi"},
			"whose callback handler validates the tokens",
			func(l *listener) any { return map[bool]string{false: "kafka", true: "strimzi"}[l.Tokens.Strimzi] }, (*listener).place),
		facts.Text("token_audience", []string{"checked", "ignored", "rejected", "api-server", "unknown"},
			"whether it requires an audience of its own, accepts any, rejects every token that has one, or accepts that of the API server",
			func(l *listener) any { return string(l.Tokens.Check) }, (*listener).place),
		facts.Text("token_encryption", []string{"tls", "mesh", "optional", "none", "unknown"},
			"what encrypts a token on its way; optional if the mesh does, but also admits plaintext",
			func(l *listener) any { return l.encryption }, (*listener).place),
	},
}

type listener struct {
	facts.Home
	broker.Listener
	encryption string
}

func validatesTokens(l *broker.Listener) bool { return l.Tokens != nil }

// OfWorkload returns the listeners of a workload's Kafka nodes.
func OfWorkload(ctx context.Context, w *workload.Workload, state surroundings.Surroundings) (all []facts.Instance) {
	for _, p := range w.Processes {
		if p.Role != catalogue.Broker && p.Role != catalogue.Controller {
			continue
		}
		config, home := broker.Of(p), facts.Home{Object: surroundings.Object{Root: w.Root}, Name: w.Object}
		if all = append(all, validators(home, config)...); p.Role != catalogue.Broker {
			continue
		}
		for _, l := range config.ListenersWhere(validatesTokens) {
			one := &listener{Home: home, Listener: l}
			one.encryption, all = one.encryptedBy(ctx, w.Pod, w.InMesh(ctx, state), state), append(all, one)
		}
	}
	return all
}

// OfResource returns the listeners of an operator's resource, and none for any other object.
func OfResource(ctx context.Context, in facts.Home, state surroundings.Surroundings) (all []facts.Instance) {
	config := operator.Config(in.Root)
	if config == nil {
		return nil
	}
	all = validators(in, config)
	for _, l := range config.ListenersWhere(validatesTokens) {
		one := &listener{Home: in, Listener: l, encryption: string(mesh.Unknown)}
		m := operator.Describe(ctx, in.Object, in.Name.Namespace, state)
		for _, g := range m.Common().Nodes() {
			if g.Broker && one.encryption != none {
				one.encryption = one.encryptedBy(ctx, g.Pod, operatornet.End(ctx, m, g, state).Proxy, state)
			}
		}
		for _, port := range operated.AllPorts(m, operated.Node) {
			if port.Number == l.Port && port.Exposure != "" && !l.TerminatesTLS() { // its clients are outside the mesh
				one.encryption = none
			}
		}
		all = append(all, one)
	}
	return all
}

const none = "none"

func (l *listener) encryptedBy(ctx context.Context, pod *document.Node, member mesh.Membership, state surroundings.Surroundings) string {
	switch {
	case !l.Certain:
		return string(mesh.Unknown)
	case l.TerminatesTLS():
		return "tls"
	case member.Meshed() == mesh.No, member.Answer == mesh.Yes && mesh.InboundBypass(pod, l.Port) != nil:
		return none
	case member.Meshed() == mesh.Unknown:
		return string(mesh.Unknown)
	}
	switch peer, known := mesh.PeerMode(ctx, state, mesh.Inbound{Namespace: l.Name.Namespace, Labels: pod.At("metadata", "labels"), Port: l.Port}); {
	case strings.EqualFold(peer.Mode, "STRICT"):
		return "mesh"
	case known == surroundings.Unknown:
		return string(mesh.Unknown)
	case strings.EqualFold(peer.Mode, "DISABLE") && member.Answer == mesh.Yes:
		return none
	default:
		return "optional"
	}
}

func (l *listener) Named() facts.Subject { return subject }
func (l *listener) Called() string {
	return "listener " + l.Listener.Name + " of " + l.Name.String()
}
func (l *listener) Within() facts.Home { return l.Home }

func (l *listener) place() facts.Place { return l.placeOf(l.Tokens.At) }

func (l *listener) placeOf(at script.Place) facts.Place {
	if at.Node == nil {
		return facts.At(l.Root)
	}
	return facts.PlaceOf(at)
}
