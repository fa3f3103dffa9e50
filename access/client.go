package access

import (
	"errors"
	"slices"
	"strings"
)

// Client is what decides about the rights that a client needs: its configuration, and what no
// setting names.
type Client struct {
	// Setting returns a property of the configuration, empty for one that is not set.
	Setting func(name string) string
	// Reads and Writes are topics, and Groups those that it joins beside the one of its
	// configuration, as sink connectors do.
	Reads, Writes, Groups []string
	// Cluster is how the configuration of MirrorMaker calls the cluster that is asked about.
	Cluster string
}

// ErrNoTopic is that a client says of no topic what it does with it.
var ErrNoTopic = errors.New("no setting names the topics that it reads and writes")

// Needs are what a client has to be allowed, as Kafka's brokers ask for it. The configuration tells
// whether it is a worker of Connect, MirrorMaker, Streams, or a producer or consumer of its
// own. Topics that they need for themselves alone are taken to be there, unless they make them in any case.
func (c *Client) Needs() ([]Requirement, error) {
	if c.Setting("clusters") != "" {
		return c.mirrors()
	}
	needs := slices.Concat(needed(Read, called(Topic, c.Reads...)...), needed(Write, called(Topic, c.Writes...)...))
	switch application, topic := c.Setting("application.id"), c.Setting("config.storage.topic"); {
	case topic != "":
		needs = append(needs, c.works()...)
	case len(needs) == 0:
		return nil, ErrNoTopic
	case application != "":
		needs = append(needs, c.streams(application)...)
	default:
		if id := c.Setting("transactional.id"); id != "" && len(c.Writes) > 0 {
			needs = append(needs, needed(Write, called(TransactionalID, id)...)...)
		}
		if group := c.Setting("group.id"); group != "" && len(c.Reads) > 0 {
			needs = append(needs, needed(Read, called(Group, group)...)...)
		}
	}
	return append(needs, needed(Read, called(Group, c.Groups...)...)...), nil
}

// streams are the needs of an application of Kafka Streams, which has topics for its state and for
// what it sorts anew, and empties the latter.
func (c *Client) streams(application string) []Requirement {
	own := application + "-"
	needs := slices.Concat(needed(Read, called(Group, application)...), needed(Read|Write|Create|Delete, Pattern{Topic, own, true}))
	if strings.HasPrefix(c.Setting("processing.guarantee"), "exactly_once") {
		needs = append(needs, needed(Write, Pattern{TransactionalID, own, true})...)
	}
	return needs
}

// works are the needs of a worker of Kafka Connect.
func (c *Client) works() []Requirement {
	group := c.Setting("group.id")
	topics := called(Topic, c.Setting("config.storage.topic"), c.Setting("offset.storage.topic"), c.Setting("status.storage.topic"))
	needs := slices.Concat(needed(Read|Write, topics...), needed(Read, called(Group, group)...))
	if support := c.Setting("exactly.once.source.support"); support == "enabled" || support == "preparing" {
		needs = append(needs, needed(Write, Pattern{TransactionalID, "connect-cluster-" + group, false}, Pattern{TransactionalID, group + "-", true})...)
	}
	return needs
}
