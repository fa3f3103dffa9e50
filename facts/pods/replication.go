package pods

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// replicationFacts describe a broker's replication settings. They only cover the worst problem, so
// that it is reported once.
var replicationFacts = []facts.Row{
	facts.Text("copies", []string{"", "unplaceable", "unwritable", "barely", "single"},
		"the worst replication problem: unplaceable if the replication factor exceeds the number of brokers, unwritable if it is below min.insync.replicas, barely if they are equal so that a restart blocks writes with acks=all, and single if it is 1 with several brokers; empty if there is none or it is unknown",
		func(p *process) any { return p.replication().problem }, (*process).copiesPlace),
	facts.Text("copied", nil,
		"the affected data, such as new topics; empty if there is no problem",
		(*process).copied, (*process).copiesPlace),
	facts.Boolean("copies_new_topics",
		"whether only new topics are affected, which can override the replication factor",
		func(p *process) any { return p.replication().property == defaultFactorProperty }, (*process).copiesPlace),
	facts.Number("copy_count",
		"the replication factor of the affected data",
		func(p *process) any { return p.replication().copies }, (*process).copiesPlace),
	facts.Number("copies_in_sync",
		"the minimum number of in-sync replicas for writes to it with acks=all",
		func(p *process) any { return p.replication().inSync }, (*process).copiesInSyncPlace),
	facts.Text("copies_in_sync_property", nil,
		"the property that sets that minimum, such as min.insync.replicas; empty if there is no problem",
		func(p *process) any { return p.replication().inSyncProperty }, (*process).copiesInSyncPlace),
	facts.Number("copies_to_keep",
		"a replication factor that fixes the problem: 3, or the number of brokers if lower; 0 if there is no automatic fix",
		(*process).copiesToKeep, (*process).copiesPlace),
	facts.Number("brokers",
		"the minimum number of brokers in the cluster, based on this process; 0 if unknown",
		func(p *process) any { return p.brokerCount() }, (*process).container),
}

// The broker-wide replication properties.
const (
	defaultFactorProperty = "default.replication.factor"
	minISRProperty        = "min.insync.replicas"
)

// replicatedData lists each kind of replicated data with its properties and Kafka's defaults
// (ReplicationConfigs, ServerLogConfigs, GroupCoordinatorConfig and TransactionLogConfig in
// apache/kafka).
var replicatedData = []struct {
	what, copies, inSync string
	defaultFactor, needs int
}{
	{"consumer offsets", "offsets.topic.replication.factor", minISRProperty, 3, 1},
	{"transactions", "transaction.state.log.replication.factor", "transaction.state.log.min.isr", 3, 2},
	{"new topics", defaultFactorProperty, minISRProperty, 1, 1},
}

// recommendedReplicas tolerates a restart while another broker is down.
const recommendedReplicas = 3

// brokerCount returns the workload's replicas or, for combined nodes, the number of voters if that
// is higher.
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

// replication is a replication problem and the data that it affects.
type replication struct {
	problem string
	what    []string
	// The relevant properties and their values.
	property, inSyncProperty string
	copies, inSync           int
}

// replicationProblems lists the possible problems, worst first.
var replicationProblems = []string{"unplaceable", "unwritable", "barely", "single"}

func (p *process) replication() replication {
	if p.cache.replication == nil {
		found := p.findReplication()
		p.cache.replication = &found
	}
	return *p.cache.replication
}

// findReplication returns the worst problem and all data that has it.
func (p *process) findReplication() (worst replication) {
	brokers := p.brokerCount()
	if brokers == 0 {
		return worst
	}
	severity := len(replicationProblems)
	for _, each := range replicatedData {
		copies, ok := p.countOf(each.copies, each.defaultFactor)
		needs, known := p.countOf(each.inSync, each.needs)
		if !ok {
			continue
		}
		trouble := p.replicationProblem(copies, needs, known, brokers)
		switch found := slices.Index(replicationProblems, trouble); {
		case found < 0 || found > severity:
		case found < severity:
			severity = found
			worst = replication{problem: trouble, what: []string{each.what}, property: each.copies, inSyncProperty: each.inSync, copies: copies, inSync: needs}
		default:
			worst.what = append(worst.what, each.what)
		}
	}
	return worst
}

func (p *process) replicationProblem(copies, needs int, known bool, brokers int) string {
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

// hasAllBrokers reports whether the manifests hold the workload's quorum, and no other known
// workload may have brokers of its cluster. It is false under an operator, which may run more brokers
// elsewhere.
func (p *process) hasAllBrokers() bool {
	if p.Distribution.Owner != nil || p.described != nil || !p.Controller && !p.hasQuorumInManifests() {
		return false
	}
	for _, sameCluster := range p.otherBrokers {
		if sameCluster != mesh.No {
			return false
		}
	}
	return true
}

// hasQuorumInManifests reports whether a known workload runs a ZooKeeper server or controller of this
// broker. In a cluster, other workloads are not listed, so this is only true for files.
func (p *process) hasQuorumInManifests() bool {
	return p.Pod != p.Root && slices.ContainsFunc(p.brokerConfig().Quorum(), func(member broker.Member) bool {
		host, known := p.resolve(member.Host)
		return known == surroundings.Found && host.Namespace == p.Object.Namespace && p.fleet.selected(host.Service)
	})
}

// countOf returns a property's value as a positive integer, or fallback if it is unset. known is
// false if the value is invalid, unknown or may be set elsewhere.
func (p *process) countOf(property string, defaultFactor int) (count int, known bool) {
	setting, set := p.Property(property)
	if !set {
		return defaultFactor, p.Complete()
	}
	count, err := strconv.Atoi(strings.TrimSpace(setting.Value))
	return count, setting.Known && err == nil && count > 0
}

func (p *process) copied() any {
	what := p.replication().what
	if len(what) < 2 {
		return strings.Join(what, "")
	}
	last := len(what) - 1
	return strings.Join(what[:last], ", ") + " and " + what[last]
}

func (p *process) copiesToKeep() any {
	found := p.replication()
	if found.problem == "unplaceable" && !p.Controller {
		return 0 // such brokers often have a file each, and the others may not be among the inputs
	}
	if most := min(p.brokerCount(), recommendedReplicas); found.problem == "unplaceable" || found.problem != "" && most > found.inSync {
		return most
	}
	return 0
}

func (p *process) copiesPlace() facts.Place {
	if property := p.replication().property; property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}

func (p *process) copiesInSyncPlace() facts.Place {
	if property := p.replication().inSyncProperty; property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}
