package restart

import (
	"cmp"
	"maps"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/kafka"
)

// nodeID returns a Kafka node's ID: from its own answer, its config, or the voter that has its name.
// A wrong ID could cost the quorum its majority, so it is unknown if these are ambiguous or disagree.
func (m *member) nodeID(quorum *kafka.Quorum) (id int32, known bool) {
	if m.view != nil {
		return m.view.Broker, true
	}
	hosts := map[int32]string{}
	var configured []int32
	if m.workload != nil {
		for _, process := range m.workload.Processes {
			voters, _ := process.Property("controller.quorum.voters")
			for voter := range strings.SplitSeq(voters.Value, ",") {
				text, address, _ := strings.Cut(voter, "@")
				if id, ok := parseID(text); ok {
					hosts[id], _, _ = strings.Cut(address, ":")
				}
			}
			setting, _ := process.Property("node.id")
			if id, ok := parseID(setting.Value); ok && setting.Known {
				configured = append(configured, id)
			}
		}
	}
	maps.Copy(hosts, cmp.Or(quorum, &kafka.Quorum{}).Hosts)
	named := m.namesakes(hosts)
	switch {
	case len(configured) == 1 && (len(named) == 0 || slices.Contains(named, configured[0])):
		return configured[0], true
	case len(configured) == 0 && len(named) == 1:
		return named[0], true
	default:
		return 0, false
	}
}

func parseID(text string) (int32, bool) {
	number, err := strconv.ParseInt(strings.TrimSpace(text), 10, 32)
	return int32(number), err == nil
}

// namesakes returns the voters whose host may be the pod. A quorum that spans namespaces or Kubernetes
// clusters can have several pods of one name.
func (m *member) namesakes(hosts map[int32]string) (ids []int32) {
	for id, host := range hosts {
		labels := strings.Split(host, ".")
		if svc := slices.Index(labels, "svc"); labels[0] == m.Name && (svc < 1 || labels[svc-1] == m.Namespace) {
			ids = append(ids, id)
		}
	}
	return ids
}
