package restart

import (
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/internal/strs"
)

// minVoters is the smallest quorum that has a majority without one of them.
const minVoters = 3

// needed returns how many other voters must be up while one restarts. With too few voters, that is
// all the others.
func needed(voters int) int { return min(voters/2+1, voters-1) }

// isVoter reports whether a Kafka node is a voter, or may be.
func (s *state) isVoter(n *member) bool {
	quorum := s.quorumOf(n)
	if id, known := n.nodeID(quorum); quorum != nil && known && n.view != nil {
		return slices.Contains(quorum.Voters, id)
	}
	return n.roles.has(controller)
}

// quorumObstacles requires a KRaft leader, and a majority without n.
func (s *state) quorumObstacles(n *member) []string {
	quorum := s.quorumOf(n)
	if quorum == nil {
		return []string{s.quorumUnknown()}
	}
	others, need := len(quorum.CaughtUp), len(quorum.Voters)/2+1
	if s.isVoter(n) {
		need = needed(len(quorum.Voters))
		if !s.lagsQuorum(n) {
			others--
		}
	}
	if others >= need {
		return nil
	}
	why := fmt.Sprintf("without %s, the KRaft quorum would lack a majority: of the voters %v, only %v are caught up", n.Name, quorum.Voters, quorum.CaughtUp)
	if _, known := s.voterID(n); !known && s.isVoter(n) && others+1 >= need {
		why += fmt.Sprintf("; the node ID of %s is unknown, so if it is the voter that lags, delete the pod yourself", n.Name)
	}
	return []string{why}
}

// voterID returns the voter that a pod is known to be. Pods that share a config can seem to have one
// ID, if something that Sluice cannot read overrides it.
func (s *state) voterID(n *member) (id int32, known bool) {
	quorum := s.quorumOf(n)
	if id, known = n.nodeID(quorum); quorum == nil || !known || !slices.Contains(quorum.Voters, id) {
		return 0, false
	}
	return id, n.view != nil || n.roles.has(controller) && !slices.ContainsFunc(s.with(controller), func(m *member) bool {
		other, known := m.nodeID(quorum)
		return m != n && known && other == id
	})
}

// lagsQuorum reports whether a pod is known to be a voter that is not caught up. The majority does not
// depend on it.
func (s *state) lagsQuorum(n *member) bool {
	id, known := s.voterID(n)
	return known && !slices.Contains(s.quorumOf(n).CaughtUp, id)
}

func (s *state) quorumUnknown() string {
	for _, m := range s.members {
		if m.quorumErr != nil {
			return "the state of the KRaft quorum is unknown: " + noAnswer(m, m.quorumErr)
		}
	}
	return "the state of the KRaft quorum is unknown, because no node answers"
}

func (s *state) quorumDowntime(n *member) string {
	if quorum := s.quorumOf(n); quorum != nil && s.isVoter(n) && len(quorum.Voters) < minVoters {
		return fmt.Sprintf("the KRaft quorum has %s, and needs %d to keep a majority while one restarts", strs.Count(len(quorum.Voters), "voter"), minVoters)
	}
	return ""
}

func (s *state) notCaughtUp(n *member) []string {
	quorum := s.quorumOf(n)
	if quorum == nil {
		return []string{s.quorumUnknown()}
	}
	id, known := n.nodeID(quorum)
	for _, voter := range quorum.Voters {
		if (!known || voter == id) && !slices.Contains(quorum.CaughtUp, voter) {
			return []string{fmt.Sprintf("voter %d has not caught up with the KRaft leader", voter)}
		}
	}
	return nil
}

func votes(m *member) bool  { return m.mode == "leader" || m.mode == "follower" }
func serves(m *member) bool { return votes(m) || m.mode == "observer" || m.mode == "standalone" }

func notServing(m *member) string {
	if m.zooKeeperErr != nil {
		return noAnswer(m, m.zooKeeperErr)
	}
	return m.Name + " has not joined a ZooKeeper quorum"
}

// ensembleSize returns the number of ZooKeeper voters. The config counts those outside this
// Kubernetes cluster too. If it is unknown, every pod that is not an observer counts.
func (s *state) ensembleSize() (configured int) {
	pods := map[string]bool{}
	for _, set := range s.sets {
		if set.roles.has(zooKeeper) {
			for _, name := range set.podNames() {
				pods[name] = true
			}
		}
	}
	for _, m := range s.with(zooKeeper) {
		configured, pods[m.Name] = max(configured, len(m.ensemble)), true
		if m.mode == "observer" {
			delete(pods, m.Name)
		}
	}
	// A config with fewer servers than vote is outdated, as after a dynamic reconfiguration.
	if voting := len(slices.DeleteFunc(s.with(zooKeeper), func(m *member) bool { return !votes(m) })); configured == 0 || voting > configured {
		return len(pods)
	}
	return configured
}

// ensembleDown reports whether every running ZooKeeper server answers that it has no quorum.
func (s *state) ensembleDown() bool {
	return !slices.ContainsFunc(s.with(zooKeeper), func(m *member) bool { return serves(m) || m.zooKeeperErr != nil && m.running() })
}

// ensembleObstacles requires a majority of ZooKeeper voters without n.
func (s *state) ensembleObstacles(n *member) (all []string) {
	if s.ensembleDown() {
		return []string{"ZooKeeper has no quorum; if it cannot form one without a restart, pass --allow-downtime without topics"}
	}
	if n.zooKeeperErr != nil {
		all = append(all, notServing(n))
	}
	others, voters := 0, s.ensembleSize()
	var idle []string
	for _, m := range s.with(zooKeeper) {
		if m != n && votes(m) {
			others++
		} else if m != n && !serves(m) {
			idle = append(idle, notServing(m))
		}
	}
	if n.mode != "standalone" && others < needed(voters) {
		all = append(append(all, idle...), fmt.Sprintf("without %s, only %d of %d ZooKeeper voters are known to serve", n.Name, others, voters))
	}
	return all
}

func (s *state) ensembleDowntime(n *member) string {
	switch voters := s.ensembleSize(); {
	case n.mode == "standalone":
		return "ZooKeeper runs as a single server"
	case n.roles.has(zooKeeper) && n.mode != "observer" && voters < minVoters:
		return fmt.Sprintf("ZooKeeper has %s, and needs %d to keep a majority while one restarts", strs.Count(voters, "voter"), minVoters)
	default:
		return ""
	}
}
