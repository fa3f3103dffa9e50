package restart

import (
	"fmt"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/strs"
)

// partitionsOf calls do with each partition that has a replica on the broker n, as every broker sees
// it. Brokers can differ, because their metadata lags and each has its own default min.insync.replicas.
// inSync is the part of the ISR that is up.
func (s *state) partitionsOf(n *member, do func(p *kafka.Partition, inSync []int32)) {
	for _, m := range s.members {
		if n.view == nil || m.view == nil || !sameCluster(n, m) {
			continue
		}
		for i := range m.view.Partitions {
			if p := &m.view.Partitions[i]; slices.Contains(p.Replicas, n.view.Broker) {
				do(p, slices.DeleteFunc(slices.Clone(p.ISR), func(id int32) bool { return p.Leader < 0 || !slices.Contains(m.view.Live, id) }))
			}
		}
	}
}

// partitionObstacles requires an answer from every broker, and min.insync.replicas without n.
func (s *state) partitionObstacles(n *member) (all []string) {
	for _, m := range s.with(broker) {
		// An unavailable pod is an obstacle already.
		if m.viewErr != nil && (m == n || m.unavailable() == "") {
			all = append(all, noAnswer(m, m.viewErr))
		}
	}
	blocking := map[string]string{}
	s.partitionsOf(n, func(p *kafka.Partition, inSync []int32) {
		others := slices.DeleteFunc(slices.Clone(inSync), func(id int32) bool { return id == n.view.Broker })
		// With too few replicas, downtime is shortest if all the others are in sync.
		if len(others) < min(p.MinISR, len(p.Replicas)-1) {
			blocking[p.String()] = fmt.Sprintf("%s (ISR %v, min %d)", p, inSync, p.MinISR)
		}
	})
	if len(blocking) > 0 {
		all = append(all, fmt.Sprintf("without %s (broker %d), %s would be below min.insync.replicas: %s",
			n.Name, n.view.Broker, strs.Count(len(blocking), "partition"), some(slices.Sorted(maps.Values(blocking)))))
	}
	return all
}

// partitionDowntime describes the topics that cannot spare a replica, by name.
func (s *state) partitionDowntime(pending []*member) map[string]string {
	topics := map[string]string{}
	for _, n := range pending {
		s.partitionsOf(n, func(p *kafka.Partition, _ []int32) {
			if len(p.Replicas) <= p.MinISR {
				topics[p.Topic] = fmt.Sprintf("%s (replication factor %d, min %d)", p.Topic, len(p.Replicas), p.MinISR)
			}
		})
	}
	return topics
}

// lagging returns the partitions whose ISR lacks the broker n.
func (s *state) lagging(n *member) map[string]bool {
	all := map[string]bool{}
	s.partitionsOf(n, func(p *kafka.Partition, inSync []int32) {
		if !slices.Contains(inSync, n.view.Broker) {
			all[p.String()] = true
		}
	})
	return all
}

func (s *state) notInSync(n *member, excused map[string]bool) []string {
	if n.viewErr != nil {
		return []string{noAnswer(n, n.viewErr)}
	}
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(s.lagging(n))), func(name string) bool { return excused[name] })
	if len(names) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("%s is not in the ISR of %s: %s", n.Name, strs.Count(len(names), "partition"), some(names))}
}

// shouldLead returns the partitions that prefer the broker as their leader and could have it, but
// have another.
func (m *member) shouldLead() []kafka.Partition {
	return slices.DeleteFunc(slices.Clone(m.view.Partitions), func(p kafka.Partition) bool {
		own := m.view.Broker
		return len(p.Replicas) == 0 || p.Replicas[0] != own || p.Leader == own || !slices.Contains(p.ISR, own)
	})
}
