package servers

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/binary"
	"encoding/pem"
	"fmt"
	"io"
	"math/big"
	"net"
	"net/url"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mutators"
	defaults "github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/test/docs"
	"github.com/sluice-dev/sluice/test/port"
	"github.com/sluice-dev/sluice/workload"
)

// exposedManifest is a broker that lacks only the guide's variables for the listener.
const exposedManifest = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  template:
    metadata: {annotations: {sluice.dev/expose: kafka.example.com}}
    spec:
      containers:
        - name: kafka
          image: apache/kafka:4.3.1
          env:
            - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
            - {name: KAFKA_NODE_ID, value: "1"}
            - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
            - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "1@127.0.0.1:%[2]d"}
            - {name: KAFKA_LISTENERS, value: "PLAINTEXT://127.0.0.1:%[1]d,CONTROLLER://127.0.0.1:%[2]d"}
            - {name: KAFKA_LOG_DIRS, value: %[3]q}
`

// With the listener that sluice inject adds, a broker starts, requires a client certificate, and
// advertises its gateway hostname.
func TestBrokerStartsWithTheExternalListener(t *testing.T) {
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) {
			directory, free := t.TempDir(), port.Free(t, 3)
			pair, certificate := selfSigned(t)
			keys, trusted := write(t, directory, "pair.pem", "%s", pair), write(t, directory, "ca.pem", "%s", certificate)
			variables := regexp.MustCompile(`.*name: KAFKA_.*\n`).FindAllString(docs.Started(t, "docs/external-access.md", "KAFKA_LISTENER_NAME_OUTSIDE"), -1)
			manifest := fmt.Sprintf(exposedManifest, free[0], free[1], filepath.Join(directory, "data")) +
				strings.NewReplacer("/certificates/tls-combined.pem", keys, "/certificates/ca.crt", trusted).Replace(strings.Join(variables, ""))
			properties := exposed(t, manifest, "OUTSIDE://:9094", fmt.Sprintf("OUTSIDE://127.0.0.1:%d", free[2]))
			file := write(t, directory, "server.properties", "%s", properties)
			write(t, directory, "log4j.properties", "%s", logging)
			format(t, r, file)
			start(t, r, directory, "kafka.Kafka", file)

			own, err := tls.X509KeyPair([]byte(pair), []byte(pair))
			if err != nil {
				t.Fatal(err)
			}
			roots := x509.NewCertPool()
			roots.AppendCertsFromPEM([]byte(certificate))
			config := &tls.Config{RootCAs: roots, ServerName: "kafka-0.kafka.example.com", Certificates: []tls.Certificate{own}, MinVersion: tls.VersionTLS12}
			if told := brokersTold(t, free[2], config); told != "kafka-0.kafka.example.com:443" {
				t.Errorf("clients outside are told %s", told)
			}
			config.Certificates = nil
			connection, err := tls.Dial("tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(free[2])), config)
			if err == nil {
				defer connection.Close()
				_, err = connection.Read(make([]byte, 1)) // with TLS 1.3 the rejection follows the handshake
			}
			if err == nil || !strings.Contains(err.Error(), "certificate") {
				t.Errorf("without a certificate: %v", err)
			}
		})
	}
}

// exposed returns the broker config of the pod kafka-0 after sluice inject.
func exposed(t *testing.T, manifest string, replacements ...string) string {
	t.Helper()
	var properties strings.Builder
	for doc, err := range document.Read(document.NewFile("kafka.yaml", []byte(manifest))) {
		if err != nil {
			t.Fatal(err)
		}
		recognised := func() *workload.Workload { return workload.Recognise(t.Context(), doc.Root, "", surroundings.None{}) }
		decided := defaults.Default()
		mutators.Expose{}.Mutate(t.Context(), mutators.NewReview(recognised(), document.NewEditor(doc.Root), &decided, surroundings.None{}, ""))
		for name, setting := range recognised().Processes[0].Properties() {
			fmt.Fprintf(&properties, "%s=%s\n", name, strings.ReplaceAll(setting.Written(), "$(SLUICE_POD_NAME)", "kafka-0"))
		}
	}
	return strings.NewReplacer(replacements...).Replace(properties.String())
}

// brokersTold waits for a broker and returns the address that a listener advertises.
func brokersTold(t *testing.T, port int, config *tls.Config) string {
	t.Helper()
	deadline := time.Now().Add(2 * time.Minute)
	for {
		told, err := askBrokers(port, config)
		if err == nil && len(told.Brokers) == 1 {
			return net.JoinHostPort(told.Brokers[0].Host, strconv.Itoa(int(told.Brokers[0].Port)))
		}
		if time.Now().After(deadline) {
			t.Fatalf("it tells %+v, %v", told, err)
		}
		time.Sleep(200 * time.Millisecond)
	}
}

func askBrokers(port int, config *tls.Config) (*kmsg.MetadataResponse, error) {
	connection, err := tls.DialWithDialer(&net.Dialer{Timeout: 10 * time.Second}, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)), config)
	if err != nil {
		return nil, err
	}
	defer connection.Close()
	if err := connection.SetDeadline(time.Now().Add(10 * time.Second)); err != nil {
		return nil, err
	}
	request := kmsg.NewPtrMetadataRequest()
	request.SetVersion(7)
	if _, err := connection.Write(kmsg.NewRequestFormatter().AppendRequest(nil, request, 1)); err != nil {
		return nil, err
	}
	length := make([]byte, 4)
	if _, err := io.ReadFull(connection, length); err != nil {
		return nil, err
	}
	answer := make([]byte, binary.BigEndian.Uint32(length))
	if _, err := io.ReadFull(connection, answer); err != nil {
		return nil, err
	}
	response := kmsg.NewPtrMetadataResponse()
	response.SetVersion(7)
	err = response.ReadFrom(answer[4:]) // after the correlation ID
	return response, err
}

// selfSigned returns a key with a client and server certificate, and the certificate alone.
func selfSigned(t *testing.T, ids ...*url.URL) (pair, certificate string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{
		SerialNumber: big.NewInt(1), Subject: pkix.Name{CommonName: "kafka"}, DNSNames: []string{"*.kafka.example.com"}, IsCA: true, BasicConstraintsValid: true,
		KeyUsage: x509.KeyUsageDigitalSignature | x509.KeyUsageCertSign, ExtKeyUsage: []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth, x509.ExtKeyUsageClientAuth},
		NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(24 * time.Hour), URIs: ids,
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	private, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		t.Fatal(err)
	}
	certificate = string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der}))
	return string(pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private})) + certificate, certificate
}
