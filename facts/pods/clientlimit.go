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

// clientLimitTable holds the facts about a line in a client limits file.
var clientLimitTable = []facts.Row{
	facts.Text("subject", []string{string(facts.ClientLimit)},
		"the subject name (constant)",
		func(*clientLimit) any { return string(facts.ClientLimit) }, (*clientLimit).place),
	facts.Text("container", nil,
		"the name of the container whose broker reads the file",
		(*clientLimit).containerName, (*clientLimit).place),
	facts.Boolean("mistaken",
		"whether the broker cannot parse the line as a limit",
		func(l *clientLimit) any { return l.Mistake != "" }, (*clientLimit).place),
	facts.Text("mistake", nil,
		"the parse error and how to fix it; empty for a valid line",
		func(l *clientLimit) any { return l.Mistake }, (*clientLimit).place),
	facts.Text("client", nil,
		"the limited namespace (payments) or service account (payments/checkout); empty for an invalid line",
		(*clientLimit).client, (*clientLimit).place),
	facts.Text("client_exists", facts.Answers,
		"whether that namespace or service account exists; unknown unless the input includes it or has a complete listing, as written by sluice context export",
		func(l *clientLimit) any { return string(l.exists) }, (*clientLimit).place),
	facts.Number("minimum_consumer_rate",
		"the lowest consumer_byte_rate at which a batch of message.max.bytes fits in the broker's quota window; Kafka's defaults stand in for settings that are not visible",
		func(l *clientLimit) any { return l.minimumConsumerRate() }, (*clientLimit).place),
	facts.Boolean("stalls_consumers",
		"whether the line sets a consumer_byte_rate below that minimum",
		(*clientLimit).stallsConsumers, (*clientLimit).place),
}

// clientLimit is a line in a client limits file that a broker reads.
type clientLimit struct {
	*process
	identity.Limit
	exists mesh.Answer
}

// maxClientLimits is the maximum number of lines checked per file. Invalid lines are checked first.
const maxClientLimits = 512

// clientLimits appends the lines of the processes' limits files to all.
func (p *pod) clientLimits(ctx context.Context, all []facts.Instance, state surroundings.Surroundings) []facts.Instance {
	for _, one := range p.processes {
		if one.limits == nil || one.limits.text == nil || one.limitsFile() == "unused" {
			continue
		}
		lines := identity.ReadLimits(one.limits.text.Value)
		slices.SortStableFunc(lines, func(a, b identity.Limit) int { return cmp.Compare(validLast(a), validLast(b)) })
		for _, line := range lines[:min(len(lines), maxClientLimits)] {
			limit := &clientLimit{process: one, Limit: line, exists: mesh.Unknown}
			if line.Mistake == "" {
				limit.exists = clientExists(ctx, line, state)
			}
			all = append(all, limit)
		}
	}
	return all
}

func validLast(line identity.Limit) int {
	if line.Mistake == "" {
		return 1
	}
	return 0
}

// clientExists reports whether the limited client exists. For a namespace it looks for the default
// service account, which every namespace has.
func clientExists(ctx context.Context, line identity.Limit, state surroundings.Surroundings) mesh.Answer {
	if _, known := state.Namespace(ctx, line.Namespace); line.Account == "" && known == surroundings.Found {
		return mesh.Yes
	}
	return facts.AccountExists(ctx, line.Namespace, cmp.Or(line.Account, "default"), state)
}

func (l *clientLimit) Named() facts.Subject { return facts.ClientLimit }

func (l *clientLimit) place() facts.Place {
	return facts.PlaceOf(script.Place{Node: l.limits.mounted.Mount, Text: l.limits.text, Offset: l.Offset})
}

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
