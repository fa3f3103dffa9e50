package access

import (
	"errors"
	"slices"
	"strings"
)

// Client describes a Kafka client, for deriving the permissions that it needs.
type Client struct {
	// Setting returns a configuration property, or "" if it is unset.
	Setting func(name string) string
	// Reads and Writes list topics. Groups lists the groups that it joins in addition to group.id,
	// as sink connectors do.
	Reads, Writes, Groups []string
	// Cluster is the MirrorMaker alias of the cluster to check.
	Cluster string
}

// ErrNoTopic is returned by Needs if the client's topics are unknown.
var ErrNoTopic = errors.New("the configuration does not list the topics that the client reads and writes")

// Needs returns the permissions that brokers require of the client. The configuration determines
// whether it is a Connect worker, MirrorMaker, a Streams application, or a plain producer or
// consumer. Internal topics are assumed to exist, unless the client always creates them.
func (c *Client) Needs() ([]Requirement, error) {
	if c.Setting("clusters") != "" {
		return c.mirrorMaker()
	}
	needs := slices.Concat(needed(Read, literals(Topic, c.Reads...)...), needed(Write, literals(Topic, c.Writes...)...))
	switch application, topic := c.Setting("application.id"), c.Setting("config.storage.topic"); {
	case topic != "":
		for _, name := range []string{"group.id", "offset.storage.topic", "status.storage.topic"} {
			if c.Setting(name) == "" {
				return nil, errors.New("the Connect worker's configuration does not set " + name)
			}
		}
		needs = append(needs, c.connectWorker()...)
	case len(needs) == 0:
		return nil, ErrNoTopic
	case application != "":
		needs = append(needs, c.streams(application)...)
	default:
		needs = append(needs, c.plain()...)
	}
	return append(needs, needed(Read, literals(Group, c.Groups...)...)...), nil
}

// Request returns the client's Needs as a request, for [Index.Checks].
func (c *Client) Request() (Request, error) {
	needs, err := c.Needs()
	if err != nil {
		return Request{}, err
	}
	// Connect and MirrorMaker turn idempotence off. Other Java producers have it by default.
	idempotent := len(c.Writes) > 0 && c.Setting("clusters") == "" && c.Setting("config.storage.topic") == "" &&
		!slices.ContainsFunc(needs, func(need Requirement) bool { return need.Resource == TransactionalID }) &&
		c.Setting("enable.idempotence") != "false"
	return Request{Needs: needs, Client: true, Idempotent: idempotent}, nil
}

// plain returns the requirements of a producer or consumer in addition to its topics. It reads only
// the properties that matter, because callers report those whose value is unknown.
func (c *Client) plain() (needs []Requirement) {
	if len(c.Writes) > 0 && c.Setting("transactional.id") != "" {
		needs = needed(Write, literals(TransactionalID, c.Setting("transactional.id"))...)
	}
	if len(c.Reads) > 0 && c.Setting("group.id") != "" {
		needs = append(needs, needed(Read, literals(Group, c.Setting("group.id"))...)...)
	}
	return needs
}

// streams returns the requirements of a Kafka Streams application, which has changelog and
// repartition topics and purges the latter.
func (c *Client) streams(application string) []Requirement {
	own := application + "-"
	needs := slices.Concat(needed(Read, literals(Group, application)...), needed(Read|Write|Create|Delete, Pattern{Topic, own, true}))
	if strings.HasPrefix(c.Setting("processing.guarantee"), "exactly_once") {
		needs = append(needs, needed(Write, Pattern{TransactionalID, own, true})...)
	}
	return needs
}

// connectWorker returns the requirements of a Kafka Connect worker.
func (c *Client) connectWorker() []Requirement {
	group := c.Setting("group.id")
	topics := literals(Topic, c.Setting("config.storage.topic"), c.Setting("offset.storage.topic"), c.Setting("status.storage.topic"))
	needs := slices.Concat(needed(Read|Write, topics...), needed(Read, literals(Group, group)...))
	if support := c.Setting("exactly.once.source.support"); support == "enabled" || support == "preparing" {
		needs = append(needs, needed(Write, Pattern{TransactionalID, "connect-cluster-" + group, false}, Pattern{TransactionalID, group + "-", true})...)
	}
	return needs
}
