package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Needed reports whether an operator's resource names the plug-in: its nodes do not start without it.
func (PrincipalBuilder) Needed(review *Review) bool {
	return slices.ContainsFunc(review.Workload.Processes, func(process *workload.Process) bool {
		return process.Owner != nil && (len(wantingHeaders(process)) > 0 || namesClasses(process))
	})
}

// wantingHeaders are the listeners of a process that have the plug-in's engine.
func wantingHeaders(process *workload.Process) []workload.Listener {
	setting, _ := process.Property("listeners")
	return slices.DeleteFunc(workload.ReadListeners(setting.Value), func(listener workload.Listener) bool { return !wantsHeader(process, listener.Name) })
}

// equip gives a broker that an operator makes what its listeners need. Which of them take the identity
// the operator's resource decides, and with it the phase: a pod is given only what no resource can say,
// and what the operator does not compare.
func equip(ctx context.Context, review *Review, process *workload.Process) {
	listeners := wantingHeaders(process)
	if len(listeners) == 0 {
		leaveToResource(review, process)
		return
	}
	found, proxied := obstacle(ctx, review, process), review.proxied()
	if found == nil && !proxied {
		found = noProxyYet(review)
	}
	if found != nil {
		review.skipAt(found.why, found.near, found.message)
	}
	if !proxied || review.Settings.Identity.Image == "" {
		return
	}
	if leavesClassPath(review, process) {
		return
	}
	before := len(review.Changes)
	placePlugIn(ctx, review, process) // whatever is in the way: without its classes no listener would open
	if found != nil {
		return
	}
	header := newHeader(ctx, review, process)
	plan := listenerPlan{unserved: !header.allServices}
	for _, listener := range listeners {
		if missing := header.missing(ctx, listener.Name, listener.Port); missing != nil {
			if missing.near.Node == nil {
				setting, _ := process.Property("listeners")
				missing.near = near(setting, process)
			}
			plan.refuses = true
			review.skipAt(missing.why, missing.near, refusing(listener, missing))
		}
		plan.ports = append(plan.ports, listener.Port)
	}
	labelPorts(review, &plan)
	giveSecret(review)
	countClients(review, process)
	if len(review.Changes) == before && !plan.refuses {
		alreadyTaken(review, process)
	}
}

// leavesClassPath reports, and says, that an operator keeps the plug-in from the class path of a process.
func leavesClassPath(review *Review, process *workload.Process) bool {
	owner := comparesClassPath(review, process)
	if owner == nil || jarsOf(review, process.Container) != "" {
		return false
	}
	review.skip(verdict.PrincipalNoRoute, process.Container, fmt.Sprintf(
		"container %s was not given the plug-in: %s keeps %s as it is, and no directory on it is an emptyDir volume that an init container could fill", process.Name(), owner.Operator, classPath))
	return true
}

func comparesClassPath(review *Review, process *workload.Process) *catalogue.Owner {
	return review.Workload.ComparedBy(document.EnvEntry(process.Container, classPath))
}

// jarsOf names the volume that holds a directory of which all jars are on the class path of a container, and that is
// empty before init containers fill it.
func jarsOf(review *Review, container *document.Node) string {
	for entry := range strings.SplitSeq(document.EnvEntry(container, classPath).Get("value").Text(), ":") {
		directory, all := strings.CutSuffix(entry, "/*")
		for _, mount := range container.Get("volumeMounts").Items() {
			name := mount.Get("name").Text()
			if all && strings.TrimSuffix(mount.Get("mountPath").Text(), "/") == directory && mount.Get("subPath") == nil && mount.Get("subPathExpr") == nil &&
				named(review.pod().At("spec", "volumes"), name).Get("emptyDir") != nil {
				return name
			}
		}
	}
	return ""
}

func alreadyTaken(review *Review, process *workload.Process) {
	review.skip(verdict.PrincipalAlready, process.Container, fmt.Sprintf("container %s already takes the mesh's identity on its listeners", process.Name()))
}

// leaveToResource says of a broker that takes no identity where that is decided.
func leaveToResource(review *Review, process *workload.Process) {
	setting, found := visible(process, "listeners")
	switch {
	case found != nil:
		review.skipAt(found.why, found.near, fmt.Sprintf("%s, which %s writes; %s", found.message, process.Owner.Operator, process.Owner.Identity))
	case process.Role == catalogue.Broker:
		review.skipAt(verdict.PrincipalNoRoute, near(setting, process), fmt.Sprintf(
			"no listener of container %s takes the mesh's identity: %s", process.Name(), process.Owner.Identity))
	}
}
