package workload

import "strings"

// clusterProperties identify a Kafka node's metadata quorum, in order of precedence.
var clusterProperties = []string{"controller.quorum.voters", "controller.quorum.bootstrap.servers", "zookeeper.connect"}

// Cluster returns the node's quorum config as written, or "" if it is unknown. Nodes of one cluster may
// spell it differently.
func (p *Process) Cluster() string {
	for _, property := range clusterProperties {
		if setting, _ := p.Property(property); setting.Known && strings.TrimSpace(setting.Value) != "" {
			return property + "=" + strings.Join(strings.Fields(setting.Value), "")
		}
	}
	return ""
}
