package servers

import (
	"bytes"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/test/port"
	"github.com/sluice-dev/sluice/wait/target"
)

// authorizing runs a node with an authorizer, on which User:ANONYMOUS is a super user.
func authorizing(t *testing.T, r Release) int {
	t.Helper()
	free, directory := port.Free(t, 2), t.TempDir()
	file := write(t, directory, "server.properties", `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:%[2]d
controller.listener.names=CONTROLLER
listeners=PLAIN://127.0.0.1:%[1]d,CONTROLLER://127.0.0.1:%[2]d
advertised.listeners=PLAIN://127.0.0.1:%[1]d
listener.security.protocol.map=PLAIN:PLAINTEXT,CONTROLLER:PLAINTEXT
inter.broker.listener.name=PLAIN
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
log.dirs=%[3]s
`, free[0], free[1], filepath.Join(directory, "data"))
	write(t, directory, "log4j.properties", "%s", logging)
	format(t, r, file)
	start(t, r, directory, "kafka.Kafka", file)
	answers(t, target.Kafka, free[0])
	return free[0]
}

// format formats a broker's storage directories.
func format(t *testing.T, r Release, file string) {
	t.Helper()
	run(t, r, "kafka.tools.StorageTool", "format", "--cluster-id", "5L6g3nShT-eMCtK--X86sw", "--config", file)
}

// run runs a class of a release to completion and returns its output.
func run(t *testing.T, r Release, arguments ...string) string {
	t.Helper()
	jars, err := r.jars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), "java", append([]string{"-XX:TieredStopAtLevel=1", "-cp", jars + "/*"}, arguments...)...)
	var said bytes.Buffer
	command.Stderr = &said
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%v\n%s%s", err, out, said.String())
	}
	return string(out)
}

// aclCommand is the class behind kafka-acls.sh, by the major version.
var aclCommand = map[string]string{"3": "kafka.admin.AclCommand", "4": "org.apache.kafka.tools.AclCommand"}

// calls runs commands in a shell, and returns the arguments of each kafka-acls.sh call as a
// tab-separated line.
func calls(t *testing.T, commands, broker string) string {
	t.Helper()
	programs := t.TempDir()
	if err := os.WriteFile(filepath.Join(programs, "kafka-acls.sh"), []byte("#!/bin/sh\nprintf '%s' \"$1\"; shift\nprintf '\\t%s' \"$@\"; echo\n"), 0o700); err != nil {
		t.Fatal(err)
	}
	shell := exec.CommandContext(t.Context(), "sh", "-e", "-c", commands)
	shell.Env = append(os.Environ(), "BOOTSTRAP="+broker, "PATH="+programs+":"+os.Getenv("PATH"))
	out, err := shell.CombinedOutput()
	if err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	return string(out)
}

// The generated commands must work with kafka-acls.sh, and its list must parse back to the same
// ACLs.
func TestCommandsGiveABrokerTheACLs(t *testing.T) {
	want := access.New([]access.Binding{
		{Pattern: access.Pattern{Resource: access.Topic, Name: "orders"}, Principal: "User:CN=shop,O=Example & Co", Host: "*", Operation: access.Read},
		{Pattern: access.Pattern{Resource: access.Topic, Name: "orders"}, Principal: "User:CN=shop,O=Example & Co", Host: "*", Operation: access.Write},
		{Pattern: access.Pattern{Resource: access.Topic, Name: "*"}, Principal: "User:mallory", Host: "10.0.0.1", Operation: access.All, Deny: true},
		{Pattern: access.Pattern{Resource: access.Group, Name: "bill", Prefixed: true}, Principal: access.Everybody, Host: "*", Operation: access.Describe},
		{Pattern: access.Pattern{Resource: access.Cluster, Name: access.ClusterName}, Principal: "User:spiffe://cluster.local/ns/a/sa/b", Host: "*", Operation: access.IdempotentWrite},
		{Pattern: access.Pattern{Resource: access.TransactionalID, Name: "tx"}, Principal: "User:a", Host: "*", Operation: access.Write},
		{Pattern: access.Pattern{Resource: access.DelegationToken, Name: "token"}, Principal: "User:a", Host: "*", Operation: access.Describe},
		{Pattern: access.Pattern{Resource: access.User, Name: "User:b"}, Principal: "User:a", Host: "*", Operation: access.CreateTokens},
	}, access.Config{}).Bindings()
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) {
			broker := fmt.Sprintf("127.0.0.1:%d", authorizing(t, r))
			var commands []string
			for _, b := range access.Merge(want) {
				command, err := access.Command(b, "add")
				if err != nil {
					t.Fatal(err)
				}
				commands = append(commands, command)
			}
			commands = append(commands, `kafka-acls.sh --bootstrap-server "$BOOTSTRAP" --list`)
			said := run(t, r, "testdata/Tool.java", aclCommand[r.Version[:1]], calls(t, strings.Join(commands, "\n"), broker))
			_, list, _ := strings.Cut(said, "--list\n")
			got, err := access.ReadList("list", list)
			if got = access.New(got, access.Config{}).Bindings(); err != nil || !slices.Equal(got, want) {
				t.Errorf("%v\n%s", err, said)
			}
		})
	}
}
