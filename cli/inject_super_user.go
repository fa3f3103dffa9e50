package cli

import (
	"errors"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/superusers"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/report"
)

// checkSuperUsers validates the values of inject --super-user.
func checkSuperUsers(accounts []string) error {
	for _, account := range accounts {
		switch namespace, name, _ := strings.Cut(account, "/"); {
		case !identity.IsAccount(account):
			return fmt.Errorf("invalid --super-user %.128q: expected a service account as NAMESPACE/NAME", account)
		case name == topology.DefaultAccount:
			return fmt.Errorf("--super-user %s would give full access to every pod in namespace %s that has no service account of its own; name a dedicated one", account, namespace)
		}
	}
	return nil
}

// superUserOutcome records whether inject did what --super-user asks for.
type superUserOutcome struct{ requested, present, skipped bool }

func (o *superUserOutcome) take(file report.File) {
	for i := range file.Objects {
		result := &file.Objects[i].Verdict
		for j := range result.Changes {
			o.present = o.present || result.Changes[j].Reason == superusers.Added && !result.Changes[j].Shadow
		}
		for j := range result.Skips {
			o.present = o.present || result.Skips[j].Reason == superusers.Already
			o.skipped = o.skipped || result.Skips[j].Reason == superusers.Skipped
		}
	}
}

func (o *superUserOutcome) problem() error {
	switch {
	case o.skipped:
		return fmt.Errorf("--super-user was skipped for a Kafka cluster; see %s in the report", superusers.Skipped)
	case o.requested && !o.present:
		return errors.New("--super-user changed nothing: it needs a Strimzi Kafka or Koperator KafkaCluster for which principal-builder is enforced. " +
			"With plain brokers, --live acts as their own service account")
	default:
		return nil
	}
}
