package mutators

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/wait/target"
	"github.com/sluice-dev/sluice/workload"
)

const unseenQuorum = "the controllers or ZooKeeper are not among the manifests; if they are in ambient mode, they need sidecars too"

// quorumTargets returns the addresses of a node's controllers or ZooKeeper, or nil if they are unknown.
func quorumTargets(p *workload.Process) target.Group {
	for _, name := range []string{"controller.quorum.bootstrap.servers", "controller.quorum.voters", "zookeeper.connect"} {
		if setting, ok := p.Property(name); ok && setting.Known && p.KRaft == strings.HasPrefix(name, "controller.") {
			return serverList(setting.Value)
		}
	}
	return nil
}

// serverList parses the addresses of a quorum, without ZooKeeper's chroot. It returns nil if they are malformed.
func serverList(value string) target.Group {
	servers, _, _ := strings.Cut(value, "/")
	group, _ := addresses(servers, target.Kafka, zooKeeperPort)
	return group
}

// checkQuorum records whether a sidecar would cut the pod off from the servers at the given addresses.
func (p *pin) checkQuorum(ctx context.Context, r *Review, servers target.Group) {
	seen := len(servers) > 0
	for _, server := range servers {
		resolution := r.resolve(ctx, server.Host)
		switch host, _ := resolution.Service(); {
		case resolution.Known != surroundings.Found:
			seen = p.checkPravega(ctx, r, resolution.Missing) && seen
		case !surroundings.Headless(host.Service): // a sidecar tunnels to a cluster IP
		default:
			seen = p.checkBehind(ctx, r, host) && seen
		}
	}
	if !seen && !slices.ContainsFunc(r.Workload.Processes, func(p *workload.Process) bool { return p.Controller }) {
		p.caveat = unseenQuorum
	}
}

// checkBehind checks the quorum's StatefulSets behind a headless Service, and reports whether there are any.
func (p *pin) checkBehind(ctx context.Context, r *Review, host mesh.Host) (seen bool) {
	sets, _ := r.Surroundings.Objects(ctx, surroundings.StatefulSet, host.Namespace)
	for _, set := range sets {
		w := workload.By(r.Settings.Catalogue()).Recognise(ctx, set.Root, host.Namespace, r.Surroundings)
		if w == nil || w.Object == r.Workload.Object || !surroundings.Serves(host.Service, w.Pod.At("metadata", "labels")) ||
			!slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Controller || p.Role == catalogue.ZooKeeper }) {
			continue
		}
		seen = true
		quorum := NewReview(w, nil, r.Settings, r.Surroundings, host.Namespace)
		quorum.Istio = r.Istio
		if !quorum.isAmbient(ctx) {
			continue
		}
		own := quorum.planPin(ctx)
		if own.mode != settings.Enforce || !own.proceeds() || w.WrittenBy() != nil || !surroundings.UnderReview(r.Surroundings, set, host.Namespace) {
			p.leaveBehind(ctx, quorum)
		}
	}
	return seen
}

// checkPravega is checkBehind for the Services that Pravega's operator creates.
func (p *pin) checkPravega(ctx context.Context, r *Review, missing []mesh.Host) (seen bool) {
	for _, host := range missing {
		name, headless := strings.CutSuffix(host.Name, "-headless")
		if !headless {
			name = strings.TrimSuffix(name, "-client")
		}
		found, _ := r.Surroundings.Object(ctx, surroundings.PravegaCluster, host.Namespace, name)
		resource := operators.ReadResource(found.Root)
		if resource == nil {
			continue
		}
		part := &resourcePart{Part: &resource.Parts[0], resource: resource, root: found.Root}
		if quorum := part.review(r.Settings, r.Surroundings, host.Namespace); headless && quorum.isAmbient(ctx) {
			p.leaveBehind(ctx, quorum)
		}
		return true
	}
	return false
}

// leaveBehind records that other nodes of the cluster stay in ambient mode, out of a sidecar's reach.
func (p *pin) leaveBehind(ctx context.Context, other *Review) {
	key, value, obstacle := other.injectionLabel(ctx)
	remedy := fmt.Sprintf("add the label %s: %q to its pod template", key, value)
	if obstacle != "" {
		remedy = "it needs a sidecar too, but " + obstacle
	}
	p.harm(fmt.Sprintf("a sidecar sends no HBONE to the pods of a headless Service, and %s stays in ambient mode; %s", other.Workload.Object, remedy))
}
