package connections

import (
	"bytes"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/network/probe"
	"github.com/sluice-dev/sluice/internal/network/probe/ephemeral"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
)

func observed(predicted mesh.Answer, client links.Security, bootstrap probe.Endpoint, brokers ...probe.Broker) (*observation, *graph.Connection) {
	bootstrap.Address = "bus:9092"
	connection := &graph.Connection{Connection: &links.Connection{Answer: predicted, Usage: links.Usage{Protocol: links.Kafka, Security: client}}}
	return newObservation(&ephemeral.Result{Pod: "cart-1", User: 5, Group: 6, Report: &probe.Report{Bootstrap: bootstrap, Brokers: brokers}}, connection), connection
}

func responding(id int32, address string, ips ...string) probe.Broker {
	return probe.Broker{ID: id, Endpoint: probe.Endpoint{Address: address, IPs: ips, Outcome: probe.Responded}}
}

func TestObservationComparesTheListenerWithTheClient(t *testing.T) {
	var (
		plain   = probe.Endpoint{Outcome: probe.Responded}
		secure  = probe.Endpoint{Outcome: probe.Responded, TLS: true}
		scram   = probe.Endpoint{Outcome: probe.NeedsSASL, Mechanisms: []string{"SCRAM-SHA-512"}}
		mutual  = probe.Endpoint{Outcome: probe.NeedsCertificate, TLS: true}
		sidecar = probe.Endpoint{Outcome: probe.NeedsCertificate, TLS: true, MeshCertificate: true}
	)
	for _, test := range []struct {
		seen   probe.Endpoint
		client links.Security
		want   string
	}{
		{plain, links.Security{}, "yes: the bootstrap address and 1 advertised broker responded"},
		{plain, links.Security{TLS: mesh.Yes}, "no: the listener expects PLAINTEXT, but the client uses TLS"},
		{plain, links.Security{TLS: mesh.No, SASL: mesh.Yes}, "no: the listener expects PLAINTEXT, but the client uses SASL"},
		{plain, links.Security{TLS: mesh.Unknown, Unread: "it is in a Secret"}, "unknown: the listener expects PLAINTEXT; check that the client uses it: it is in a Secret"},
		{secure, links.Security{TLS: mesh.Yes}, "yes:"},
		{secure, links.Security{TLS: mesh.No}, "no: the listener expects SSL, but the client does not use TLS"},
		{probe.Endpoint{Outcome: probe.Responded, TLS: true, CertificateProblem: "expired"}, links.Security{}, "unknown: the certificate at bus:9092 expired"},
		{scram, links.Security{}, "unknown: the listener expects SASL_PLAINTEXT with SCRAM-SHA-512"},
		{scram, links.Security{SASL: mesh.Yes, Mechanism: "SCRAM-SHA-512"}, "unknown:"},
		{scram, links.Security{SASL: mesh.Yes, Mechanism: "PLAIN"}, "no: the listener expects SASL_PLAINTEXT with SCRAM-SHA-512, but the client uses PLAIN"},
		{scram, links.Security{SASL: mesh.No}, "no:"},
		{mutual, links.Security{TLS: mesh.Yes}, "unknown: the listener expects TLS with a client certificate"},
		{mutual, links.Security{TLS: mesh.Yes, Certificate: mesh.No}, "no:"},
		{sidecar, links.Security{}, "no: the sidecar at bus:9092 requires Istio's mTLS"},
		{sidecar, links.Security{TLS: mesh.Yes, Certificate: mesh.Yes}, "unknown:"},
		{probe.Endpoint{Outcome: probe.Controller}, links.Security{}, "no: bus:9092 is a controller listener"},
		{probe.Endpoint{Outcome: probe.Unresolved, Error: "does not resolve"}, links.Security{}, "no: bus:9092 does not resolve"},
		{probe.Endpoint{Outcome: probe.Failed, Error: "reset the connection"}, links.Security{}, "no: bus:9092 reset the connection"},
		{probe.Endpoint{Outcome: "new"}, links.Security{}, "unknown:"},
	} {
		o, _ := observed(mesh.Yes, test.client, test.seen, responding(0, "a:9092"))
		if got := string(o.Answer) + ": " + o.Because; !strings.HasPrefix(got, test.want) {
			t.Errorf("%+v with %+v:\n got %s\nwant %s", test.seen, test.client, got, test.want)
		}
	}
}

