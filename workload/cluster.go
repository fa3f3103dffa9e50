package workload

import "strings"

// clusterProperties identify a Kafka node's metadata quorum, in order of precedence.
var clusterProperties = []string{"controller.quorum.voters", "controller.quorum.bootstrap.servers", "zookeeper.connect"}

// Cluster returns a key that is equal for the nodes of one cluster and differs between clusters. It
// returns "" if the quorum config is unknown.
func (p *Process) Cluster() string {
	for _, property := range clusterProperties {
		if setting, _ := p.Property(property); setting.Known && strings.TrimSpace(setting.Value) != "" {
			return property + "=" + strings.Join(strings.Fields(setting.Value), "")
		}
	}
	return ""
}
