package access

import (
	"cmp"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// heartbeats is the topic by which MirrorMakers show that they are there.
const heartbeats = "heartbeats"

// mirroring is what a MirrorMaker does from one cluster to another.
type mirroring struct {
	*Client
	from, to string
}

// mirrors are the needs of MirrorMaker 2 in one of its clusters. What it makes there it needs to
// make, and what its configuration does not turn off it tries.
func (c *Client) mirrors() (needs []Requirement, err error) {
	clusters := strings.FieldsFunc(c.Setting("clusters"), func(r rune) bool { return r == ',' || r == ' ' })
	if !slices.Contains(clusters, c.Cluster) {
		return nil, fmt.Errorf("MirrorMaker has other rights in each of its clusters: say which of %s is meant", strings.Join(clusters, ", "))
	}
	for _, other := range clusters {
		if other == c.Cluster {
			continue
		}
		for _, m := range []mirroring{{c, other, c.Cluster}, {c, c.Cluster, other}} {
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

func (m mirroring) setting(name, otherwise string) string {
	return cmp.Or(m.Setting(m.from+"->"+m.to+"."+name), m.Setting(name), otherwise)
}

func (m mirroring) is(name, otherwise string) bool { return m.setting(name, otherwise) == "true" }

func (m mirroring) copies() bool { return m.Setting(m.from+"->"+m.to+".enabled") == "true" }
func (m mirroring) beats() bool  { return m.is("emit.heartbeats.enabled", "true") }

// isShown says whether there are heartbeats in the cluster from which it copies, and which it copies, too.
func (m mirroring) isShown() bool { return mirroring{m.Client, m.to, m.from}.beats() }

func (m mirroring) needs() ([]Requirement, error) {
	var topics, groups []Pattern
	if m.copies() {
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

func (m mirroring) atSource(topics, groups []Pattern) (needs []Requirement) {
	if !m.copies() {
		return nil
	}
	if m.isShown() {
		topics = append(topics, called(Topic, heartbeats)...)
	}
	needs = needed(Read, topics...)
	if m.is("sync.topic.configs.enabled", "true") {
		needs = append(needs, needed(DescribeConfigs, topics...)...)
	}
	if m.is("sync.topic.acls.enabled", "true") {
		needs = append(needs, needed(Describe, called(Cluster, ClusterName)...)...)
	}
	if m.setting("offset-syncs.topic.location", "source") == "source" {
		needs = append(needs, m.own(m.inner("mm2-offset-syncs", m.to))...)
	}
	return append(needs, needed(Describe, groups...)...)
}

func (m mirroring) atTarget(topics, groups []Pattern) (needs []Requirement, err error) {
	if !m.copies() && !m.beats() {
		return nil, nil
	}
	needs = append(needed(Read, called(Group, m.setting("group.id", m.from+"-mm2"))...), m.own(m.store("config"), m.store("offset"), m.store("status"))...)
	if m.beats() {
		needs = append(needs, needed(Write|Create, called(Topic, heartbeats)...)...)
	}
	if !m.copies() {
		return needs, nil
	}
	copied, err := m.copied(topics)
	if err != nil {
		return nil, err
	}
	needs = append(needs, needed(Alter, copied...)...) // when there are more partitions
	made := copied
	if m.isShown() {
		made = append(slices.Clone(made), called(Topic, m.from+m.separator()+heartbeats)...)
	}
	needs = append(needs, needed(Write|Create, made...)...)
	if m.is("sync.topic.configs.enabled", "true") {
		needs = append(needs, needed(AlterConfigs, made...)...)
	}
	if m.is("sync.topic.acls.enabled", "true") {
		needs = append(needs, needed(Alter, called(Cluster, ClusterName)...)...)
	}
	if m.setting("offset-syncs.topic.location", "source") == "target" {
		needs = append(needs, m.own(m.inner("mm2-offset-syncs", m.from))...)
	}
	if m.is("emit.checkpoints.enabled", "true") {
		needs = append(needs, m.own(m.inner(m.from, "checkpoints"))...)
	}
	if m.is("sync.group.offsets.enabled", "false") {
		needs = append(needs, needed(Read, slices.Concat(copied, groups)...)...)
	}
	return needs, nil
}

// own are the needs of topics that MirrorMaker has for itself.
func (m mirroring) own(names ...string) []Requirement {
	return needed(Read|Write|Create, called(Topic, names...)...)
}

// store is the topic in which its worker of Connect keeps something.
func (m mirroring) store(of string) string {
	names := map[string]string{"config": "mm2-configs", "offset": "mm2-offsets", "status": "mm2-status"}
	return m.setting(of+".storage.topic", names[of]+"."+m.from+".internal")
}

// inner is the name of such a topic that the replication policy makes.
func (m mirroring) inner(words ...string) string {
	separator := m.separator()
	if !m.is("replication.policy.internal.topic.separator.enabled", "true") {
		separator = "."
	}
	return strings.Join(append(words, "internal"), separator)
}

func (m mirroring) separator() string { return m.setting("replication.policy.separator", ".") }

// copied are topics by the names that they have in the other cluster.
func (m mirroring) copied(topics []Pattern) (copied []Pattern, err error) {
	prefix := m.from + m.separator()
	policy := m.setting("replication.policy.class", "DefaultReplicationPolicy")
	switch policy[strings.LastIndexByte(policy, '.')+1:] {
	case "DefaultReplicationPolicy":
	case "IdentityReplicationPolicy":
		prefix = ""
	default:
		return nil, fmt.Errorf("how %s calls copied topics is not known", policy)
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

// expression is what a regular expression of topics or groups has to be to say the same as an ACL: a
// name, or the beginning of one.
var expression = regexp.MustCompile(`^([a-zA-Z0-9._-]*?)(\.\*)?$`)

// patterns are what a list of regular expressions speaks of, unless a person says it.
func (m mirroring) patterns(resource Resource, property string, said []string) (patterns []Pattern, err error) {
	if len(said) > 0 {
		return called(resource, said...), nil
	}
	for text := range strings.SplitSeq(m.setting(property, ".*"), ",") {
		text = strings.TrimSpace(text)
		parts := expression.FindStringSubmatch(strings.ReplaceAll(text, `\.`, "."))
		switch {
		case parts == nil:
			return nil, fmt.Errorf("which %s %s->%s.%s means is not known: %s", property, m.from, m.to, property, text)
		case parts[1] == "" && parts[2] != "":
			patterns = append(patterns, Pattern{Resource: resource, Name: Anything})
		case text != "":
			patterns = append(patterns, Pattern{resource, parts[1], parts[2] != ""})
		}
	}
	return patterns, nil
}
