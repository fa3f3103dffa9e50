package objects

import (
	"cmp"
	"context"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/network/operatornet"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// strimziPortSubject is port 9090 or 9091 of a Kafka resource that Strimzi may not authenticate.
const strimziPortSubject facts.Subject = "strimzi-internal-port"

var strimziPortTable = []facts.Row{
	facts.Text("subject", []string{string(strimziPortSubject)},
		"the subject name (constant)",
		func(*strimziPort) any { return string(strimziPortSubject) }, (*strimziPort).place),
	facts.Number("internal_port",
		"9090 or 9091",
		func(p *strimziPort) any { return p.number }, (*strimziPort).place),
	facts.Text("unauthenticated", []string{string(mesh.Yes), string(mesh.Unknown)},
		"whether Strimzi treats every client of the port as a super user; unknown for a type that Sluice does not know, or a Strimzi that is too old for the annotation",
		func(p *strimziPort) any { return string(p.unauthenticated) }, (*strimziPort).place),
	facts.Text("unauthenticated_detail", nil,
		"the evidence for that answer",
		func(p *strimziPort) any { return p.evidence }, (*strimziPort).place),
	facts.Text("open_to_others", facts.Answers,
		"no if the port is STRICT, and AuthorizationPolicies limit it to the service accounts of Strimzi's components",
		func(p *strimziPort) any { return string(p.exposure.Open) }, (*strimziPort).place),
	facts.Text("open_to_others_detail", nil,
		"the cause of that answer; empty if it is no",
		func(p *strimziPort) any { return p.exposure.Because }, (*strimziPort).place),
}

type strimziPort struct {
	*kafkaResource
	number          int
	unauthenticated mesh.Answer
	evidence        string
	exposure        operatornet.Exposure
}

// unguardedPorts returns nothing for a cluster with Strimzi's own mutual TLS.
func (k *kafkaResource) unguardedPorts(ctx context.Context, state surroundings.Surroundings) (all []facts.Instance) {
	if k.internal.Authenticated == mesh.Yes {
		return nil
	}
	unauthenticated, evidence := mesh.Unknown, k.internal.Because
	if old := k.version.InternalSecurity; old.Answer == mesh.No && k.internal.At != nil {
		evidence += ", which takes effect with Strimzi 1.3 (" + old.Evidence + ")"
	} else if k.internal.Authenticated == mesh.No {
		unauthenticated = mesh.Yes
	}
	m := strimzi.Describe(ctx, k.Object, k.Name.Namespace, state)
	ports, _ := m.Unguarded()
	for _, port := range ports {
		all = append(all, &strimziPort{k, port, unauthenticated, evidence, operatornet.ExposureOf(ctx, m, port, state)})
	}
	return all
}

func (*strimziPort) Named() facts.Subject { return strimziPortSubject }
func (p *strimziPort) Called() string     { return "an internal port of " + p.Name.String() }
func (p *strimziPort) Within() facts.Home { return p.Home }
func (p *strimziPort) place() facts.Place { return facts.At(cmp.Or(p.internal.At, p.Root)) }
