package operator

import (
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/verdict"
)

// pravega is Pravega's ZooKeeper operator.
type pravega struct{ podsOnly }

func (pravega) RollCommand(owner *catalogue.Owner, parent verdict.Object, _ catalogue.Role) string {
	if owner.Resource != "ZookeeperCluster" {
		return ""
	}
	return kubectl(parent, "patch zookeepercluster "+parent.Name+` --type merge -p '{"spec":{"triggerRollingRestart":true}}'`)
}
