package access

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// heartbeats is MirrorMaker's heartbeat topic.
const heartbeats = "heartbeats"

// flow is a MirrorMaker replication flow from one cluster to another.
type flow struct {
	*Client
	from, to string
}

// mirrorMaker returns the requirements of MirrorMaker 2 in one of its clusters. It assumes that
// MirrorMaker creates its own topics and uses every feature that is not disabled.
func (c *Client) mirrorMaker() (needs []Requirement, err error) {
	clusters := strings.FieldsFunc(c.Setting("clusters"), func(r rune) bool { return r == ',' || r == ' ' })
	if !slices.Contains(clusters, c.Cluster) {
		return nil, fmt.Errorf("MirrorMaker needs different permissions in each cluster; select one of %s", strings.Join(clusters, ", "))
	}
	for _, other := range clusters {
		if other == c.Cluster {
			continue
		}
		for _, m := range []flow{{c, other, c.Cluster}, {c, c.Cluster, other}} {
			more, err := m.needs()
			if err != nil {
				return nil, err
			}
			needs = append(needs, more...)
		}
	}
	seen := map[Requirement]bool{}
	return slices.DeleteFunc(needs, func(need Requirement) bool {
		again := seen[need]
		seen[need] = true
		return again
	}), nil
}

func (m flow) setting(name, otherwise string) string {
	return cmp.Or(m.Setting(m.from+"->"+m.to+"."+name), m.Setting(name), otherwise)
}

func (m flow) is(name, otherwise string) bool { return m.setting(name, otherwise) == "true" }

func (m flow) replicates() bool      { return m.Setting(m.from+"->"+m.to+".enabled") == "true" }
func (m flow) emitsHeartbeats() bool { return m.is("emit.heartbeats.enabled", "true") }

// sourceHasHeartbeats reports whether the source cluster has a heartbeat topic, which is then
// replicated too.
func (m flow) sourceHasHeartbeats() bool { return flow{m.Client, m.to, m.from}.emitsHeartbeats() }

func (m flow) needs() ([]Requirement, error) {
	var topics, groups []Pattern
	if m.replicates() {
		var unread, unknown error
		topics, unread = m.patterns(Topic, "topics", m.Reads)
		groups, unknown = m.patterns(Group, "groups", m.Groups)
		if err := errors.Join(unread, unknown); err != nil {
			return nil, err
		}
	}
	if m.Cluster == m.from {
		return m.atSource(topics, groups), nil
	}
	return m.atTarget(topics, groups)
}

func (m flow) atSource(topics, groups []Pattern) (needs []Requirement) {
	if !m.replicates() {
		return nil
	}
	if m.sourceHasHeartbeats() {
		topics = append(topics, literals(Topic, heartbeats)...)
	}
	needs = needed(Read, topics...)
	if m.is("sync.topic.configs.enabled", "true") {
		needs = append(needs, needed(DescribeConfigs, topics...)...)
	}
	if m.is("sync.topic.acls.enabled", "true") {
		needs = append(needs, needed(Describe, literals(Cluster, ClusterName)...)...)
	}
	if m.setting("offset-syncs.topic.location", "source") == "source" {
		needs = append(needs, m.own(m.internalTopic("mm2-offset-syncs", m.to))...)
	}
	return append(needs, needed(Describe, groups...)...)
}

