package rights_test

import (
	"bytes"
	"encoding/binary"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/cli"
)

// fakeBroker starts a broker on loopback. It reports an ACL that lets alice read the topic orders,
// and allows the caller to read it too.
func fakeBroker(t *testing.T) string {
	t.Helper()
	acls := kmsg.NewPtrDescribeACLsResponse()
	acls.SetVersion(1)
	resource := kmsg.NewDescribeACLsResponseResource()
	resource.ResourceType, resource.ResourceName, resource.ResourcePatternType = kmsg.ACLResourceTypeTopic, "orders", kmsg.ACLResourcePatternTypeLiteral
	acl := kmsg.NewDescribeACLsResponseResourceACL()
	acl.Principal, acl.Host, acl.Operation, acl.PermissionType = "User:alice", "*", kmsg.ACLOperationRead, kmsg.ACLPermissionTypeAllow
	resource.ACLs = append(resource.ACLs, acl)
	acls.Resources = append(acls.Resources, resource)
	metadata := kmsg.NewPtrMetadataResponse()
	metadata.SetVersion(8)
	topic, name := kmsg.NewMetadataResponseTopic(), "orders"
	topic.Topic, topic.AuthorizedOperations = &name, 1<<kmsg.ACLOperationRead
	metadata.Topics = append(metadata.Topics, topic)
	configuration := kmsg.NewPtrDescribeConfigsResponse()
	configuration.SetVersion(1)
	own, users := kmsg.NewDescribeConfigsResponseResource(), kmsg.NewDescribeConfigsResponseResourceConfig()
	users.Name = "super.users"
	own.Configs = append(own.Configs, users)
	configuration.Resources = append(configuration.Resources, own)
	answers := map[int16][]byte{acls.Key(): acls.AppendTo(nil), metadata.Key(): metadata.AppendTo(nil), configuration.Key(): configuration.AppendTo(nil)}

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
			head := make([]byte, 12) // size, API key, version, correlation ID
			if _, err := io.ReadFull(connection, head); err == nil {
				_, _ = io.CopyN(io.Discard, connection, int64(binary.BigEndian.Uint32(head))-8)
				body := answers[int16(binary.BigEndian.Uint16(head[4:]))]
				_, _ = connection.Write(append(append(binary.BigEndian.AppendUint32(nil, uint32(len(body)+4)), head[8:]...), body...))
			}
			_ = connection.Close()
		}
	}()
	return listener.Addr().String()
}

func TestCommandsQueryBroker(t *testing.T) {
	broker := fakeBroker(t)
	list := "Current ACLs for resource `ResourcePattern(resourceType=TOPIC, name=orders, patternType=LITERAL)`:\n\t(principal=User:alice, host=*, operation=READ, permissionType=ALLOW)\n"
	same := filepath.Join(t.TempDir(), "acls")
	if err := os.WriteFile(same, []byte(list), 0o600); err != nil {
		t.Fatal(err)
	}
	hiddenConfig := "warning: " + broker + " sets super.users but hides the value; pass it with --super-users and --allow-if-none\n"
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
