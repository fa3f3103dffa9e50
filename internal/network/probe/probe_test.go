package probe

import (
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/json"
	"fmt"
	"io"
	"net"
	"net/url"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"
	"unicode"
)

func TestProbeRecognizesTheListener(t *testing.T) {
	named := func() *x509.Certificate { return &x509.Certificate{DNSNames: []string{"bus.test"}} }
	oldTLS := serverTLS(t, named(), tls.RequireAnyClientCert)
	oldTLS.MaxVersion = tls.VersionTLS12
	sidecar := &x509.Certificate{URIs: []*url.URL{{Scheme: "spiffe", Host: "cluster.local", Path: "/ns/a/sa/b"}}}
	for name, test := range map[string]struct {
		broker fakeBroker
		want   Endpoint
	}{
		"plaintext":            {fakeBroker{cluster: "one"}, Endpoint{Outcome: Responded, ClusterID: "one"}},
		"controller":           {fakeBroker{controller: true}, Endpoint{Outcome: Controller}},
		"SASL":                 {fakeBroker{mechanisms: []string{"PLAIN", "GSSAPI"}}, Endpoint{Outcome: NeedsSASL, Mechanisms: []string{"PLAIN", "GSSAPI"}}},
		"TLS":                  {fakeBroker{tls: serverTLS(t, named(), tls.NoClientCert)}, Endpoint{Outcome: Responded, TLS: true}},
		"optional certificate": {fakeBroker{tls: serverTLS(t, named(), tls.RequestClientCert)}, Endpoint{Outcome: Responded, TLS: true}},
		"required certificate": {fakeBroker{tls: serverTLS(t, named(), tls.RequireAnyClientCert)}, Endpoint{Outcome: NeedsCertificate, TLS: true}},
		"the same in TLS 1.2":  {fakeBroker{tls: oldTLS}, Endpoint{Outcome: NeedsCertificate, TLS: true}},
		"SASL over TLS": {
			fakeBroker{tls: serverTLS(t, named(), tls.NoClientCert), mechanisms: []string{"OAUTHBEARER"}},
			Endpoint{Outcome: NeedsSASL, TLS: true, Mechanisms: []string{"OAUTHBEARER"}},
		},
		"sidecar": {
			fakeBroker{tls: serverTLS(t, sidecar, tls.RequireAnyClientCert)},
			Endpoint{Outcome: NeedsCertificate, TLS: true, MeshCertificate: true, CertificateProblem: "is not valid for bus.test"},
		},
		"common name": {
			fakeBroker{tls: serverTLS(t, &x509.Certificate{Subject: pkix.Name{CommonName: "bus.test"}}, tls.NoClientCert)},
			Endpoint{Outcome: Responded, TLS: true},
		},
		"expired": {
			fakeBroker{tls: serverTLS(t, &x509.Certificate{NotAfter: time.Date(2020, 2, 3, 0, 0, 0, 0, time.UTC)}, tls.NoClientCert)},
			Endpoint{Outcome: Responded, TLS: true, CertificateProblem: "expired on 2020-02-03"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			want := test.want
			want.Address, want.IPs = test.broker.listen(t, "bus.test"), []string{"127.0.0.1"}
			test.broker.start(t)
			for _, tlsFirst := range []bool{false, true} {
				if got := (&Prober{TLSFirst: tlsFirst, Lookup: lookup}).Run(t.Context(), want.Address).Bootstrap; !reflect.DeepEqual(got, want) {
					t.Errorf("TLS first %t:\n got %+v\nwant %+v", tlsFirst, got, want)
				}
			}
		})
	}
}