func (m flow) atTarget(topics, groups []Pattern) (needs []Requirement, err error) {
	if !m.replicates() && !m.emitsHeartbeats() {
		return nil, nil
	}
	needs = append(needed(Read, literals(Group, m.setting("group.id", m.from+"-mm2"))...), m.own(m.store("config"), m.store("offset"), m.store("status"))...)
	if m.emitsHeartbeats() {
		needs = append(needs, needed(Write|Create, literals(Topic, heartbeats)...)...)
	}
	if !m.replicates() {
		return needs, nil
	}
	copied, err := m.remoteTopics(topics)
	if err != nil {
		return nil, err
	}
	needs = append(needs, needed(Alter, copied...)...) // to add partitions
	made := copied
	if m.sourceHasHeartbeats() {
		made = append(slices.Clone(made), literals(Topic, m.from+m.separator()+heartbeats)...)
	}
	needs = append(needs, needed(Write|Create, made...)...)
	if m.is("sync.topic.configs.enabled", "true") {
		needs = append(needs, needed(AlterConfigs, made...)...)
	}
	if m.is("sync.topic.acls.enabled", "true") {
		needs = append(needs, needed(Alter, literals(Cluster, ClusterName)...)...)
	}
	if m.setting("offset-syncs.topic.location", "source") == "target" {
		needs = append(needs, m.own(m.internalTopic("mm2-offset-syncs", m.from))...)
	}
	if m.is("emit.checkpoints.enabled", "true") {
		needs = append(needs, m.own(m.internalTopic(m.from, "checkpoints"))...)
	}
	if m.is("sync.group.offsets.enabled", "false") {
		needs = append(needs, needed(Read, slices.Concat(copied, groups)...)...)
	}
	return needs, nil
}

// own returns the requirements for MirrorMaker's internal topics.
func (m flow) own(names ...string) []Requirement {
	return needed(Read|Write|Create, literals(Topic, names...)...)
}

// store returns the name of one of the Connect worker's storage topics.
func (m flow) store(of string) string {
	names := map[string]string{"config": "mm2-configs", "offset": "mm2-offsets", "status": "mm2-status"}
	return m.setting(of+".storage.topic", names[of]+"."+m.from+".internal")
}

// internalTopic returns the name that the replication policy gives an internal topic.
func (m flow) internalTopic(words ...string) string {
	separator := m.separator()
	if !m.is("replication.policy.internal.topic.separator.enabled", "true") {
		separator = "."
	}
	return strings.Join(append(words, "internal"), separator)
}

func (m flow) separator() string { return m.setting("replication.policy.separator", ".") }

// remoteTopics maps source topics to their names in the target cluster.
func (m flow) remoteTopics(topics []Pattern) (copied []Pattern, err error) {
	prefix := m.from + m.separator()
	policy := m.setting("replication.policy.class", "DefaultReplicationPolicy")
	switch policy[strings.LastIndexByte(policy, '.')+1:] {
	case "DefaultReplicationPolicy":
	case "IdentityReplicationPolicy":
		prefix = ""
	default:
		return nil, fmt.Errorf("cannot determine how %s names replicated topics", policy)
	}
	for _, topic := range topics {
		if topic.everything() && prefix != "" {
			topic = Pattern{Topic, prefix, true}
		} else {
			topic.Name = prefix + topic.Name
		}
		copied = append(copied, topic)
	}
	return copied, nil
}

// expression matches the topic and group regular expressions that an ACL can express: an exact name
// or a prefix.
var expression = regexp.MustCompile(`^([a-zA-Z0-9._-]*?)(\.\*)?$`)

// patterns converts a property's list of regular expressions to patterns. explicit names take
// precedence.
func (m flow) patterns(resource Resource, property string, explicit []string) (patterns []Pattern, err error) {
	if len(explicit) > 0 {
		return literals(resource, explicit...), nil
	}
	for text := range strings.SplitSeq(m.setting(property, ".*"), ",") {
		text = strings.TrimSpace(text)
		parts := expression.FindStringSubmatch(strings.ReplaceAll(text, `\.`, "."))
		switch {
		case parts == nil:
			return nil, fmt.Errorf("cannot determine which %s match %s->%s.%s: %s", property, m.from, m.to, property, text)
		case parts[1] == "" && parts[2] != "":
			patterns = append(patterns, Pattern{Resource: resource, Name: Anything})
		case text != "":
			patterns = append(patterns, Pattern{resource, parts[1], parts[2] != ""})
		}
	}
	return patterns, nil
}
