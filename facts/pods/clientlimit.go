package pods

import (
	"cmp"
	"context"
	"slices"
	"strconv"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// clientLimitTable is the fact table of a line in a file with the limits of clients.
var clientLimitTable = []facts.Row{
	facts.Text("subject", []string{string(facts.ClientLimit)},
		"always the same",
		(*clientLimit).subject, (*clientLimit).place),
	facts.Text("container", nil,
		"the name of the container whose broker reads the file",
		(*clientLimit).containerName, (*clientLimit).place),
	facts.Boolean("mistaken",
		"whether the broker cannot take the line for a limit",
		(*clientLimit).mistaken, (*clientLimit).place),
	facts.Text("mistake", nil,
		"what is wrong with it, and what to write instead; empty otherwise",
		(*clientLimit).mistake, (*clientLimit).place),
	facts.Text("client", nil,
		"whom it limits: a namespace, as in payments, or a service account, as in payments/checkout; empty for a mistake",
		(*clientLimit).client, (*clientLimit).place),
	facts.Text("client_exists", facts.Answers,
		"whether there is such a namespace or service account; unknown unless documents describe it, or have all of a namespace or cluster, as sluice context export writes them",
		(*clientLimit).clientExists, (*clientLimit).place),
	facts.Number("minimum_consumer_rate",
		"the lowest consumer_byte_rate at which a batch of message.max.bytes fits in the broker's quota window; Kafka's defaults stand in for settings that are not visible",
		func(l *clientLimit) any { return l.minimumConsumerRate() }, (*clientLimit).place),
	facts.Boolean("stalls_consumers",
		"whether the line sets a consumer_byte_rate below that minimum",
		(*clientLimit).stallsConsumers, (*clientLimit).place),
}

// clientLimit is a line of a file with the limits of clients that a broker reads.
type clientLimit struct {
	*process
	identity.Limit
	exists mesh.Answer
}

// maxClientLimits bounds the lines of one file that are judged; those with mistakes go first.
const maxClientLimits = 512

// clientLimits finds the lines of the files that the processes read.
func (p *pod) clientLimits(ctx context.Context, all []facts.Instance, around surroundings.Surroundings) []facts.Instance {
	for _, one := range p.processes {
		if one.limits == nil || one.limits.text == nil || one.limitsFile() == "unused" {
			continue
		}
		lines := identity.ReadLimits(one.limits.text.Value)
		slices.SortStableFunc(lines, func(a, b identity.Limit) int { return cmp.Compare(good(a), good(b)) })
		for _, line := range lines[:min(len(lines), maxClientLimits)] {
			limit := &clientLimit{process: one, Limit: line, exists: mesh.Unknown}
			if line.Mistake == "" {
				limit.exists = clientExists(ctx, line, around)
			}
			all = append(all, limit)
		}
	}
	return all
}

func good(line identity.Limit) int {
	if line.Mistake == "" {
		return 1
	}
	return 0
}

// clientExists goes by the account default for a namespace, which has one as soon as it is there.
func clientExists(ctx context.Context, line identity.Limit, around surroundings.Surroundings) mesh.Answer {
	if _, known := around.Namespace(ctx, line.Namespace); line.Account == "" && known == surroundings.Found {
		return mesh.Yes
	}
	return facts.AccountExists(ctx, line.Namespace, cmp.Or(line.Account, "default"), around)
}

func (l *clientLimit) Named() facts.Subject { return facts.ClientLimit }

func (l *clientLimit) subject() any { return string(facts.ClientLimit) }
func (l *clientLimit) place() facts.Place {
	return facts.PlaceOf(script.Place{Node: l.limits.mounted.Mount, Text: l.limits.text, Offset: l.Offset})
}
func (l *clientLimit) mistaken() any     { return l.Mistake != "" }
func (l *clientLimit) mistake() any      { return l.Mistake }
func (l *clientLimit) clientExists() any { return string(l.exists) }

func (l *clientLimit) client() any {
	if l.Account == "" {
		return l.Namespace
	}
	return l.Namespace + "/" + l.Account
}

func (l *clientLimit) stallsConsumers() any {
	return l.ConsumerByteRate > 0 && l.ConsumerByteRate < float64(l.minimumConsumerRate())
}

// minimumConsumerRate mirrors ConsumerRate.java, which warns about limits that change at runtime.
func (l *clientLimit) minimumConsumerRate() int {
	number := func(property string, kafkaDefault int64) int64 {
		if value, err := strconv.ParseInt(l.textOf(property), 10, 32); err == nil {
			return value
		}
		return kafkaDefault
	}
	// The current window may have only just begun, so it does not count.
	seconds := max(1, (number("quota.window.num", 11)-1)*number("quota.window.size.seconds", 1))
	return int((number("message.max.bytes", 1048588) + seconds - 1) / seconds)
}
