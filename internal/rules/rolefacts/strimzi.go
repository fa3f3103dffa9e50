package rolefacts

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// userOperators returns the Kafka resources with a User Operator that a Role can apply to.
func userOperators(ctx context.Context, state surroundings.Surroundings, role *kafkaroles.Role, kafkaNamespaces []string) (all []verdict.Object) {
	if role.Kind != kafkaroles.RoleKind.Name {
		return nil
	}
	own, _ := state.Objects(ctx, surroundings.StrimziKafka, role.Namespace)
	if role.Namespace != "" && (len(own) > 0 || slices.Contains(kafkaNamespaces, role.Namespace)) {
		kafkaNamespaces = []string{role.Namespace}
	} else if len(kafkaNamespaces) == 0 {
		kafkaNamespaces = state.NamespacesWith(surroundings.StrimziKafka, "")
	}
	for _, namespace := range kafkaNamespaces {
		resources, _ := state.Objects(ctx, surroundings.StrimziKafka, namespace) // the controller withholds the ACL either way
		for _, resource := range resources {
			if operator.ManagesACLs(resource.Root) {
				all = append(all, facts.HomeOf(resource, namespace).Name)
			}
		}
	}
	return all
}

// findUnreadable returns a permission that a User Operator cannot read, and a Kafka resource with one on
// which a Role in a namespace can grant it. The latter may be empty.
func findUnreadable(acls []access.Binding, namespace string, operators func() []verdict.Object) (permission, kafka string) {
	for _, b := range acls {
		if b.Principal = cmp.Or(b.Principal, access.Everybody); restapi.Is(b) || operator.CheckACL(b) == nil {
			continue
		}
		text := fmt.Sprintf("%s on %s", b.Operation, b.Pattern)
		for _, operated := range operators() {
			if kafkaroles.Delegable(b.Resource) || namespace == "" || operated.Namespace == "" || operated.Namespace == namespace {
				return text, operated.String()
			}
		}
		permission = cmp.Or(permission, text)
	}
	return permission, ""
}