func TestOnlyAKafkaResponseCounts(t *testing.T) {
	reply := func(text string) func(net.Conn) {
		return func(conn net.Conn) {
			_, _ = conn.Read(make([]byte, 8<<10))
			_, _ = io.WriteString(conn, text)
		}
	}
	for _, test := range []struct {
		raw     func(net.Conn)
		timeout time.Duration
		want    string
	}{
		{reply(""), 0, "closed the connection without responding"},
		{reply("HTTP/1.1 400 Bad Request\r\n\r\n"), 0, `sent a response that is not Kafka's: "HTTP/1.1"`},
		{reply("\x7f\xff\xff\xffsluc"), 0, "sent a response that is not Kafka's"},
		{func(conn net.Conn) { _, _ = io.Copy(io.Discard, conn) }, 100 * time.Millisecond, "in time"},
	} {
		broker := fakeBroker{raw: test.raw}
		address := broker.listen(t, "bus.test")
		broker.start(t)
		if got := (&Prober{Lookup: lookup, Timeout: test.timeout}).Run(t.Context(), address).Bootstrap; got.Outcome != Failed || !strings.Contains(got.Error, test.want) {
			t.Errorf("got %+v, want a failure with %q", got, test.want)
		}
	}
}

func TestProbeConnectsToEachAdvertisedBroker(t *testing.T) {
	first, guarded := &fakeBroker{id: 1}, &fakeBroker{id: 3, authorizer: true}
	address := first.listen(t, "one.test")
	first.advertise(5, "\x1b[2J:9092")
	first.advertise(4, "short:9092")
	first.advertise(3, guarded.listen(t, "three.test"))
	first.advertise(2, address)
	first.advertise(1, address)
	first.start(t)
	guarded.start(t)
	var got []string
	for _, broker := range (&Prober{Lookup: lookup}).Run(t.Context(), address).Brokers {
		line := fmt.Sprint(broker.ID, " ", broker.Outcome, " ", broker.Error)
		if broker.Reached != nil {
			line += fmt.Sprint("as ", *broker.Reached)
		}
		got = append(got, line)
	}
	want := []string{"1 responded as 1", "2 responded as 1", "3 responded ", "4 unresolved does not resolve", "5 unresolved is not a valid address"}
	if !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestReportOfAHugeClusterStaysReadable(t *testing.T) {
	broker := &fakeBroker{}
	address := broker.listen(t, "bus.test")
	for id := range int32(maxBrokers + 7) {
		broker.advertise(id, strings.Repeat("x", 200)+":9092")
	}
	broker.start(t)
	output, err := json.Marshal((&Prober{Lookup: lookup}).Run(t.Context(), address))
	if err != nil {
		t.Fatal(err)
	}
	if report, err := ParseReport(output); err != nil || len(report.Brokers) != maxBrokers || report.Skipped != 7 {
		t.Errorf("error %v for %d bytes, or wrong counts", err, len(output))
	}
}

func TestParseReportRejectsOtherOutput(t *testing.T) {
	for _, output := range []string{"", "hello", `{"format": 2}`, `{"format": 1, "brokers": [` + strings.Repeat("{},", maxBrokers) + `{}]}`, `{"format": 1}` + strings.Repeat(" ", MaxReport)} {
		if _, err := ParseReport([]byte(output)); err == nil {
			t.Errorf("%.40q is a report", output)
		}
	}
}

// FuzzParseReport checks that no output of a pod can put control characters or long text on a terminal.
func FuzzParseReport(f *testing.F) {
	f.Add([]byte(`{"format": 1, "bootstrap": {"error": "\u001b[2J\nyes\u202e", "mechanisms": ["\r"]}, "brokers": [{"address": "` + strings.Repeat("é", 999) + `"}]}`))
	f.Fuzz(func(t *testing.T, output []byte) {
		report, err := ParseReport(output)
		if err != nil {
			return
		}
		for _, e := range append(report.Brokers, Broker{Endpoint: report.Bootstrap}) {
			for _, text := range slices.Concat([]string{e.Address, string(e.Outcome), e.Error, e.CertificateProblem, e.ClusterID}, e.IPs, e.Mechanisms) {
				if len([]rune(text)) > maxText+3 || strings.ContainsFunc(text, func(c rune) bool { return !unicode.IsPrint(c) }) {
					t.Errorf("%q is not clean", text)
				}
			}
		}
	})
}
