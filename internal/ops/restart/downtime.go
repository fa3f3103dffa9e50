package restart

import (
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/strs"
)

// Downtime says which outages the user accepts, among those that waiting cannot avoid. It is the value
// of --allow-downtime, and the zero value accepts none.
type Downtime struct {
	// all covers every topic, and also the quorums.
	all    bool
	topics []string
}

var topicName = regexp.MustCompile(`^[a-zA-Z0-9._-]{1,249}$`)

// Set takes a boolean, or adds a list of topics. A trailing comma makes a topic of a name like "true".
func (d *Downtime) Set(text string) error {
	if all, err := strconv.ParseBool(text); err != nil {
		for topic := range strings.SplitSeq(strings.TrimSuffix(text, ","), ",") {
			if !topicName.MatchString(topic) {
				return fmt.Errorf("%q is not a topic name; pass true, false, or exact names such as scratch,logs", topic)
			}
			d.topics = append(d.topics, topic)
		}
	} else if d.all = all; !all {
		d.topics = nil
	}
	if d.all && len(d.topics) > 0 {
		return errors.New("the flag is given both with and without topics; keep one of the two")
	}
	return nil
}

func (d *Downtime) String() string {
	if len(d.topics) > 0 {
		return strings.Join(d.topics, ",")
	}
	return strconv.FormatBool(d.all)
}

// Type makes help show the flag as one that needs no value.
func (*Downtime) Type() string { return "bool" }

// IsBoolFlag implements an optional interface of pflag.
func (*Downtime) IsBoolFlag() bool { return true }

// AllowsAll reports whether the flag was given without topics.
func (d *Downtime) AllowsAll() bool { return d.all }

func (d *Downtime) allows(topic string) bool { return d.all || slices.Contains(d.topics, topic) }

// outage is what restarting some pods causes, however long one waits.
type outage struct {
	quorums []string
	// topics describes those that cannot spare a replica, by name.
	topics map[string]string
	// ephemeral is one of the pods that have no persistent volume.
	ephemeral string
}

func (s *state) outage(pending []*member) (o outage) {
	pending = slices.DeleteFunc(slices.Clone(pending), func(m *member) bool { return !m.running() })
	for _, n := range pending {
		for _, cause := range []string{s.ensembleDowntime(n), s.quorumDowntime(n)} {
			if cause != "" && !slices.Contains(o.quorums, cause) {
				o.quorums = append(o.quorums, cause)
			}
		}
		if o.ephemeral == "" && !n.persistent() {
			o.ephemeral = n.Name
		}
	}
	o.topics = s.partitionDowntime(pending)
	return o
}

// split returns the part of an outage that is allowed, and the rest.
func (o outage) split(d *Downtime) (allowed, rest outage) {
	if d.all {
		return o, outage{}
	}
	allowed, rest = outage{nil, map[string]string{}, o.ephemeral}, outage{o.quorums, map[string]string{}, o.ephemeral}
	for topic, why := range o.topics {
		if d.allows(topic) {
			allowed.topics[topic] = why
		} else {
			rest.topics[topic] = why
		}
	}
	return allowed, rest
}

func (o outage) causes() []string {
	causes := slices.Clone(o.quorums)
	if len(o.topics) > 0 {
		causes = append(causes, fmt.Sprintf("the replication factor is not above min.insync.replicas for %s: %s",
			strs.Count(len(o.topics), "topic"), some(slices.Sorted(maps.Values(o.topics)))))
	}
	if len(causes) > 0 && o.ephemeral != "" {
		causes = append(causes, o.ephemeral+" has no persistent volume, so data that only it holds will be lost")
	}
	return causes
}

// refuseDowntime fails if restarting a pending pod causes an outage that is not allowed.
func (r *Restarter) refuseDowntime(g *group, s *state) error {
	allowed := &r.options.AllowDowntime
	_, rest := s.outage(s.inOrder(g.targets)).split(allowed)
	causes := rest.causes()
	if len(causes) == 0 {
		return nil
	}
	value := " without topics"
	switch topics := slices.Sorted(slices.Values(slices.AppendSeq(slices.Clone(allowed.topics), maps.Keys(rest.topics)))); {
	case len(rest.quorums) > 0:
	case len(rest.topics) > maxNamed:
		value = "=TOPIC,... for some topics, or --allow-downtime for all"
	default:
		value = "=" + strings.Join(topics, ",")
		if _, err := strconv.ParseBool(value[1:]); err == nil {
			value += ","
		}
	}
	return stopped("restarting %s causes downtime that waiting cannot avoid:\n  %s\nFix the cause, or pass --allow-downtime%s", g, strings.Join(causes, "\n  "), value)
}
