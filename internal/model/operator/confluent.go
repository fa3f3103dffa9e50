package operator

import (
	"fmt"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/verdict"
)

// confluent is Confluent for Kubernetes.
type confluent struct{ podsOnly }

func (confluent) RollCommand(owner *catalogue.Owner, parent verdict.Object, role catalogue.Role) string {
	switch {
	case owner.Operator != "Confluent for Kubernetes":
		return ""
	case role == catalogue.ZooKeeper:
		return kubectl(parent, "rollout restart statefulset/"+parent.Name)
	default:
		return fmt.Sprintf("# give kafkacluster-manual-roll a new value in %s of the %s %s", owner.Annotations, owner.Resource, parent.Name)
	}
}
