package pods

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
)

// copyFacts are the facts about how many copies of its data a broker keeps. They speak of the worst that
// is found, so that each is said once.
var copyFacts = []facts.Row{
	facts.Text("copies", []string{"", "unplaceable", "unwritable", "barely", "single"},
		"what is wrong with how many copies brokers keep: more than there are brokers; fewer than have to be in sync for a write with acks=all, or just as many, so that a restart stops such writes; or a single one on several brokers; empty where nothing is, or where that cannot be seen",
		(*process).copiesTrouble, (*process).copiesPlace),
	facts.Text("copied", nil,
		"of what these copies are, as in new topics; empty otherwise",
		(*process).copied, (*process).copiesPlace),
	facts.Boolean("copies_new_topics",
		"whether these copies are those of new topics alone, which may name another number",
		(*process).copiesNewTopics, (*process).copiesPlace),
	facts.Number("copy_count",
		"how many copies these are",
		(*process).copyCount, (*process).copiesPlace),
	facts.Number("copies_in_sync",
		"how many of them have to be in sync for a write with acks=all",
		(*process).copiesInSync, (*process).copiesInSyncPlace),
	facts.Number("copies_to_keep",
		"how many copies would do: three, or as many as there are brokers; 0 where that takes a decision",
		(*process).copiesToKeep, (*process).copiesPlace),
	facts.Number("brokers",
		"how many brokers the cluster has at least, as far as the process shows it; 0 where it does not",
		func(p *process) any { return p.brokerCount() }, (*process).container),
}

// The properties that say how many copies there are, and how many have to be in sync.
const (
	defaultCopies = "default.replication.factor"
	inSync        = "min.insync.replicas"
)

// kept are the data of a broker with the properties of their copies, and Kafka's own defaults
// (ReplicationConfigs, ServerLogConfigs, GroupCoordinatorConfig and TransactionLogConfig of apache/kafka).
var kept = []struct {
	what, copies, inSync string
	byItself, needs      int
}{
	{"the offsets of groups", "offsets.topic.replication.factor", inSync, 3, 1},
	{"transactions", "transaction.state.log.replication.factor", "transaction.state.log.min.isr", 3, 2},
	{"new topics", defaultCopies, inSync, 1, 1},
}

// enoughCopies outlast a restart while another broker is down.
const enoughCopies = 3

// brokerCount counts the pods of the workload, or the voters where each is a broker as well.
func (p *process) brokerCount() int {
	if p.Role != catalogue.Broker {
		return 0
	}
	count := int(p.replicas())
	if p.Controller {
		count = max(count, p.voters())
	}
	return count
}

// copying is what is wrong with the copies of some data.
type copying struct {
	trouble string
	what    []string
	// The properties that say it, and their numbers.
	property, inSyncProperty string
	copies, inSync           int
}

// copyTroubles are what can be wrong, the worst first.
var copyTroubles = []string{"unplaceable", "unwritable", "barely", "single"}

func (p *process) copying() copying {
	if p.seen.copying == nil {
		found := p.findCopying()
		p.seen.copying = &found
	}
	return *p.seen.copying
}

// findCopying finds the worst, and of all data that it is so of.
func (p *process) findCopying() (worst copying) {
	brokers := p.brokerCount()
	if brokers == 0 {
		return worst
	}
	severity := len(copyTroubles)
	for _, each := range kept {
		copies, ok := p.countOf(each.copies, each.byItself)
		needs, known := p.countOf(each.inSync, each.needs)
		if !ok {
			continue
		}
		trouble := p.troubleOf(copies, needs, known, brokers)
		switch found := slices.Index(copyTroubles, trouble); {
		case found < 0 || found > severity:
		case found < severity:
			severity = found
			worst = copying{trouble: trouble, what: []string{each.what}, property: each.copies, inSyncProperty: each.inSync, copies: copies, inSync: needs}
		default:
			worst.what = append(worst.what, each.what)
		}
	}
	return worst
}

func (p *process) troubleOf(copies, needs int, known bool, brokers int) string {
	switch {
	case copies > brokers && p.hasAllBrokers():
		return "unplaceable"
	case known && copies < needs:
		return "unwritable"
	case brokers == 1:
		return ""
	case copies == 1:
		return "single"
	case known && copies == needs:
		return "barely"
	default:
		return ""
	}
}

// hasAllBrokers reports whether the workload is all that can be seen of its cluster, and has controllers of
// its own. An operator may have more brokers elsewhere.
func (p *process) hasAllBrokers() bool {
	if !p.Controller || p.Distribution.Owner != nil || p.described != nil {
		return false
	}
	cluster := p.Cluster()
	return !slices.ContainsFunc(p.fleet.servers(), func(other *process) bool {
		return other.Role == catalogue.Broker && other.Object != p.Object && other.Cluster() == cluster
	})
}

// countOf is the number that a property has, or Kafka's own where certainly nobody sets it.
func (p *process) countOf(property string, byItself int) (count int, known bool) {
	setting, set := p.Property(property)
	if !set {
		return byItself, p.Complete()
	}
	count, err := strconv.Atoi(strings.TrimSpace(setting.Value))
	return count, setting.Known && err == nil && count > 0
}

func (p *process) copiesTrouble() any { return p.copying().trouble }
func (p *process) copyCount() any     { return p.copying().copies }
func (p *process) copiesInSync() any  { return p.copying().inSync }

func (p *process) copied() any {
	what := p.copying().what
	if len(what) < 2 {
		return strings.Join(what, "")
	}
	last := len(what) - 1
	return strings.Join(what[:last], ", ") + " and " + what[last]
}

func (p *process) copiesNewTopics() any { return p.copying().property == defaultCopies }

func (p *process) copiesToKeep() any {
	found := p.copying()
	if most := min(p.brokerCount(), enoughCopies); found.trouble == "unplaceable" || found.trouble != "" && most > found.inSync {
		return most
	}
	return 0
}

func (p *process) copiesPlace() facts.Place {
	if property := p.copying().property; property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}

func (p *process) copiesInSyncPlace() facts.Place {
	if property := p.copying().inSyncProperty; property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}
