package graph

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/companions"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/internal/model/running"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// Unruled returns, per server, the DestinationRules that clients need to reach servers outside the
// mesh.
func (n *Network) Unruled(ctx context.Context) (all []pipeline.ObjectCompanions) {
	seen := map[*links.Server]bool{}
	for _, member := range n.Members {
		if ctx.Err() != nil {
			break
		}
		for _, to := range n.targets(ctx, member, false) {
			one := n.follow(ctx, n.failures, member, to)
			if one.Unruled == nil || seen[one.Server] || !n.isReviewed(one.Server.End) && !n.isReviewed(member.End) {
				continue
			}
			if missing := n.missingRules(ctx, member, to, one); missing != nil {
				seen[one.Server] = true
				all = append(all, pipeline.ObjectCompanions{Object: one.Server.Object, Recognised: true, Missing: missing})
			}
		}
	}
	return all
}

// isReviewed reports whether a workload is under review.
func (n *Network) isReviewed(end *links.End) bool {
	return n.reviewed[end.Object] || slices.ContainsFunc(n.Members, func(member *Member) bool { return member.underReview && member.End == end })
}

// missingRules returns the DestinationRules that would unblock a connection. It returns nil if they
// would not, or if one of them could break another client.
func (n *Network) missingRules(ctx context.Context, from *Member, to links.Address, c *links.Connection) (missing []companions.Companion) {
	if len(c.Unruled) == 0 {
		return nil
	}
	var made []surroundings.Object
	servers, _ := running.Read(ctx, n.state)
	for _, service := range c.Unruled {
		rules, _ := n.state.Objects(ctx, surroundings.DestinationRule, service.Namespace)
		taken := slices.ContainsFunc(rules, func(rule surroundings.Object) bool { return rule.Root.At("metadata", "name").Text() == service.Name })
		proxied := slices.ContainsFunc(n.servers, func(server *links.Server) bool {
			return server.Proxy.Answer != mesh.No && server.Object.Namespace == service.Namespace && surroundings.Serves(service.Service, server.Pod.At("metadata", "labels"))
		})
		// After a namespace has lost its label, the running servers keep their sidecars.
		proxied = proxied || slices.ContainsFunc(servers, func(pods running.Pods) bool {
			return pods.Mode == mesh.SidecarMode && pods.Owner.Namespace == service.Namespace && surroundings.Serves(service.Service, pods.Labels)
		})
		if taken || proxied {
			return nil
		}
		one := companions.ForPlaintext(service)
		text, err := one.YAML(c.Server.Object)
		if err != nil {
			return nil
		}
		for doc, err := range document.Read(document.NewFile("", text)) {
			if err != nil {
				return nil
			}
			made = append(made, surroundings.Object{Root: doc.Root})
		}
		missing = append(missing, one)
	}
	after := n.failures.In(surroundings.With(n.state, made...)).Trace(ctx, from.End, to, links.Usage{})
	if failed := objects.Ending(after); failed != nil && (slices.Contains(byTLS, failed.Code) || slices.Contains(byPolicy, failed.Code)) {
		return nil
	}
	return missing
}

// missingRuleFact returns the result of missingRules as a fact for the rules.
func (n *Network) missingRuleFact(ctx context.Context, from *Member, to links.Address, c *links.Connection) *facts.Companion {
	var all *facts.Companion
	for _, one := range n.missingRules(ctx, from, to, c) {
		text, err := one.YAML(c.Server.Object)
		switch {
		case err != nil:
			return nil
		case all != nil:
			all.Text += "---\n" + string(text)
		default:
			all = &facts.Companion{Reason: one.Reason, Object: one.Object, Text: string(text)}
		}
	}
	if all != nil && n.isReviewed(c.Server.End) {
		all.Behind = n.sources[c.Server].Document
	}
	return all
}