func TestObservationNeedsEveryBroker(t *testing.T) {
	with := func(change func(*probe.Broker)) probe.Broker {
		second := responding(1, "b:9092", "192.0.2.2")
		change(&second)
		return second
	}
	for want, second := range map[string]probe.Broker{
		"2 advertised brokers responded":       with(func(*probe.Broker) {}),
		"and 2 advertised brokers":             with(func(b *probe.Broker) { b.IPs, b.TLS = []string{"192.0.2.1"}, true }),
		"b:9092, which does not resolve":       with(func(b *probe.Broker) { b.Outcome, b.Error = probe.Unresolved, "does not resolve" }),
		"which reaches broker 0":               with(func(b *probe.Broker) { b.Reached = new(int32(0)) }),
		"which reaches another Kafka cluster":  with(func(b *probe.Broker) { b.ClusterID = "other" }),
		"a:9092, which is also the address of": with(func(b *probe.Broker) { b.Address = "a:9092" }),
		"b:9092, which is also the address of": with(func(b *probe.Broker) { b.IPs = []string{"192.0.2.1"} }),
		"PLAIN, unlike the bootstrap address":  with(func(b *probe.Broker) { b.Outcome, b.Mechanisms = probe.NeedsSASL, []string{"PLAIN"} }),
		"which is a controller listener":       with(func(b *probe.Broker) { b.Outcome = probe.Controller }),
	} {
		o, _ := observed(mesh.Yes, links.Security{}, probe.Endpoint{Outcome: probe.Responded}, responding(0, "a:9092", "192.0.2.1"), second)
		if !strings.Contains(o.Because, want) || (o.Answer == mesh.Yes) != strings.Contains(want, "advertised brokers") {
			t.Errorf("got %s: %s, want %q", o.Answer, o.Because, want)
		}
	}
	if o, _ := observed(mesh.Yes, links.Security{}, probe.Endpoint{Outcome: probe.Responded}); o.Answer != mesh.No {
		t.Errorf("without brokers: %s", o.Answer)
	}
}

func TestOutputSaysWhenTheProbeDisagrees(t *testing.T) {
	for _, test := range []struct {
		predicted mesh.Answer
		seen      probe.Outcome
		want      string
	}{
		{mesh.Yes, probe.Failed, "disagrees with the predicted yes"},
		{mesh.No, probe.Responded, "disagrees with the predicted no"},
		{mesh.No, probe.NeedsSASL, "The predicted no decides the exit code"},
		{mesh.Unknown, probe.Responded, "assumed: the client's security.protocol is PLAINTEXT"},
	} {
		var out bytes.Buffer
		q := &options{App: &app.App{Stdout: &app.Screen{Writer: &out}}}
		err := q.writeObservation(observed(test.predicted, links.Security{}, probe.Endpoint{Outcome: test.seen}, responding(0, "a:9092")))
		if text := out.String(); err != nil || !strings.Contains(text, test.want) || strings.Contains(text, "disagrees") != strings.Contains(test.want, "disagrees") {
			t.Errorf("got %v and\n%s\nwant %q", err, text, test.want)
		}
	}
}

func TestProbeRejectsQuestionsWithoutAPod(t *testing.T) {
	for arguments, want := range map[string]string{
		"--probe":                                  "specify CLIENT and HOST:PORT",
		"--probe outside bus:9092":                 `"outside" has none`,
		"--probe cart bus:9092 -f app.yaml":        "cannot be used with -f",
		"--probe cart bus:9092 --probe-timeout=0":  "use a positive duration",
		"--probe cart bus:9092 --probe-image=$TAG": "invalid --probe-image",
		"cart bus:9092 --probe-image=sluice:1":     "need --probe",
	} {
		command := canConnectCommand(&app.App{})
		command.SilenceErrors, command.SilenceUsage = true, true
		command.SetArgs(append(strings.Fields(arguments), "--kubeconfig", t.TempDir()+"/none"))
		if err := command.ExecuteContext(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", arguments, err, want)
		}
	}
}
