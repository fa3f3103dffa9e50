package operators

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// configuration returns the properties that the resource sets. The result is never complete,
// because the operator adds its own.
func (d *describer) configuration() map[string]workload.Setting {
	all := map[string]workload.Setting{}
	if authorization := d.part.Node.At(d.authorization...); len(d.authorization) > 0 {
		if kind := authorization.Get("type"); kind.Text() != "" {
			all[identity.AuthorizerProperty] = operated.Setting(kind, kind.Text())
		}
		if users := authorization.Get("superUsers"); d.superUsers && len(users.Items()) > 0 {
			all[broker.SuperUsersProperty] = operated.Setting(users, strs.Join(users.Items(), ";", (*document.Node).Text))
		}
	}
	for _, path := range d.common {
		maps.Copy(all, Properties(d.root.At(path...)))
	}
	for _, path := range d.properties {
		maps.Copy(all, Properties(d.part.Node.At(path...)))
	}
	return all
}

// Properties parses a resource field that sets properties, as a mapping, a list of lines or a
// string.
func Properties(node *document.Node) map[string]workload.Setting {
	return operated.Properties(node)
}

// maxVoters limits the size of the quorums that are examined. No working quorum is that large.
const maxVoters = 100

// voters returns the size of the quorum that the part belongs to, or 0 if the resource does not
// specify it.
func (d *describer) voters(ctx context.Context, namespace, name string, state surroundings.Surroundings) int64 {
	if d.part.Role != catalogue.ZooKeeper && !d.part.Controller || len(d.replicas) == 0 {
		return 0
	}
	replicas, _ := d.part.Node.At(d.replicas...).Int()
	if surroundings.KindOf(d.root) != surroundings.StrimziNodePool || replicas == 0 {
		return replicas
	}
	// The controllers of all node pools form one quorum.
	for _, pool := range strimzi.Pools(ctx, state, namespace, strimzi.ClusterOf(d.root)) {
		if others, _ := pool.Root.At("spec", "replicas").Int(); strimzi.HasRole(pool.Root, string(catalogue.Controller)) && workload.Identify(pool.Root).Name != name {
			replicas += others
		}
	}
	return replicas
}

// addVoters adds the voter list that the operator would generate for that many replicas, unless the
// resource has its own, as for a quorum that spans clusters.
func (d *describer) addVoters(settings map[string]workload.Setting, voters int64) {
	property, separator, entry := broker.VotersProperty, ",", "%d@%s-%[1]d:9093"
	if d.part.Role == catalogue.ZooKeeper {
		property, separator, entry = workload.ServersProperty, " ", "server.%d=%s-%[1]d:2888:3888"
	}
	if _, listed := settings[property]; listed || voters > maxVoters {
		return
	}
	var all []string
	for i := range voters {
		all = append(all, fmt.Sprintf(entry, i, d.container))
	}
	settings[property] = operated.Setting(d.part.Node.At(d.replicas...), strings.Join(all, separator))
}
