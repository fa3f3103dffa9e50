package operators

import (
	"context"
	"fmt"
	"maps"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// configuration returns the properties that the resource sets. The result is never complete,
// because the operator adds its own.
func (d *describer) configuration() map[string]workload.Setting {
	all := map[string]workload.Setting{}
	if authorization := d.part.Node.At(d.authorization...); len(d.authorization) > 0 {
		if kind := authorization.Get("type"); kind.Text() != "" {
			all["authorizer.class.name"] = writtenAt(kind, kind.Text())
		}
		if users := authorization.Get("superUsers"); d.superUsers && len(users.Items()) > 0 {
			var names []string
			for _, user := range users.Items() {
				names = append(names, user.Text())
			}
			all["super.users"] = writtenAt(users, strings.Join(names, ";"))
		}
	}
	for _, path := range d.common {
		addProperties(all, d.root.At(path...))
	}
	for _, path := range d.properties {
		addProperties(all, d.part.Node.At(path...))
	}
	return all
}

func writtenAt(node *document.Node, value string) workload.Setting {
	return workload.Setting{Value: value, Known: !strings.Contains(value, "${"), Place: script.At(node), Source: script.FromFile}
}

// Properties parses a resource field that sets properties, as a mapping, a list of lines or a
// string.
func Properties(node *document.Node) map[string]workload.Setting {
	all := map[string]workload.Setting{}
	addProperties(all, node)
	return all
}

// addProperties adds the properties in a mapping, a list of lines or a string to all.
func addProperties(all map[string]workload.Setting, properties *document.Node) {
	for _, entry := range properties.Entries() {
		if value := script.Scalar(entry); value != "" {
			all[entry.Key] = writtenAt(entry, value)
		}
	}
	var lines script.Content
	for _, item := range properties.Items() {
		lines = append(lines, script.Line{Text: item.Text(), Sure: true, Place: script.Place{Node: item}, Source: script.FromFile})
	}
	offset := 0
	for text := range strings.Lines(properties.Text()) {
		lines = append(lines, script.Line{Text: strings.TrimRight(text, "\r\n"), Sure: true, Place: script.Place{Node: properties, Offset: offset}, Source: script.FromFile})
		offset += len(text)
	}
	maps.Copy(all, workload.ReadSettings(lines))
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
	property, separator, entry := "controller.quorum.voters", ",", "%d@%s-%[1]d:9093"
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
	settings[property] = writtenAt(d.part.Node.At(d.replicas...), strings.Join(all, separator))
}
