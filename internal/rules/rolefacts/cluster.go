package rolefacts

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/meshid/superusers"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

const clusterSubject facts.Subject = "roles-cluster"

// ClusterClass describes the Kafka clusters of operators to which Roles apply.
var ClusterClass = facts.Class{
	Subjects: []facts.Subject{clusterSubject},
	Meaning:  "an operator's Kafka cluster with mesh identity and an authorizer, in a namespace that the setting roles.namespaces lists or that has a Role with Kafka rules",
	Table: []facts.Row{
		facts.Text("subject", []string{string(clusterSubject)},
			"the subject name (constant)",
			func(*cluster) any { return string(clusterSubject) }, (*cluster).place),
		facts.Text("account_super_user", facts.Answers,
			"whether a service account of a trusted domain is a super user",
			func(c *cluster) any { return string(c.administered) }, (*cluster).place),
	},
}

type cluster struct {
	facts.Home
	administered mesh.Answer
	at           facts.Place
}

func (c *cluster) Named() facts.Subject { return clusterSubject }
func (c *cluster) Called() string       { return "the Kafka cluster of " + c.Name.String() }
func (c *cluster) Within() facts.Home   { return c.Home }
func (c *cluster) place() facts.Place   { return c.at }

// clusterOf returns the instance for an operator's resource, or nil.
func clusterOf(ctx context.Context, in facts.Home, state surroundings.Surroundings, kafkaNamespaces []string) []facts.Instance {
	config := operator.Config(in.Root)
	if config == nil || !config.HasMeshIdentity() || config.Authorizer().Text == "" ||
		!slices.Contains(kafkaNamespaces, in.Name.Namespace) && !hasKafkaRoles(ctx, state, in.Name.Namespace) {
		return nil
	}
	found := &cluster{Home: in, administered: mesh.No, at: facts.PlaceOf(config.Authorizer().Place)}
	users, form, domains := config.Value(broker.SuperUsersProperty), config.Value(identity.NameProperty), config.Value(identity.TrustDomainsProperty)
	_, _, account := superusers.FirstAccount(config.SuperUsers(), strings.TrimSpace(form.Text), domains.Text)
	switch {
	case account:
		found.administered = mesh.Yes
	case users.Unknown || form.Unknown || domains.Unknown:
		found.administered = mesh.Unknown
	}
	return []facts.Instance{found}
}

func hasKafkaRoles(ctx context.Context, state surroundings.Surroundings, namespace string) bool {
	roles, _ := state.Objects(ctx, kafkaroles.RoleKind, namespace)
	return slices.ContainsFunc(roles, func(role surroundings.Object) bool { return kafkaroles.ReadRole(nil, role.Root, namespace) != nil })
}
