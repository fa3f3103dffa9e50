package operators

import (
	"cmp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// IgnoredUsersVariable tells Strimzi's User Operator whose ACLs it leaves alone.
const IgnoredUsersVariable = strimzi.IgnoredUsersVariable

// Client is what a resource of Strimzi's says of Connect or MirrorMaker 2 as clients of Kafka.
type Client struct {
	// Settings are properties, by the names that they have in the files of these programs.
	Settings map[string]string

	upstreams []strimzi.Upstream
}

// workerFields are the properties of a worker that have fields of their own since Strimzi's API v1.
var workerFields = map[string]string{
	"group.id": "groupId", "config.storage.topic": "configStorageTopic", "offset.storage.topic": "offsetStorageTopic", "status.storage.topic": "statusStorageTopic",
}

// The kinds of resources that describe clients.
var (
	StrimziConnect     = surroundings.StrimziConnect
	StrimziMirrorMaker = surroundings.StrimziMirrorMaker
)

// ReadClient reads a KafkaConnect or KafkaMirrorMaker2; nil for any other object.
// Sources: KafkaConnectSpec, KafkaMirrorMaker2Spec and KafkaMirrorMaker2Cluster.java of
// strimzi/strimzi-kafka-operator.
func ReadClient(root *document.Node) *Client {
	c := &Client{map[string]string{}, strimzi.Upstreams(root)}
	spec := root.Get("spec")
	switch surroundings.KindOf(root) {
	case StrimziConnect:
		c.worker(spec)
	case StrimziMirrorMaker:
		c.mirrors(spec)
	default:
		return nil
	}
	return c
}

func (c *Client) take(prefix string, properties *document.Node) {
	for _, entry := range properties.Entries() {
		c.Settings[prefix+entry.Key] = script.Scalar(entry)
	}
}

func (c *Client) worker(described *document.Node) {
	c.take("", described.Get("config"))
	for property, field := range workerFields {
		if text := described.Get(field).Text(); text != "" {
			c.Settings[property] = text
		}
	}
}

// mirrors says it as the file of a MirrorMaker does that runs by itself. That the operator runs it in
// a worker of Connect makes two differences: its topics have other names, and only the connectors run
// that are described.
func (c *Client) mirrors(spec *document.Node) {
	for property, name := range map[string]string{"group.id": "", "config.storage.topic": "-configs", "offset.storage.topic": "-offsets", "status.storage.topic": "-status"} {
		c.Settings[property] = "mirrormaker2-cluster" + name
	}
	names := []string{}
	cluster := func(described *document.Node) string {
		name := described.Get("alias").Text()
		names = append(names, name)
		return name
	}
	target := spec.Get("target")
	for _, one := range spec.Get("clusters").Items() { // until API v1
		if cluster(one) == spec.Get("connectCluster").Text() {
			target = one
		}
	}
	c.worker(target)
	if spec.Get("clusters") == nil {
		cluster(target)
	}
	c.Settings["emit.heartbeats.enabled"], c.Settings["emit.checkpoints.enabled"] = "false", "false"
	for _, mirror := range spec.Get("mirrors").Items() {
		from := mirror.Get("sourceCluster").Text()
		if source := mirror.Get("source"); source != nil {
			from = cluster(source)
		}
		way := from + "->" + cmp.Or(mirror.Get("targetCluster").Text(), target.Get("alias").Text()) + "."
		c.Settings[way+"enabled"] = "true"
		for property, field := range map[string]string{"topics": "topicsPattern", "groups": "groupsPattern"} {
			c.Settings[way+property] = mirror.Get(field).Text()
		}
		c.take(way, mirror.At("sourceConnector", "config"))
		for connector, property := range map[string]string{"heartbeatConnector": "emit.heartbeats.enabled", "checkpointConnector": "emit.checkpoints.enabled"} {
			if described := mirror.Get(connector); described != nil {
				c.Settings[way+property] = "true"
				c.take(way, described.Get("config"))
			}
		}
	}
	c.Settings["clusters"] = strings.Join(names, ",")
}

// Login is whom it is in a cluster: the user by whose name it logs in, or the Secret with its
// certificate. MirrorMaker has names for its clusters.
func (c *Client) Login(cluster string) (user, secret string) {
	upstream := c.upstream(cluster)
	if upstream.User != "" {
		return upstream.User, ""
	}
	return "", upstream.Secret
}

// Bootstrap returns the bootstrap servers of a cluster, which is named as for Login.
func (c *Client) Bootstrap(cluster string) string { return c.upstream(cluster).Bootstrap }

func (c *Client) upstream(cluster string) strimzi.Upstream {
	for _, upstream := range c.upstreams {
		if upstream.Alias == cluster {
			return upstream
		}
	}
	return strimzi.Upstream{}
}
