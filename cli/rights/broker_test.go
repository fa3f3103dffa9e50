package rights_test

import (
	"bytes"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

// fakeBroker starts a broker on loopback. It reports an ACL that lets alice read the topic orders,
// and allows the caller to read that topic too.
func fakeBroker(t *testing.T, mayDescribeConfigs bool) string {
	t.Helper()
	return kafkatest.Start(t, func(request kmsg.Request, response kmsg.Response) bool {
		switch response := response.(type) {
		case *kmsg.DescribeACLsResponse:
			response.Resources = []kmsg.DescribeACLsResponseResource{{
				ResourceType: kmsg.ACLResourceTypeTopic, ResourceName: "orders", ResourcePatternType: kmsg.ACLResourcePatternTypeLiteral,
				ACLs: []kmsg.DescribeACLsResponseResourceACL{{Principal: "User:alice", Host: "*", Operation: kmsg.ACLOperationRead, PermissionType: kmsg.ACLPermissionTypeAllow}},
			}}
		case *kmsg.MetadataResponse:
			response.Brokers = []kmsg.MetadataResponseBroker{{Host: "127.0.0.1"}}
			for _, asked := range request.(*kmsg.MetadataRequest).Topics {
				topic := kmsg.MetadataResponseTopic{Topic: asked.Topic, AuthorizedOperations: int32(access.Read | access.Describe)}
				if *asked.Topic != "orders" {
					topic.ErrorCode = kerr.TopicAuthorizationFailed.Code
				}
				response.Topics = append(response.Topics, topic)
			}
		case *kmsg.DescribeConfigsResponse:
			response.Resources = []kmsg.DescribeConfigsResponseResource{{Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: "super.users"}}}}
			if !mayDescribeConfigs {
				response.Resources[0].ErrorCode = kerr.ClusterAuthorizationFailed.Code
			}
		}
		return true
	})
}

func TestCommandsQueryBroker(t *testing.T) {
	broker := fakeBroker(t, true)
	list := "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`:\n\t(principal=User:alice, host=*, operation=READ, permissionType=ALLOW)\n"
	same := filepath.Join(t.TempDir(), "acls")
	if err := os.WriteFile(same, []byte(list), 0o600); err != nil {
		t.Fatal(err)
	}
	hiddenConfig := "warning: " + broker + " sets super.users but hides the value; pass it with --super-users\n"
	for _, test := range []struct {
		arguments string
		code      int
		want      string
	}{
		{"can-i read topic orders --principal User:alice", 0, "yes: User:alice\n ok  Read topic orders  name \"orders\"\n"},
		{"can-i read topic orders", 0, "yes: this client\n ok  Read topic orders  reported by " + broker + "\n"},
		{"can-i write topic orders", 1, "no: this client\n NO  Write topic orders  reported by " + broker + "\n"},
		{"can-i write topic orders --principal User:alice --super-users User:alice", 0, "yes: User:alice\n ok  Write topic orders  super user\n"},
		{"who-can read topic orders", 0, "ok  User:alice  name \"orders\"\nNO  User:*      no ACL\n"},
		{"acl convert", 0, list},
		{"acl diff " + same, 0, ""},
	} {
		var out, failed bytes.Buffer
		code := cli.Run(t.Context(), append(strings.Fields(test.arguments), "--bootstrap", broker), strings.NewReader(""), &out, &failed)
		warned := ""
		if strings.HasPrefix(test.arguments, "who-can") {
			warned = hiddenConfig
		}
		if code != test.code || out.String() != test.want || failed.String() != warned {
			t.Errorf("%s: exit code %d\n%s%s", test.arguments, code, out.String(), failed.String())
		}
	}
}

func TestUnreportedPermissionsAreUnknown(t *testing.T) {
	broker := fakeBroker(t, false)
	for _, test := range []struct {
		arguments string
		code      int
		want      string
	}{
		{"can-i create cluster", 2, "does not reveal whether this client may Create the cluster"},
		{"can-i describe-configs cluster", 2, "needs Describe on the cluster"},
		{"can-i describe-configs topic audit", 2, "needs Describe on topic audit"},
		{"can-i create topic orders", 2, "needs Describe on the topic and on the cluster"},
		{"can-i delete topic orders", 2, "Delete on the cluster would allow it"},
		{"can-i write topic orders --partition 3", 2, "only reports the permissions on whole topics"},
		{"can-i read topic orders --partition 3", 0, "ok  Read partition orders#3"},
		{"can-i write topic audit --partition 3", 1, "denies Describe on it"},
		{"can-i describe-configs topic orders", 1, "reported by"},
		{"can-i describe cluster", 1, "reported by"},
		{"can-i write topic audit", 1, "denies Describe on it"},
		{"can-i write topic orders --principal User:admin", 1, "cannot determine super.users"},
		{"can-i write topic orders --principal User:admin --allow-if-none", 1, "cannot determine super.users"},
	} {
		var out bytes.Buffer
		code := cli.Run(t.Context(), append(strings.Fields(test.arguments), "--bootstrap", broker), strings.NewReader(""), &out, &out)
		if code != test.code || !strings.Contains(out.String(), test.want) {
			t.Errorf("%s: exit code %d\n%s", test.arguments, code, out.String())
		}
	}
}

func TestBrokerFlags(t *testing.T) {
	closes := kafkatest.Listen(t, func(io.ReadWriter) {})
	for arguments, want := range map[string]string{
		"who-can read topic orders --bootstrap " + closes + "," + fakeBroker(t, true): "ok  User:alice",
		"who-can read topic orders --bootstrap " + closes + ",":                       "expected HOST:PORT",
		"who-can read topic orders --live --bootstrap " + closes:                      "either --bootstrap or --live",
		"who-can read topic orders --command-config client.properties":                "--command-config needs --bootstrap or --live",
		"acl convert --listener CLIENTS --bootstrap " + closes:                        "--listener needs --live",
		"acl convert --command-config absent --bootstrap " + closes:                   "--command-config: absent: no such file",
		"can-i read topic orders --live":                                              "would answer for their administrator",
	} {
		var out bytes.Buffer
		if cli.Run(t.Context(), strings.Fields(arguments), strings.NewReader(""), &out, &out); !strings.Contains(out.String(), want) {
			t.Errorf("%s:\n%s", arguments, out.String())
		}
	}
}
