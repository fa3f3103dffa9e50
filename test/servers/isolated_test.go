package servers

import (
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/test/port"
)

// A broker that has lost the controllers still accepts connections and lists its old ACLs.
func TestAnIsolatedBrokerIsReported(t *testing.T) {
	r, quorum := KafkaReleases[len(KafkaReleases)-1], port.Free(t, 1)[0]
	const kraft = "controller.quorum.voters=1@127.0.0.1:%[1]d\ncontroller.listener.names=CONTROLLER\n" +
		"authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer\n"
	controller := configure(t, r, "info", nil, kraft+"process.roles=controller\nnode.id=1\n"+
		"listeners=CONTROLLER://127.0.0.1:%[1]d\nadvertised.listeners=CONTROLLER://127.0.0.1:%[1]d\n", quorum)
	g := configure(t, r, "info", nil, kraft+"process.roles=broker\nnode.id=2\nlisteners=CLIENT_LISTENERS\n", quorum)
	file := filepath.Join(controller.directory, "server.properties")
	format(t, r, file)
	format(t, r, filepath.Join(g.directory, "server.properties"))
	process := start(t, r, controller.directory, "kafka.Kafka", file)
	g.start(t, "")
	g.applying(t, "admin", writers("till", "sales"), "", 0, "1 ACL added")

	process.Stop()
	const isolated = "cannot reach the KRaft controllers"
	g.applying(t, "admin", writers("till", "sales"), "", 2, isolated)
	query := fmt.Sprintf("who-can write topic sales --bootstrap %s --command-config %s", g.address(), write(t, t.TempDir(), "admin.properties", "%s", login("admin")))
	if code, stdout, stderr := sluice(t, "", strings.Fields(query)...); code != 0 || !strings.Contains(stdout, "User:till") || !strings.Contains(stderr, isolated) {
		t.Errorf("who-can exits with %d:\n%s%s", code, stdout, stderr)
	}
}
