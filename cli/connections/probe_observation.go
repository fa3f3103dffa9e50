package connections

import (
	"cmp"
	"fmt"
	"net"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/network/probe"
	"github.com/sluice-dev/sluice/internal/network/probe/ephemeral"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/report"
)

// observation is the result of a probe, and the field "observed" of the JSON output.
type observation struct {
	Answer  mesh.Answer `json:"answer"`
	Because string      `json:"because"`
	// Disagrees is true if one of the observed and predicted answers is yes and the other no.
	Disagrees   bool           `json:"disagrees"`
	Pod         string         `json:"pod"`
	Container   string         `json:"container"`
	User        int64          `json:"user"`
	Group       int64          `json:"group"`
	Hops        []observedStep `json:"hops"`
	Assumptions []string       `json:"assumptions,omitempty"`
	Bootstrap   probe.Endpoint `json:"bootstrap"`
	Brokers     []probe.Broker `json:"brokers,omitempty"`
}

// observedStep is one conclusion from a probe's report.
type observedStep struct {
	Name    string      `json:"name"`
	Answer  mesh.Answer `json:"answer"`
	Message string      `json:"message"`
}

// newObservation concludes from a report and the client's config whether the client can connect.
func newObservation(result *ephemeral.Result, predicted *graph.Connection) *observation {
	seen := result.Report
	o := &observation{
		Pod: result.Pod, Container: result.Container, User: result.User, Group: result.Group,
		Assumptions: result.Assumptions, Bootstrap: seen.Bootstrap, Brokers: seen.Brokers,
	}
	if o.addBootstrap(&predicted.Usage) {
		o.addBrokers(seen.Skipped)
	}
	o.Answer, o.Because = mesh.Yes, "the bootstrap address and "+report.Count(len(o.Brokers), "advertised broker")+" responded"
	for _, answer := range []mesh.Answer{mesh.Unknown, mesh.No} {
		if at := slices.IndexFunc(o.Hops, func(step observedStep) bool { return step.Answer == answer }); at >= 0 {
			o.Answer, o.Because = answer, o.Hops[at].Message
		}
	}
	o.Disagrees = o.Answer != predicted.Answer && o.Answer != mesh.Unknown && predicted.Answer != mesh.Unknown
	return o
}

func (o *observation) add(name string, answer mesh.Answer, format string, arguments ...any) {
	o.Hops = append(o.Hops, observedStep{name, answer, fmt.Sprintf(format, arguments...)})
}

func (o *observation) assume(clause string) {
	if !slices.Contains(o.Assumptions, clause) {
		o.Assumptions = append(o.Assumptions, clause)
	}
}

// addBootstrap adds the steps up to the metadata, and reports whether that was returned.
func (o *observation) addBootstrap(usage *links.Usage) bool {
	e, client := &o.Bootstrap, &usage.Security
	if e.Outcome == probe.Unresolved {
		o.add("name", mesh.No, "%s %s", e.Address, e.Error)
		return false
	}
	o.add("name", mesh.Yes, "%s resolves to %s", e.Address, strings.Join(e.IPs, ", "))
	switch e.Outcome {
	case probe.Failed:
		o.add("bootstrap", mesh.No, "%s %s", e.Address, e.Error)
	case probe.Controller:
		if usage.Protocol == links.Kafka {
			o.add("bootstrap", mesh.No, "%s is a controller listener, which clients cannot use; use the port of a broker listener", e.Address)
		} else {
			o.add("bootstrap", mesh.Unknown, "%s responds, but is a controller listener, which only Kafka nodes and admin tools can use", e.Address)
		}
	case probe.NeedsCertificate:
		if e.MeshCertificate && client.TLS != mesh.Yes && client.TLS != mesh.Unknown {
			o.add("bootstrap", mesh.No, "the sidecar at %s requires Istio's mTLS, which the client's pod does not send", e.Address)
			break
		}
		o.addListener(client)
	case probe.NeedsSASL, probe.Responded:
		o.add("bootstrap", mesh.Yes, "%s responds as Kafka", e.Address)
		o.addListener(client)
	default:
		o.add("bootstrap", mesh.Unknown, "the probe reported %q, which this version does not know; select this version's image with --probe-image", e.Outcome)
	}
	return e.Outcome == probe.Responded
}

// addListener compares what the bootstrap listener expects with the client's config.
func (o *observation) addListener(client *links.Security) {
	e := &o.Bootstrap
	expects := expectation(e)
	switch conflict := contradiction(e, client); {
	case conflict != "":
		o.add("listener", mesh.No, "the listener expects %s, but the client %s", expects, conflict)
	case e.Outcome != probe.Responded:
		o.add("listener", mesh.Unknown, "the listener expects %s; without credentials, the probe cannot get the brokers' addresses", expects)
	case client.TLS == mesh.Unknown || client.SASL == mesh.Unknown:
		o.add("listener", mesh.Unknown, "the listener expects %s; check that the client uses it: %s", expects, cmp.Or(client.Unread, "its security.protocol cannot be read"))
	default:
		o.add("listener", mesh.Yes, "the listener expects %s", expects)
		if client.TLS == "" {
			o.assume("the client's security.protocol is " + expects)
		}
	}
	o.addCertificate(e)
}

