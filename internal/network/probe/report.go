package probe

import (
	"bytes"
	"encoding/json"
	"errors"
	"strings"

	"github.com/sluice-dev/sluice/internal/strs"
)

// format is the version of Report. The CLI and the image may come from different releases.
const format = 1

// Limits on what brokers and the pod may put into a report.
const (
	// MaxReport is the size of the JSON, in bytes.
	MaxReport  = 1 << 20
	maxBrokers = 256
	maxList    = 16
	maxText    = 300
)

// Report is what a probe saw. It holds no conclusions, because those depend on the client's config.
type Report struct {
	Format    int      `json:"format"`
	Bootstrap Endpoint `json:"bootstrap"`
	// Brokers has the advertised addresses in the order of their node IDs. Skipped counts those
	// beyond the limit.
	Brokers []Broker `json:"brokers,omitempty"`
	Skipped int      `json:"skipped,omitempty"`
}

// Outcome is how far a connection got.
type Outcome string

// The values of Outcome.
const (
	// Unresolved means that the address is invalid or not in DNS.
	Unresolved Outcome = "unresolved"
	// Failed means that there was no usable Kafka response.
	Failed Outcome = "failed"
	// NeedsCertificate means that a TLS server asked for a client certificate and went no further.
	NeedsCertificate Outcome = "needs-certificate"
	// NeedsSASL means that the listener returns metadata only after authentication.
	NeedsSASL Outcome = "needs-sasl"
	// Controller means that the listener is that of a KRaft controller.
	Controller Outcome = "controller"
	// Responded means that a broker returned its metadata.
	Responded Outcome = "responded"
)

// Endpoint is the result for one address.
type Endpoint struct {
	Address string `json:"address"`
	// IPs are the addresses that the host resolves to.
	IPs     []string `json:"ips,omitempty"`
	Outcome Outcome  `json:"outcome"`
	// Error is a phrase that follows the address, for the outcomes Unresolved and Failed.
	Error string `json:"error,omitempty"`
	// TLS is true if the server responded to a TLS handshake.
	TLS bool `json:"tls,omitempty"`
	// MeshCertificate is true if the server's certificate has only a SPIFFE ID, like a sidecar's.
	MeshCertificate bool `json:"meshCertificate,omitempty"`
	// CertificateProblem is a phrase about the server's certificate, if no truststore would accept it.
	CertificateProblem string `json:"certificateProblem,omitempty"`
	// Mechanisms are the SASL mechanisms that the listener offers.
	Mechanisms []string `json:"mechanisms,omitempty"`
	ClusterID  string   `json:"clusterID,omitempty"`
}

// Broker is the result for an advertised address.
type Broker struct {
	ID int32 `json:"id"`
	Endpoint
	// Reached is the node ID of the broker that responded, or nil if it did not reveal that.
	Reached *int32 `json:"reached,omitempty"`
}

// ParseReport reads the output of a probe. It comes from a pod and from brokers, so every text is
// shortened and made printable.
func ParseReport(output []byte) (*Report, error) {
	var report Report
	if len(output) > MaxReport || json.NewDecoder(bytes.NewReader(output)).Decode(&report) != nil || report.Format != format || len(report.Brokers) > maxBrokers {
		return nil, errors.New("its output is not a report that this version can read")
	}
	report.Bootstrap.clean()
	for i := range report.Brokers {
		report.Brokers[i].clean()
	}
	return &report, nil
}

func (e *Endpoint) clean() {
	for _, text := range []*string{&e.Address, (*string)(&e.Outcome), &e.Error, &e.CertificateProblem, &e.ClusterID} {
		*text = Printable(*text)
	}
	for _, list := range []*[]string{&e.IPs, &e.Mechanisms} {
		*list = (*list)[:min(len(*list), maxList)]
		for i, text := range *list {
			(*list)[i] = Printable(text)
		}
	}
}

// Printable returns untrusted text as one short line without control characters.
func Printable(text string) string {
	if len(text) > maxText {
		text = text[:maxText] + "..."
	}
	return strs.Printable(strings.Join(strings.Fields(text), " "), '?')
}
