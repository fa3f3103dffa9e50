package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// standIn is a property of Kafka, and which of the plug-in's classes takes the place of which of
// Kafka's own there. Any other class is somebody's decision, and stays.
type standIn struct {
	property string
	classes  map[string]string
	// limits says that limits need it, too.
	limits bool
	of     func(catalogue.Role) bool
}

var standIns = []standIn{
	{identity.QuotaProperty, map[string]string{"": identity.QuotaCallback}, true, catalogue.Role.ServesKafka},
	{identity.AuthorizerProperty, map[string]string{
		identity.StandardAuthorizer: identity.CountingAuthorizer, identity.ACLAuthorizer: identity.CountingACLAuthorizer,
	}, false, catalogue.Role.ServesKafka},
	{identity.SelectorProperty, map[string]string{identity.RackSelector: identity.CountingSelector}, false, func(r catalogue.Role) bool { return r == catalogue.Broker }},
}

// countClients makes a node that takes the identity count and limit its clients by it, where the
// settings ask for that. Each class answers as Kafka's own does, so that nodes with and without it
// get on with each other, and one that a node cannot be given keeps nothing else from it.
func countClients(review *Review, process *workload.Process) {
	asked := review.Settings.Identity
	if !asked.Clients && asked.Limits == "" {
		return
	}
	if !catalogue.KafkaSupportsLimits.Of(process.VersionNumber()) {
		review.skip(verdict.PrincipalClientsLeft, process.Container, fmt.Sprintf(
			"clients of container %s are neither counted nor limited: the tag of its image does not tell a version of Kafka with which that was tested", process.Name()))
		return
	}
	counting := asked.Clients && catalogue.KafkaIsCounted.Of(process.VersionNumber())
	if asked.Clients && !counting {
		review.skip(verdict.PrincipalClientsLeft, process.Container, fmt.Sprintf(
			"container %s does not count requests and reads: the plugin was not tested with Kafka %s; rates and limits are unaffected", process.Name(), process.Version))
	}
	limiting := false
	for i := range standIns {
		if each := &standIns[i]; each.of(process.Role) && (counting || each.limits) {
			there := each.apply(review, process)
			limiting = limiting || there && each.limits
		}
	}
	if _, set := process.Property(identity.LimitsProperty); asked.Limits != "" && limiting && (!set || process.Owner != nil) {
		limitClients(review, process)
	}
}

// apply puts the plug-in's class in the place of Kafka's own. there reports whether the node has it
// now.
func (s *standIn) apply(review *Review, process *workload.Process) (there bool) {
	setting, set := process.Property(s.property)
	if set && !setting.Known || !set && !process.Complete() {
		review.skipAt(verdict.PrincipalClientsLeft, near(setting, process), fmt.Sprintf("left %s of container %s as it is, which Sluice cannot see", s.property, process.Name()))
		return false
	}
	if strings.HasPrefix(setting.Value, identity.PlugInPackage) {
		return true
	}
	class, ours := s.classes[setting.Value]
	if !ours {
		if setting.Value != "" {
			review.skipAt(verdict.PrincipalClientsLeft, near(setting, process), fmt.Sprintf(
				"left %s of container %s as it is: %s is none of Kafka's own", s.property, process.Name(), setting.Value))
		}
		return false
	}
	return giveClients(review, process, s.property, class, fmt.Sprintf("container %s now tells what its clients do, by service account", process.Name()))
}

// giveClients sets a property, unless that takes a change of a script: one is changed once at most,
// which the identity itself may need.
func giveClients(review *Review, process *workload.Process, name, value, message string) bool {
	route := process.Route(name, value)
	if route.Kind == workload.RouteNone || route.Script {
		why := route.Instead
		if route.Script {
			why = "it stands in a script; add " + name + "=" + value + " there"
		}
		review.skipAt(verdict.PrincipalClientsLeft, instead(route, process), fmt.Sprintf("%s of container %s was left alone: %s", name, process.Name(), why))
		return false
	}
	property{
		process: process, name: name, value: value, message: message,
		set: verdict.PrincipalClients, flipped: verdict.PrincipalClients, appended: verdict.PrincipalClients, unknown: verdict.PrincipalClientsLeft,
	}.apply(review)
	return true
}

// limitClients mounts the ConfigMap with the limits. The pod starts without it, too, and takes what
// comes later.
func limitClients(review *Review, process *workload.Process) {
	file := identity.LimitsDirectory + "/" + identity.LimitsKey
	if _, set := process.Property(identity.LimitsProperty); !set && !giveClients(review, process, identity.LimitsProperty, file, fmt.Sprintf("container %s now limits its clients by ConfigMap %s", process.Name(), review.Settings.Identity.Limits)) {
		return
	}
	source := mapping("name", review.Settings.Identity.Limits, "optional", document.NewBool(true))
	mountVolume(review, process, verdict.PrincipalClients, mapping("name", limitsVolume, "configMap", source), identity.LimitsDirectory)
}

// namesClasses reports whether a node's own configuration names the plug-in's classes for clients.
func namesClasses(process *workload.Process) bool {
	return slices.ContainsFunc(standIns, func(each standIn) bool {
		setting, _ := process.Property(each.property)
		return strings.HasPrefix(setting.Value, identity.PlugInPackage)
	})
}

// bringClasses puts the plug-in on the class path of a node that names these classes, whatever becomes
// of its listeners: it would not start without them.
func bringClasses(ctx context.Context, review *Review, process *workload.Process) {
	if !namesClasses(process) || leavesClassPath(review, process) {
		return
	}
	if review.Settings.Identity.Image == "" {
		review.skipAt(verdict.PrincipalNoRoute, script.At(process.Container), noImage)
		return
	}
	placeJar(ctx, review, process)
}
