package servers

import (
	"fmt"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

// mirror is a one-way MirrorMaker config, without the bootstrap addresses.
func mirror(from, to string) string {
	return fmt.Sprintf(`clusters=%[1]s,%[2]s
%[1]s->%[2]s.enabled=true
%[1]s->%[2]s.topics=orders
%[1]s->%[2]s.groups=read.*
%[1]s->%[2]s.sync.group.offsets.enabled=true
replication.factor=1
checkpoints.topic.replication.factor=1
heartbeats.topic.replication.factor=1
offset-syncs.topic.replication.factor=1
config.storage.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
offset.storage.partitions=1
status.storage.partitions=1
refresh.topics.interval.seconds=2
refresh.groups.interval.seconds=2
sync.topic.configs.interval.seconds=2
sync.topic.acls.interval.seconds=2
emit.checkpoints.interval.seconds=1
sync.group.offsets.interval.seconds=1
%[1]s.offset.flush.interval.ms=500
%[2]s.offset.flush.interval.ms=500
plugin.discovery=service_load
%[1]s.plugin.discovery=service_load
%[2]s.plugin.discovery=service_load
`, from, to)
}

func TestWhatMirrorMakerNeedsInBothClusters(t *testing.T) {
	for _, r := range matrix(KafkaReleases) {
		t.Run(r.Version, func(t *testing.T) {
			configuration := mirror("A", "B") + login("mirror")
			var nodes []*guarded
			var all []tried
			for _, name := range []string{"A", "B"} {
				g := anonymously(t, r, "debug", "mirror")
				c := tried{Client: access.Client{Cluster: name}, user: "mirror", properties: configuration}
				g.does(t, grants(t, bindings(c.user, c.needs(t))))
				nodes, all = append(nodes, g), append(all, c)
			}
			from, to := nodes[0], nodes[1]
			from.does(t, "make orders", "produce orders", "consume orders readers")
			directory := t.TempDir()
			write(t, directory, "log4j.properties", "%s", logging)
			start(t, clientsOf(r.Version), directory, mirrorMaker, write(t, directory, "mirror.properties",
				"%sA.bootstrap.servers=127.0.0.1:%d\nB.bootstrap.servers=127.0.0.1:%d\n", configuration, from.administrators, to.administrators))
			to.arrives(t, "A.orders")
			from.does(t, "grow orders", "consume orders readings")
			for i, g := range nodes {
				g.asks(t, &all[i], all[i].needs(t))
			}
		})
	}
}

const mirrorMaker = "org.apache.kafka.connect.mirror.MirrorMaker"
