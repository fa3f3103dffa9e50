package servers

import (
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/access/broker"
	"github.com/sluice-dev/sluice/test/port"
	"github.com/sluice-dev/sluice/wait/target"
)

// A guarded node has an authorizer, a SASL listener and an unauthenticated listener.
type guarded struct {
	release Release
	process *Process
	// clients is the unauthenticated port, and administrators is the SASL port.
	clients, administrators int
	directory               string
}

// anonymously runs a guarded node with these users and an administrator. Its authorizer logs
// denials at INFO and all decisions at DEBUG.
func anonymously(t *testing.T, r Release, level string, users ...string) *guarded {
	t.Helper()
	g := prepare(t, r, level, users...)
	g.start(t, "")
	return g
}

// start runs the node with further properties, which take precedence over all earlier ones.
func (g *guarded) start(t *testing.T, properties string) {
	t.Helper()
	g.process = start(t, g.release, g.directory, "kafka.Kafka", g.add(t, properties))
	answers(t, target.Kafka, g.clients)
}

// add appends properties to the node's config, and returns its path.
func (g *guarded) add(t *testing.T, properties string) string {
	t.Helper()
	before, err := os.ReadFile(filepath.Join(g.directory, "server.properties"))
	if err != nil {
		t.Fatal(err)
	}
	return write(t, g.directory, "server.properties", "%s%s", before, properties)
}

// prepare configures and formats a guarded node that is its own KRaft quorum.
func prepare(t *testing.T, r Release, level string, users ...string) *guarded {
	t.Helper()
	g := configure(t, r, level, users, `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@127.0.0.1:%[1]d
controller.listener.names=CONTROLLER
listeners=CLIENT_LISTENERS,CONTROLLER://127.0.0.1:%[1]d
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
`, port.Free(t, 1)[0])
	format(t, r, filepath.Join(g.directory, "server.properties"))
	return g
}

// configure writes the config of a guarded node. mode is a format for the properties that depend on
// its roles, in which CLIENT_LISTENERS stands for the two listeners for clients.
func configure(t *testing.T, r Release, level string, users []string, mode string, arguments ...any) *guarded {
	t.Helper()
	free := port.Free(t, 2)
	g := &guarded{release: r, clients: free[0], administrators: free[1], directory: t.TempDir()}
	jaas := plainLogin + ` username="admin" password="a"`
	for _, user := range slices.Concat(users, []string{"admin"}) {
		jaas = fmt.Sprintf("%s user_%s=%q", jaas, user, "a")
	}
	listeners := fmt.Sprintf("PLAIN://127.0.0.1:%d,SASL://127.0.0.1:%d", free[0], free[1])
	write(t, g.directory, "server.properties", `advertised.listeners=%[1]s
listener.security.protocol.map=PLAIN:PLAINTEXT,SASL:SASL_PLAINTEXT,CONTROLLER:SASL_PLAINTEXT
inter.broker.listener.name=SASL
sasl.enabled.mechanisms=PLAIN
sasl.mechanism.inter.broker.protocol=PLAIN
sasl.mechanism.controller.protocol=PLAIN
listener.name.sasl.plain.sasl.jaas.config=%[2]s;
listener.name.controller.plain.sasl.jaas.config=%[2]s;
super.users=User:admin
log.dirs=%[3]s
offsets.topic.replication.factor=1
transaction.state.log.replication.factor=1
transaction.state.log.min.isr=1
auto.create.topics.enable=false
group.initial.rebalance.delay.ms=0
%[4]s`, listeners, jaas, filepath.Join(g.directory, "data"), strings.ReplaceAll(fmt.Sprintf(mode, arguments...), "CLIENT_LISTENERS", listeners))
	write(t, g.directory, "log4j.properties", "%slog4j.logger.kafka.authorizer.logger=%s\n", logging, level)
	write(t, g.directory, "log4j2.properties", "%s", `rootLogger.level=info
rootLogger.appenderRef.out.ref=out
appender.out.type=Console
appender.out.name=out
appender.out.layout.type=PatternLayout
appender.out.layout.pattern=%d{ISO8601} %p %m (%c{1})%n
logger.authorizer.name=kafka.authorizer.logger
logger.authorizer.level=`+level+"\n")
	return g
}

const plainLogin = "org.apache.kafka.common.security.plain.PlainLoginModule required"

// login returns a user's SASL client config.
func login(user string) string {
	return fmt.Sprintf("security.protocol=SASL_PLAINTEXT\nsasl.mechanism=PLAIN\nsasl.jaas.config=%s username=%q password=\"a\";\n", plainLogin, user)
}

// grants is the step that adds ACLs.
func grants(t *testing.T, all []access.Binding) string {
	t.Helper()
	var lines strings.Builder
	for _, b := range all {
		lines.WriteString(columns(b))
	}
	return "grant " + write(t, t.TempDir(), "acls", "%s", lines.String())
}

// The permissions that a broker reports to a client must follow from the ACLs that it lists.
func TestAuthorizedOperationsMatchTheACLs(t *testing.T) {
	const superUsers, open = "super.users", "allow.everyone.if.no.acl.found"
	acl := func(resource access.Resource, name string, prefixed bool, operation access.Operations, deny bool) access.Binding {
		return access.Binding{Pattern: access.Pattern{Resource: resource, Name: name, Prefixed: prefixed}, Principal: "User:ANONYMOUS", Host: "*", Operation: operation, Deny: deny}
	}
	index := access.New([]access.Binding{
		acl(access.Cluster, access.ClusterName, false, access.Describe, false),
		acl(access.Cluster, access.ClusterName, false, access.DescribeConfigs, false),
		acl(access.Topic, "orders", false, access.Read, false),
		acl(access.Topic, "pay", true, access.All, false),
		acl(access.Topic, "payroll", false, access.Write, true),
	}, access.Config{})
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) {
			g := anonymously(t, r, "info")
			address := fmt.Sprintf("127.0.0.1:%d", g.clients)
			g.does(t, grants(t, index.Bindings()), "make orders")

			var listed []access.Binding
			eventually(t, "the broker to read its ACLs", func() (err error) {
				if listed, err = broker.ACLs(t.Context(), address); err == nil && len(listed) < len(index.Bindings()) {
					err = fmt.Errorf("it lists %d", len(listed))
				}
				return err
			})
			if listed = access.New(listed, access.Config{}).Bindings(); !slices.Equal(listed, index.Bindings()) {
				t.Errorf("it lists %v", listed)
			}
			if set, err := broker.Set(t.Context(), address, superUsers, open); err != nil || !slices.Equal(set, []string{superUsers}) {
				t.Errorf("it sets %q, %v", set, err)
			}
			who := access.Requester{Principal: "User:ANONYMOUS", Host: "127.0.0.1"}
			for topic, resource := range map[string]access.Resource{"orders": access.Topic, "payments": access.Topic, "payroll": access.Topic, "audit": access.Topic, "": access.Cluster} {
				name := topic
				if topic == "" {
					name = access.ClusterName
				}
				want := index.Rights(who, resource, name)
				if got, err := broker.Own(t.Context(), address, topic); err != nil || got != want {
					t.Errorf("%s %s: it says %s, %v, and its ACLs %s", resource, name, got, err, want)
				}
			}
		})
	}
}