// expectation describes a listener's security protocol.
func expectation(e *probe.Endpoint) string {
	switch {
	case e.Outcome == probe.NeedsCertificate:
		return "TLS with a client certificate"
	case e.Outcome == probe.NeedsSASL && e.TLS:
		return "SASL_SSL with " + strings.Join(e.Mechanisms, " or ")
	case e.Outcome == probe.NeedsSASL:
		return "SASL_PLAINTEXT with " + strings.Join(e.Mechanisms, " or ")
	case e.TLS:
		return "SSL"
	}
	return "PLAINTEXT"
}

// contradiction returns a phrase if the client's stated config cannot work with a listener. e
// describes the listener as the client sees it, after any TLS that its sidecar adds.
func contradiction(e *probe.Endpoint, client *links.Security) string {
	sasl := e.Outcome == probe.NeedsSASL
	switch {
	case e.TLS && client.TLS == mesh.No:
		return "does not use TLS"
	case !e.TLS && client.TLS == mesh.Yes:
		return "uses TLS"
	case e.Outcome == probe.NeedsCertificate && client.Certificate == mesh.No:
		return "has no keystore"
	case sasl && client.SASL == mesh.No:
		return "does not use SASL"
	case sasl && client.Mechanism != "" && !slices.Contains(e.Mechanisms, client.Mechanism):
		return "uses " + client.Mechanism
	case e.Outcome == probe.Responded && client.SASL == mesh.Yes:
		return "uses SASL"
	}
	return ""
}

// addCertificate adds a step for a server certificate that clients reject by default.
func (o *observation) addCertificate(e *probe.Endpoint) {
	if e.CertificateProblem != "" {
		o.add("certificate", mesh.Unknown, "the certificate at %s %s, so the client fails unless it skips that check", e.Address, e.CertificateProblem)
	} else if e.TLS && e.Outcome == probe.Responded {
		o.assume("the client trusts the issuer of the brokers' certificates")
	}
}

// addBrokers adds a step for each advertised address.
func (o *observation) addBrokers(skipped int) {
	if len(o.Brokers) == 0 {
		o.add("brokers", mesh.No, "the metadata lists no brokers; they may still be starting")
	}
	for i := range o.Brokers {
		b := &o.Brokers[i]
		name := fmt.Sprintf("broker %d", b.ID)
		if problem := o.brokerProblem(i); problem != "" {
			o.add(name, mesh.No, "%s advertises %s, which %s", name, b.Address, problem)
			continue
		}
		o.add(name, mesh.Yes, "%s responds", b.Address)
		o.addCertificate(&b.Endpoint)
		if b.Reached == nil && len(o.Brokers) > 1 {
			o.assume("each address reaches the broker that advertises it; the brokers did not let the probe read broker.id")
		}
	}
	if skipped > 0 {
		o.add("brokers", mesh.Unknown, "the probe skipped %s beyond its limit", report.Count(skipped, "broker"))
	}
}

// brokerProblem returns a phrase about the address of a broker that the client cannot use.
func (o *observation) brokerProblem(index int) string {
	b := &o.Brokers[index]
	twin := slices.IndexFunc(o.Brokers[:index], func(other probe.Broker) bool { return sameSocket(&b.Endpoint, &other.Endpoint) })
	switch {
	case b.Outcome == probe.Controller:
		return "is a controller listener"
	case b.Outcome == probe.NeedsCertificate || b.Outcome == probe.NeedsSASL:
		return "expects " + expectation(&b.Endpoint) + ", unlike the bootstrap address"
	case b.Outcome != probe.Responded:
		return cmp.Or(b.Error, "did not respond")
	case b.ClusterID != o.Bootstrap.ClusterID:
		return "reaches another Kafka cluster, " + b.ClusterID
	case b.Reached != nil && *b.Reached != b.ID:
		return fmt.Sprintf("reaches broker %d", *b.Reached)
	case twin >= 0:
		return fmt.Sprintf("is also the address of broker %d; each broker needs its own", o.Brokers[twin].ID)
	}
	return ""
}

// sameSocket reports whether nothing on the way can distinguish two addresses. With TLS, a gateway
// can route by the host name.
func sameSocket(a, b *probe.Endpoint) bool {
	_, portA, _ := net.SplitHostPort(a.Address)
	_, portB, _ := net.SplitHostPort(b.Address)
	return a.Address == b.Address || !a.TLS && !b.TLS && portA == portB && len(a.IPs) == 1 && slices.Equal(a.IPs, b.IPs)
}
