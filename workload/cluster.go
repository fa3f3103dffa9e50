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

// HasLocalQuorum reports whether the node finds its quorum on localhost, so that other nodes with the
// same config form clusters of their own.
func (p *Process) HasLocalQuorum() bool {
	return strings.Contains(p.Cluster(), "localhost:") || strings.Contains(p.Cluster(), "127.0.0.1:")
}
