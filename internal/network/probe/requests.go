package probe

import (
	"errors"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/internal/network/probe/wire"
)

// clientID identifies the probe in the brokers' logs.
const clientID = "sluice-probe"

// Kafka's error codes.
const (
	unsupportedSASLMechanism = 33
	invalidRequest           = 42
)

// session is a connection to a Kafka listener.
type session struct {
	conn net.Conn
	apis map[kmsg.Key]kmsg.ApiVersionsResponseApiKey
}

// negotiate sends ApiVersions v0, which every listener answers before authentication.
func (s *session) negotiate() error {
	response := kmsg.NewPtrApiVersionsResponse()
	if err := s.exchange(kmsg.NewPtrApiVersionsRequest(), response); err != nil {
		return err
	}
	if response.ErrorCode != 0 {
		return fmt.Errorf("answered ApiVersions with error code %d", response.ErrorCode)
	}
	s.apis = map[kmsg.Key]kmsg.ApiVersionsResponseApiKey{}
	for _, api := range response.ApiKeys {
		s.apis[kmsg.Key(api.ApiKey)] = api
	}
	return nil
}

func (s *session) exchange(request kmsg.Request, response kmsg.Response) error {
	if err := wire.Send(s.conn, clientID, request); err != nil {
		return err
	}
	response.SetVersion(request.GetVersion())
	return wire.Receive(s.conn, response)
}

// ask sends a request in the newest version from oldest to newest that the listener supports.
func (s *session) ask(request kmsg.Request, response kmsg.Response, oldest, newest int16) error {
	api, ok := s.apis[kmsg.Key(request.Key())]
	version := min(api.MaxVersion, newest)
	if !ok || version < max(api.MinVersion, oldest) {
		return fmt.Errorf("supports no version of %s from %d to %d", kmsg.NameForKey(request.Key()), oldest, newest)
	}
	request.SetVersion(version)
	return s.exchange(request, response)
}

// askBroker reads the cluster's metadata. If id is set, it also asks which broker this is.
func (a *attempt) askBroker(s *session, id *int32) error {
	_, produces := s.apis[kmsg.Produce]
	if _, votes := s.apis[kmsg.Vote]; votes && !produces {
		a.Outcome = Controller
		return nil
	}
	request, response := kmsg.NewPtrMetadataRequest(), kmsg.NewPtrMetadataResponse()
	// From version 1 on, an empty list means no topics, so that none can be auto-created.
	request.Topics, request.AllowAutoTopicCreation = []kmsg.MetadataRequestTopic{}, false
	if err := s.ask(request, response, 1, 8); err != nil {
		return err
	}
	a.Outcome, a.advertised = Responded, response.Brokers
	if response.ClusterID != nil {
		a.ClusterID = *response.ClusterID
	}
	if id != nil {
		a.reached = s.nodeID(*id)
	}
	return nil
}

// nodeID returns the ID of the connected broker, or nil. Metadata does not include it, but a broker
// describes only its own config, and names its ID when asked for another's. Only broker.id is
// requested. An authorizer may deny this.
func (s *session) nodeID(expected int32) *int32 {
	request, response := kmsg.NewPtrDescribeConfigsRequest(), kmsg.NewPtrDescribeConfigsResponse()
	request.Resources = []kmsg.DescribeConfigsRequestResource{
		{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(int(expected)), ConfigNames: []string{"broker.id"}},
	}
	if s.ask(request, response, 0, 3) != nil || len(response.Resources) != 1 {
		return nil
	}
	resource := &response.Resources[0]
	if resource.ErrorCode == 0 {
		return &expected
	}
	if resource.ErrorCode != invalidRequest || resource.ErrorMessage == nil {
		return nil
	}
	_, rest, _ := strings.Cut(*resource.ErrorMessage, "Unexpected broker id, expected ")
	var actual int32
	if _, err := fmt.Sscanf(rest, "%d", &actual); err != nil {
		return nil
	}
	return &actual
}

// askMechanisms offers a SASL mechanism that does not exist, so that the listener lists its own.
func (a *attempt) askMechanisms(s *session) error {
	request, response := kmsg.NewPtrSASLHandshakeRequest(), kmsg.NewPtrSASLHandshakeResponse()
	request.Mechanism = "SLUICE-PROBE"
	if err := s.ask(request, response, 0, 1); err != nil {
		return err
	}
	if response.ErrorCode != unsupportedSASLMechanism {
		return errors.New("does not use SASL")
	}
	a.Outcome, a.Mechanisms = NeedsSASL, response.SupportedMechanisms
	return nil
}
