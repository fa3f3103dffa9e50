package kafka

import (
	"context"
	"errors"
	"io"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

func connect(t *testing.T, options Options) *Client {
	t.Helper()
	client, err := Connect(options)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

// answering returns a client of a broker that fills in responses of one type.
func answering[R kmsg.Response](t *testing.T, fill func(R)) *Client {
	t.Helper()
	return connect(t, Options{Bootstrap: []string{kafkatest.Start(t, func(_ kmsg.Request, response kmsg.Response) bool {
		fill(response.(R))
		return true
	})}})
}

func topicACL(name string, operation access.Operations) access.Binding {
	return access.Binding{Pattern: access.Pattern{Resource: access.Topic, Name: name}, Principal: "User:alice", Host: "*", Operation: operation}
}

// An unreadable ACL might be a Deny, so a partial result is never returned.
func TestACLsRejectsBadResponses(t *testing.T) {
	type response = *kmsg.DescribeACLsResponse
	for want, edit := range map[string]func(response){
		"permission denied: listing ACLs requires Describe": func(r response) { r.ErrorCode = kerr.ClusterAuthorizationFailed.Code },
		"has no authorizer":                 func(r response) { r.ErrorCode = kerr.SecurityDisabled.Code },
		"error 7 (REQUEST_TIMED_OUT)":       func(r response) { r.ErrorCode = 7 },
		"error 9999":                        func(r response) { r.ErrorCode = 9999 },
		"type 9 or pattern type 3":          func(r response) { r.Resources[0].ResourceType = 9 },
		"type 2 or pattern type 2":          func(r response) { r.Resources[0].ResourcePatternType = kmsg.ACLResourcePatternTypeMatch },
		"operation 99 or permission type 3": func(r response) { r.Resources[0].ACLs[0].Operation = 99 },
		"operation -1 or permission type 3": func(r response) { r.Resources[0].ACLs[0].Operation = -1 },
		"operation 3 or permission type 1":  func(r response) { r.Resources[0].ACLs[0].PermissionType = kmsg.ACLPermissionTypeAny },
	} {
		got, err := answering(t, func(r response) {
			r.Resources = []kmsg.DescribeACLsResponseResource{{
				ResourceType: kmsg.ACLResourceTypeTopic, ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
				ACLs: []kmsg.DescribeACLsResponseResourceACL{{Operation: kmsg.ACLOperationRead, PermissionType: kmsg.ACLPermissionTypeAllow}},
			}}
			edit(r)
		}).ACLs(t.Context())
		if got != nil || err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, %v, want %q", got, err, want)
		}
	}
}

func TestErrorsSayWhatTheAddressIs(t *testing.T) {
	for want, reply := range map[string]string{
		"does not appear to be a Kafka listener": "HTTP/1.1 400 Bad Request\r\n\r\n",
		"uses TLS; set security.protocol":        "\x15\x03\x03\x00\x02\x02\x50",
		"closed the connection":                  "",
	} {
		address := kafkatest.Listen(t, func(connection io.ReadWriter) {
			_, _ = connection.Read(make([]byte, 4096))
			_, _ = io.WriteString(connection, reply)
		})
		if _, err := connect(t, Options{Bootstrap: []string{address}}).ACLs(t.Context()); err == nil || !strings.Contains(err.Error(), address+" "+want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestClientStaysWithABrokerWhileItResponds(t *testing.T) {
	var down [2]atomic.Bool
	var addresses []string
	for i := range down {
		addresses = append(addresses, kafkatest.Start(t, func(_ kmsg.Request, response kmsg.Response) bool {
			response.(*kmsg.MetadataResponse).ClusterID = new(strconv.Itoa(i))
			return !down[i].Load()
		}))
	}
	client := connect(t, Options{Bootstrap: addresses})
	// Only some steps meet a connection that has failed and is not discarded yet.
	for step, test := range slices.Repeat([]struct {
		down int
		want string
	}{{-1, "0"}, {-1, "0"}, {0, "1"}, {-1, "1"}, {1, "0"}}, 200) {
		for i := range down {
			down[i].Store(i == test.down)
		}
		if got, err := client.ClusterID(t.Context()); err != nil || got != test.want {
			t.Fatalf("step %d: broker %q answered, %v", step, got, err)
		}
	}
}

func TestWritesNameTheACLThatFailed(t *testing.T) {
	acls := []access.Binding{topicACL("orders", access.Read), topicACL("payments", access.Write)}
	err := answering(t, func(r *kmsg.CreateACLsResponse) {
		r.Results = []kmsg.CreateACLsResponseResult{{}, {ErrorCode: kerr.ClusterAuthorizationFailed.Code}}
	}).CreateACLs(t.Context(), acls)
	if !errors.Is(err, ErrPermissionDenied) || !strings.Contains(err.Error(), "User:alice may Write topic payments") {
		t.Errorf("create: %v", err)
	}
	err = answering(t, func(r *kmsg.DeleteACLsResponse) {
		r.Results = []kmsg.DeleteACLsResponseResult{{MatchingACLs: []kmsg.DeleteACLsResponseResultMatchingACL{{ErrorCode: kerr.UnknownServerError.Code}}}, {}}
	}).DeleteACLs(t.Context(), acls)
	if err == nil || !strings.Contains(err.Error(), "User:alice may Read topic orders") {
		t.Errorf("delete: %v", err)
	}
	if err := answering(t, func(*kmsg.DeleteACLsResponse) {}).DeleteACLs(t.Context(), acls); err == nil {
		t.Error("a response without results counts as success")
	}
}

// In a filter, the code 1 means ANY.
func TestDeleteSendsOnlyExactFilters(t *testing.T) {
	client := answering(t, func(*kmsg.DeleteACLsResponse) { t.Error("the request was sent") })
	anyResource := topicACL("orders", access.Read)
	anyResource.Resource = 1
	for _, acl := range []access.Binding{topicACL("orders", 1<<1), topicACL("orders", 0), topicACL("orders", access.Read|access.Write), anyResource} {
		if err := client.DeleteACLs(t.Context(), []access.Binding{acl}); err == nil {
			t.Errorf("%#v was accepted", acl)
		}
	}
}

// node describes a broker for AllowIfNone.
type node struct{ setsProperty, open, down bool }

func (n node) handler(id int, brokers *[]kmsg.MetadataResponseBroker, mayDescribeConfigs bool) kafkatest.Handler {
	denied := func(code *kerr.Error) int16 {
		if n.open {
			return 0
		}
		return code.Code
	}
	return func(request kmsg.Request, response kmsg.Response) bool {
		switch response := response.(type) {
		case *kmsg.MetadataResponse:
			response.Brokers = *brokers
			for _, topic := range request.(*kmsg.MetadataRequest).Topics {
				response.Topics = append(response.Topics, kmsg.MetadataResponseTopic{Topic: topic.Topic, ErrorCode: denied(kerr.TopicAuthorizationFailed)})
			}
		case *kmsg.DescribeGroupsResponse:
			response.Groups = []kmsg.DescribeGroupsResponseGroup{{ErrorCode: denied(kerr.GroupAuthorizationFailed)}}
		case *kmsg.DescribeConfigsResponse:
			own := kmsg.DescribeConfigsResponseResource{ResourceType: kmsg.ConfigResourceTypeBroker, ResourceName: strconv.Itoa(id)}
			if !mayDescribeConfigs {
				own.ErrorCode = kerr.ClusterAuthorizationFailed.Code
			} else if n.setsProperty {
				own.Configs = []kmsg.DescribeConfigsResponseResourceConfig{{Name: AllowIfNoneProperty, IsSensitive: true}}
			}
			response.Resources = append(response.Resources, own)
		}
		return !n.down
	}
}

func TestAllowIfNoneNeedsEvidenceFromEveryBroker(t *testing.T) {
	wildcard := func(resource access.Resource) access.Binding {
		return access.Binding{Pattern: access.Pattern{Resource: resource, Name: "*"}}
	}
	for name, test := range map[string]struct {
		second    node
		describes bool
		acls      []access.Binding
		known     bool
	}{
		"unset, and the client is a super user": {second: node{open: true}, describes: true, known: true},
		"set to false":                          {second: node{setsProperty: true}, describes: true, known: true},
		"set to true on one broker":             {second: node{setsProperty: true, open: true}, describes: true},
		"denied without any permission":         {known: true},
		"allowed on one broker":                 {second: node{open: true}},
		"one broker does not respond":           {second: node{down: true}, describes: true},
		"all topics have an ACL":                {acls: []access.Binding{wildcard(access.Topic)}, known: true},
		"every name has an ACL":                 {acls: []access.Binding{wildcard(access.Topic), wildcard(access.Group), wildcard(access.TransactionalID)}},
	} {
		t.Run(name, func(t *testing.T) {
			var brokers []kmsg.MetadataResponseBroker
			var addresses []string
			for id, one := range []node{{}, test.second} {
				address := kafkatest.Start(t, one.handler(id, &brokers, test.describes))
				host, port, _ := net.SplitHostPort(address)
				number, _ := strconv.Atoi(port)
				brokers, addresses = append(brokers, kmsg.MetadataResponseBroker{NodeID: int32(id), Host: host, Port: int32(number)}), append(addresses, address)
			}
			dial := func(ctx context.Context, address string) (net.Conn, error) {
				return new(net.Dialer).DialContext(ctx, "tcp", address)
			}
			for way, options := range map[string]Options{"advertised": {Bootstrap: addresses[:1]}, "dialed": {Bootstrap: addresses, Dial: dial}} {
				if value, known := connect(t, options).AllowIfNone(t.Context(), test.acls); value || known != test.known {
					t.Errorf("%s addresses: got %t, known %t", way, value, known)
				}
			}
			if _, known := connect(t, Options{Bootstrap: addresses[:1], Dial: dial}).AllowIfNone(t.Context(), test.acls); known {
				t.Error("known without a way to the second broker")
			}
		})
	}
}

func TestTheClientIDNamesTheUser(t *testing.T) {
	requests := make(chan string, 8)
	address := kafkatest.Listen(t, func(connection io.ReadWriter) {
		request := make([]byte, 4096)
		n, _ := connection.Read(request)
		requests <- string(request[:n])
	})
	_, _ = connect(t, Options{Bootstrap: []string{address}, User: "oidc:ops@example.com"}).ClusterID(t.Context())
	if got := <-requests; !strings.Contains(got, "sluice:oidc:ops@example.com") {
		t.Errorf("the request is %q", got)
	}
}
