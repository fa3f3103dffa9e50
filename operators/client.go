package operators

import (
	"cmp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// IgnoredUsersVariable holds the pattern of users whose ACLs Strimzi's User Operator does not
// manage.
const IgnoredUsersVariable = strimzi.IgnoredUsersVariable

// Client is the Kafka client config in a Strimzi KafkaConnect or KafkaMirrorMaker2 resource.
type Client struct {
	// Settings holds the properties, named as in the standalone programs' config files.
	Settings map[string]string

	upstreams []strimzi.Upstream
}

// workerFields maps worker properties to their dedicated fields in Strimzi's v1 API.
var workerFields = map[string]string{
	"group.id": "groupId", "config.storage.topic": "configStorageTopic", "offset.storage.topic": "offsetStorageTopic", "status.storage.topic": "statusStorageTopic",
}

// The resource kinds that describe clients.
var (
	StrimziConnect     = surroundings.StrimziConnect
	StrimziMirrorMaker = surroundings.StrimziMirrorMaker
)

// ReadClient parses a KafkaConnect or KafkaMirrorMaker2, and returns nil for any other object.
//
// Sources: KafkaConnectSpec, KafkaMirrorMaker2Spec and KafkaMirrorMaker2Cluster.java in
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

func (c *Client) addSettings(prefix string, properties *document.Node) {
	for _, entry := range properties.Entries() {
		c.Settings[prefix+entry.Key] = script.Scalar(entry)
	}
}

func (c *Client) worker(described *document.Node) {
	c.addSettings("", described.Get("config"))
	for property, field := range workerFields {
		if text := described.Get(field).Text(); text != "" {
			c.Settings[property] = text
		}
	}
}

// mirrors translates the spec into the properties of a standalone MirrorMaker 2. Strimzi runs it in
// a Connect worker, so the internal topics have different names and only the listed connectors run.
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
	for _, one := range spec.Get("clusters").Items() { // before API v1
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
		flow := from + "->" + cmp.Or(mirror.Get("targetCluster").Text(), target.Get("alias").Text()) + "."
		c.Settings[flow+"enabled"] = "true"
		for property, field := range map[string]string{"topics": "topicsPattern", "groups": "groupsPattern"} {
			c.Settings[flow+property] = mirror.Get(field).Text()
		}
		c.addSettings(flow, mirror.At("sourceConnector", "config"))
		for connector, property := range map[string]string{"heartbeatConnector": "emit.heartbeats.enabled", "checkpointConnector": "emit.checkpoints.enabled"} {
			if described := mirror.Get(connector); described != nil {
				c.Settings[flow+property] = "true"
				c.addSettings(flow, described.Get("config"))
			}
		}
	}
	c.Settings["clusters"] = strings.Join(names, ",")
}

// Login returns the client's credentials for a cluster: a user name, or the Secret with its
// certificate. cluster is a MirrorMaker cluster alias, and empty for Connect.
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
