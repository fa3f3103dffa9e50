package probe

import (
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/binary"
	"fmt"
	"io"
	"math/big"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// fakeBroker answers the requests of a probe as Kafka does, and fails the test on any other.
type fakeBroker struct {
	id         int32
	cluster    string
	advertised []kmsg.MetadataResponseBroker
	mechanisms []string
	controller bool
	authorizer bool
	tls        *tls.Config
	// raw replaces the Kafka protocol.
	raw func(net.Conn)

	listener net.Listener
}

// listen opens the broker's port, and returns its address under a host name.
func (b *fakeBroker) listen(t *testing.T, host string) string {
	t.Helper()
	var err error
	if b.listener, err = net.Listen("tcp", "127.0.0.1:0"); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { b.listener.Close() })
	return net.JoinHostPort(host, strconv.Itoa(b.listener.Addr().(*net.TCPAddr).Port))
}

// advertise adds a broker to the metadata.
func (b *fakeBroker) advertise(id int32, address string) {
	host, port, _ := net.SplitHostPort(address)
	number, _ := strconv.ParseInt(port, 10, 32)
	b.advertised = append(b.advertised, kmsg.MetadataResponseBroker{NodeID: id, Host: host, Port: int32(number)})
}

func (b *fakeBroker) start(t *testing.T) {
	t.Helper()
	go func() {
		for {
			conn, err := b.listener.Accept()
			if err != nil {
				return
			}
			go b.serve(t, conn)
		}
	}()
}

func (b *fakeBroker) serve(t *testing.T, conn net.Conn) {
	defer conn.Close()
	if b.raw != nil {
		b.raw(conn)
		return
	}
	if b.tls != nil {
		conn = tls.Server(conn, b.tls)
	}
	for {
		var size uint32
		if binary.Read(conn, binary.BigEndian, &size) != nil || size > 1<<10 {
			return
		}
		frame := make([]byte, size)
		if _, err := io.ReadFull(conn, frame); err != nil {
			return
		}
		request := kmsg.RequestForKey(int16(binary.BigEndian.Uint16(frame)))
		request.SetVersion(int16(binary.BigEndian.Uint16(frame[2:])))
		if err := request.ReadFrom(frame[10+len(clientID):]); err != nil {
			t.Errorf("invalid request: %v", err)
		}
		response := b.respond(t, request)
		if response == nil {
			return
		}
		response.SetVersion(request.GetVersion())
		body := response.AppendTo(slices.Clone(frame[4:8]))
		_, _ = conn.Write(append(binary.BigEndian.AppendUint32(nil, uint32(len(body))), body...))
	}
}

// respond returns nil to close the connection.
func (b *fakeBroker) respond(t *testing.T, request kmsg.Request) kmsg.Response {
	switch request := request.(type) {
	case *kmsg.ApiVersionsRequest:
		keys := []kmsg.Key{kmsg.Produce, kmsg.Metadata, kmsg.SASLHandshake, kmsg.DescribeConfigs}
		if b.controller {
			keys = []kmsg.Key{kmsg.Vote, kmsg.SASLHandshake}
		}
		response := &kmsg.ApiVersionsResponse{}
		for _, key := range keys {
			response.ApiKeys = append(response.ApiKeys, kmsg.ApiVersionsResponseApiKey{ApiKey: key.Int16(), MaxVersion: key.Request().MaxVersion()})
		}
		return response
	case *kmsg.MetadataRequest:
		if request.Topics == nil || len(request.Topics) > 0 || request.AllowAutoTopicCreation {
			t.Errorf("the Metadata request concerns topics: %+v", request)
		}
		if b.mechanisms != nil {
			return nil
		}
		return &kmsg.MetadataResponse{Brokers: b.advertised, ClusterID: &b.cluster}
	case *kmsg.SASLHandshakeRequest:
		return &kmsg.SASLHandshakeResponse{ErrorCode: unsupportedSASLMechanism, SupportedMechanisms: b.mechanisms}
	case *kmsg.DescribeConfigsRequest:
		asked := request.Resources[0]
		if !slices.Equal(asked.ConfigNames, []string{"broker.id"}) {
			t.Errorf("the probe asks for %q", asked.ConfigNames)
		}
		var resource kmsg.DescribeConfigsResponseResource
		if b.authorizer {
			resource.ErrorCode = 31
		} else if asked.ResourceName != strconv.Itoa(int(b.id)) {
			resource.ErrorCode = invalidRequest
			resource.ErrorMessage = new(fmt.Sprintf("Unexpected broker id, expected %d or empty string, but received %s", b.id, asked.ResourceName))
		}
		return &kmsg.DescribeConfigsResponse{Resources: []kmsg.DescribeConfigsResponseResource{resource}}
	}
	t.Errorf("unexpected request %T", request)
	return nil
}

// serverTLS returns a config with a self-signed certificate, which is valid for an hour by default.
func serverTLS(t *testing.T, template *x509.Certificate, auth tls.ClientAuthType) *tls.Config {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	if template.SerialNumber = big.NewInt(1); template.NotAfter.IsZero() {
		template.NotAfter = time.Now().Add(time.Hour)
	}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		t.Fatal(err)
	}
	return &tls.Config{Certificates: []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}}, ClientAuth: auth}
}

// lookup resolves the names below .test to the fake brokers.
func lookup(_ context.Context, host string) ([]string, error) {
	if strings.HasSuffix(host, ".test") {
		return []string{"127.0.0.1"}, nil
	}
	return nil, &net.DNSError{Name: host, IsNotFound: true}
}
