package health

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// UserOperatorStopped is the code for an ACL that Strimzi's User Operator cannot read.
const UserOperatorStopped verdict.Code = "audit/user-operator-stopped"

// UnreadableACLs returns the problem of a Kafka cluster that has such ACLs.
func UnreadableACLs(namespace string, found operator.UnreadableACLs) Problem {
	return Problem{UserOperatorStopped, verdict.Error, strs.Printable(fmt.Sprintf(
		"Kafka in namespace %s has ACLs that stop Strimzi's User Operator (%d, such as %s); remove them with kafka-acls.sh --remove", namespace, found.Count, strings.Join(found.First, ", ")), ' ')}
}

// StuckUsers returns a problem for each namespace in which the status of a KafkaUser shows that the User
// Operator cannot load the ACLs.
func StuckUsers(users []surroundings.Object) (all []Problem) {
	reported := map[string]bool{}
	for _, user := range users {
		if name := workload.Identify(user.Root); operator.HasStopped(user.Root) && !reported[name.Namespace] {
			reported[name.Namespace] = true
			all = append(all, Problem{UserOperatorStopped, verdict.Error, strs.Printable(fmt.Sprintf(
				"%s is not reconciled, because Strimzi's User Operator cannot load the ACLs; sluice audit --live names any that it cannot read", name), ' ')})
		}
	}
	return all
}
