package broker

import (
	"encoding/binary"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

// fakeBroker listens on loopback and sends the same response to every request.
func fakeBroker(t *testing.T, response []byte) string {
	t.Helper()
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = listener.Close() })
	go func() {
		for {
			connection, err := listener.Accept()
			if err != nil {
				return
			}
			var size [4]byte
			if _, err := io.ReadFull(connection, size[:]); err == nil {
				_, _ = io.CopyN(io.Discard, connection, int64(binary.BigEndian.Uint32(size[:])))
				_, _ = connection.Write(response)
			}
			_ = connection.Close()
		}
	}()
	return listener.Addr().String()
}

// framed prefixes a response body with its length and correlation ID.
func framed(body []byte) []byte {
	head := binary.BigEndian.AppendUint32(nil, uint32(len(body)+4))
	return append(binary.BigEndian.AppendUint32(head, 1), body...)
}

func listing(edit func(*kmsg.DescribeACLsResponse)) []byte {
	response := kmsg.NewPtrDescribeACLsResponse()
	response.SetVersion(describeACLsVersion)
	resource := kmsg.NewDescribeACLsResponseResource()
	resource.ResourceType, resource.ResourceName, resource.ResourcePatternType = kmsg.ACLResourceTypeTopic, "ord", kmsg.ACLResourcePatternTypePrefixed
	for _, permission := range []kmsg.ACLPermissionType{kmsg.ACLPermissionTypeAllow, kmsg.ACLPermissionTypeDeny} {
		acl := kmsg.NewDescribeACLsResponseResourceACL()
		acl.Principal, acl.Host, acl.Operation, acl.PermissionType = "User:alice", "*", kmsg.ACLOperationRead, permission
		resource.ACLs = append(resource.ACLs, acl)
	}
	response.Resources = append(response.Resources, resource)
	edit(response)
	return response.AppendTo(nil)
}

func TestACLs(t *testing.T) {
	got, err := ACLs(t.Context(), fakeBroker(t, framed(listing(func(*kmsg.DescribeACLsResponse) {}))))
	one := access.Binding{Pattern: access.Pattern{Resource: access.Topic, Name: "ord", Prefixed: true}, Principal: "User:alice", Host: "*", Operation: access.Read}
	other := one
	other.Deny = true
	if err != nil || !slices.Equal(got, []access.Binding{one, other}) {
		t.Errorf("got %v, %v", got, err)
	}
}

// An unreadable ACL might be a Deny, so a partial result is never returned.
func TestACLsRejectsBadResponses(t *testing.T) {
	whole := listing(func(*kmsg.DescribeACLsResponse) {})
	for want, response := range map[string][]byte{
		"requires Describe on the cluster":        framed(listing(func(r *kmsg.DescribeACLsResponse) { r.ErrorCode = clusterAuthorizationFailed })),
		"has no authorizer":                       framed(listing(func(r *kmsg.DescribeACLsResponse) { r.ErrorCode = securityDisabled })),
		"error 7":                                 framed(listing(func(r *kmsg.DescribeACLsResponse) { r.ErrorCode = 7 })),
		"type 9 or pattern type 4":                framed(listing(func(r *kmsg.DescribeACLsResponse) { r.Resources[0].ResourceType = 9 })),
		"operation 99 or permission type 2":       framed(listing(func(r *kmsg.DescribeACLsResponse) { r.Resources[0].ACLs[1].Operation = 99 })),
		"truncated response":                      framed(whole[:len(whole)-3]),
		"closed the connection":                   framed(whole)[:20],
		"does not appear to be a plaintext Kafka": []byte("HTTP/1.1 400 Bad Request\r\n\r\n"),
		"use a plaintext listener":                nil,
	} {
		if got, err := ACLs(t.Context(), fakeBroker(t, response)); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, %v, want %q", got, err, want)
		}
	}
}

func TestOwn(t *testing.T) {
	for _, test := range []struct {
		topic string
		code  int16
		bits  int32
		want  access.Operations
	}{
		{"orders", 0, int32(access.Read | access.Describe), access.Read | access.Describe},
		{"orders", unknownTopic, int32(access.Describe), access.Describe},
		{"orders", topicAuthorizationFailed, -1 << 31, 0},
		{"", 0, 0, access.Alter},
	} {
		response := kmsg.NewPtrMetadataResponse()
		response.SetVersion(metadataVersion)
		response.Brokers = append(response.Brokers, kmsg.NewMetadataResponseBroker())
		response.AuthorizedOperations = int32(access.Alter)
		if test.topic != "" {
			topic := kmsg.NewMetadataResponseTopic()
			topic.Topic, topic.ErrorCode, topic.AuthorizedOperations = &test.topic, test.code, test.bits
			partition := kmsg.NewMetadataResponseTopicPartition()
			partition.Replicas, partition.ISR = []int32{1, 2}, []int32{1}
			topic.Partitions = append(topic.Partitions, partition)
			response.Topics = append(response.Topics, topic)
		}
		got, err := Own(t.Context(), fakeBroker(t, framed(response.AppendTo(nil))), test.topic)
		if err != nil || got != test.want {
			t.Errorf("%+v: got %s, %v", test, got, err)
		}
	}
}

func TestSet(t *testing.T) {
	response := kmsg.NewPtrDescribeConfigsResponse()
	response.SetVersion(describeConfigsVersion)
	for i, code := range []int16{42, 0} { // only one of the nodes responds
		resource := kmsg.NewDescribeConfigsResponseResource()
		resource.ErrorCode, resource.ResourceType, resource.ResourceName = code, kmsg.ConfigResourceTypeBroker, strconv.Itoa(i)
		if code == 0 {
			config := kmsg.NewDescribeConfigsResponseResourceConfig()
			config.Name, config.IsSensitive = "super.users", true
			config.ConfigSynonyms = append(config.ConfigSynonyms, kmsg.NewDescribeConfigsResponseResourceConfigConfigSynonym())
			resource.Configs = append(resource.Configs, config)
		}
		response.Resources = append(response.Resources, resource)
	}
	if got, err := readSet(&reader{bytes: response.AppendTo(nil)}); err != nil || !slices.Equal(got, []string{"super.users"}) {
		t.Errorf("got %q, %v", got, err)
	}
	response.Resources = response.Resources[:1]
	if got, err := readSet(&reader{bytes: response.AppendTo(nil)}); err == nil {
		t.Errorf("got %q although no node responded", got)
	}
}

func FuzzAnswers(f *testing.F) {
	f.Add(listing(func(*kmsg.DescribeACLsResponse) {}))
	f.Fuzz(func(_ *testing.T, response []byte) {
		_, _ = readACLs(&reader{bytes: response})
		_, _ = readOwn(&reader{bytes: response}, "orders")
		_, _ = readSet(&reader{bytes: response})
	})
}
