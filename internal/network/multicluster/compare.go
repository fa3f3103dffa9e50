package multicluster

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// Problem is something that two clusters have in common and should not.
type Problem struct {
	Code     verdict.Code
	Severity verdict.Severity
	Message  string
}

// Compare returns the Services that merge the servers of two clusters, and the service accounts
// that are super users in both.
func Compare(ctx context.Context, a, b *Cluster) []Problem {
	p := &pair{a: a, b: b, both: fmt.Sprintf("contexts %s and %s", a.Context, b.Context)}
	if a.UID == b.UID {
		return []Problem{{verdict.AuditNotCompared, verdict.Info, p.both + " are the same cluster"}}
	}
	var namespaces []string
	for i := range a.Nodes {
		if namespace := a.Nodes[i].namespace; !slices.Contains(namespaces, namespace) {
			namespaces = append(namespaces, namespace)
			p.compareServices(ctx, namespace)
		}
	}
	p.compareSuperUsers(a, b)
	p.compareSuperUsers(b, a)
	return p.problems
}

type pair struct {
	a, b     *Cluster
	both     string
	problems []Problem
}

// report adds a problem once. With doubts, which are clauses, it is a warning that says so.
func (p *pair) report(code verdict.Code, severity verdict.Severity, statement string, doubts ...string) {
	problem := Problem{code, severity, statement}
	if doubts = slices.DeleteFunc(doubts, func(doubt string) bool { return doubt == "" }); len(doubts) > 0 {
		problem = Problem{code, verdict.Warning, "unknown whether " + statement + ": " + strings.Join(slices.Compact(doubts), "; ")}
	}
	if !slices.Contains(p.problems, problem) {
		p.problems = append(p.problems, problem)
	}
}

func (c *Cluster) nodesWhere(keep func(*Node) bool) (nodes []*Node) {
	for i := range c.Nodes {
		if keep(&c.Nodes[i]) {
			nodes = append(nodes, &c.Nodes[i])
		}
	}
	return nodes
}

// reads reports whether the proxies of a cluster get the endpoints of another. doubt explains an unknown answer.
func (c *Cluster) reads(other *Cluster) (answer mesh.Answer, doubt string) {
	switch {
	case other.Name != "" && slices.Contains(c.Remotes, other.Name):
		return mesh.Yes, ""
	case !c.Istiod && c.Name != "" && slices.Contains(other.Remotes, c.Name): // other is its primary
		return mesh.Yes, ""
	case !c.Istiod && (len(c.Roots) == 0 && c.Name == "" || sharesRoot(c, other) == mesh.No):
		return mesh.No, ""
	case !c.Istiod:
		return mesh.Unknown, "context " + c.Context + " has no istiod that shows whether the clusters are one mesh"
	case c.RemotesUnread != "":
		return mesh.Unknown, fmt.Sprintf("the remote secrets of context %s show whether the clusters are one mesh, but %s", c.Context, c.RemotesUnread)
	case slices.Contains(c.Remotes, "") || len(c.Remotes) > 0 && other.Name == "":
		return mesh.Unknown, fmt.Sprintf("context %s has a remote secret, which may be for %s", c.Context, other.Context)
	}
	return mesh.No, ""
}

func sharesRoot(a, b *Cluster) mesh.Answer {
	if len(a.Roots) == 0 || len(b.Roots) == 0 {
		return mesh.Unknown
	}
	return mesh.AnswerOf(slices.ContainsFunc(a.Roots, func(root string) bool { return slices.Contains(b.Roots, root) }))
}

// joined reports whether a cluster for which applies is true gets the endpoints of the other.
func (p *pair) joined(applies func(*Cluster) bool) (answer mesh.Answer, doubt string) {
	answer = mesh.No
	for _, way := range [][2]*Cluster{{p.a, p.b}, {p.b, p.a}} {
		switch reads, why := way[0].reads(way[1]); {
		case reads == mesh.No || !applies(way[0]):
		case reads == mesh.Yes:
			return reads, ""
		case answer == mesh.No:
			answer, doubt = reads, why
		}
	}
	return answer, doubt
}

func (p *pair) compareServices(ctx context.Context, namespace string) {
	if joined, _ := p.joined(func(*Cluster) bool { return true }); joined == mesh.No || len(p.b.nodesWhere(func(n *Node) bool { return n.namespace == namespace })) == 0 {
		return
	}
	ours, oursComplete := p.a.State.Objects(ctx, surroundings.Service, namespace)
	theirs, theirsComplete := p.b.State.Objects(ctx, surroundings.Service, namespace)
	if !oursComplete || !theirsComplete {
		p.report(verdict.AuditMergedService, verdict.Warning, fmt.Sprintf("a Service in namespace %s merges the servers of %s", namespace, p.both), "listing Services failed; check the permission")
	}
	for _, service := range ours {
		if twin := surroundings.Named(theirs, service.Root.At("metadata", "name").Text()); twin.Root != nil {
			p.compareService(ctx, namespace, service, twin)
		}
	}
}

// compareService compares two Services with one name.
func (p *pair) compareService(ctx context.Context, namespace string, service, twin surroundings.Object) {
	ours := p.a.nodesWhere(func(n *Node) bool { return n.namespace == namespace && surroundings.Serves(service, n.labels) })
	theirs := p.b.nodesWhere(func(n *Node) bool { return n.namespace == namespace && surroundings.Serves(twin, n.labels) })
	if len(ours) == 0 || len(theirs) == 0 {
		return
	}
	name, headless := service.Root.At("metadata", "name").Text(), surroundings.Headless(service) && surroundings.Headless(twin)
	separate, otherNetwork := distinct(ours, theirs), ours[0].site.OtherNetwork(theirs[0].site)
	joined, doubt := p.joined(func(c *Cluster) bool {
		return headless || !ClusterLocal(c.State.Mesh(ctx), name+"."+namespace+".svc.cluster.local")
	})
	if separate == mesh.No || joined == mesh.No || headless && otherNetwork {
		return
	}
	doubts := []string{doubt}
	if separate == mesh.Unknown {
		doubts = append(doubts, stretchedDoubt)
	}
	if !headless && (!ours[0].sidecar || !theirs[0].sidecar) && (otherNetwork || p.isAmbient(ctx)) {
		doubts = append(doubts, "the pods have no sidecar, and their routing between clusters is not modeled")
	}
	for _, c := range []*Cluster{p.a, p.b} {
		if config := c.State.Mesh(ctx); !headless && config.Config == nil && c.Istiod {
			doubts = append(doubts, "the mesh config of context "+c.Context+" is unknown, and may make it clusterLocal")
		}
	}
	statement, severity := fmt.Sprintf("Service %s/%s merges two %s clusters in %s", namespace, name, ours[0].product, p.both), verdict.Error
	if headless {
		if statement = "headless " + statement + " for clients with DNS capture, even with clusterLocal"; !p.capturesDNS(ctx) {
			severity = verdict.Warning
		}
	}
	p.report(verdict.AuditMergedService, severity, statement, doubts...)
}

const stretchedDoubt = "the pods' config does not show whether they form one stretched cluster; compare their cluster IDs"

func (p *pair) isAmbient(ctx context.Context) bool {
	return mesh.HasAmbientProfile(p.a.State.Mesh(ctx)) || mesh.HasAmbientProfile(p.b.State.Mesh(ctx))
}

// capturesDNS reports whether DNS capture is the default in either cluster.
func (p *pair) capturesDNS(ctx context.Context) bool {
	return slices.ContainsFunc([]*Cluster{p.a, p.b}, func(c *Cluster) bool {
		defaults := mesh.ProxyDefaults(c.State.Mesh(ctx))
		return defaults.Field(mesh.MetadataField).Get("ISTIO_META_DNS_CAPTURE").Text() == "true"
	})
}

// compareSuperUsers finds the accounts of home's nodes that are super users there and in other. A
// certificate only needs a common root to be accepted, so remote secrets do not matter.
func (p *pair) compareSuperUsers(home, other *Cluster) {
	trusted := sharesRoot(home, other)
	var seen []identity.ID
	for i := range home.Nodes {
		id := home.Nodes[i].id
		own := home.Nodes[i].isSuperUser(id)
		if trusted == mesh.No || own == mesh.No || slices.Contains(seen, id) {
			continue
		}
		seen = append(seen, id)
		ours := home.nodesWhere(func(n *Node) bool { return n.id == id })
		theirs := other.nodesWhere(func(n *Node) bool { return n.isSuperUser(id) != mesh.No })
		separate := distinct(ours, theirs)
		if len(theirs) == 0 || separate == mesh.No {
			continue
		}
		var doubts []string
		if own == mesh.Unknown || !slices.ContainsFunc(theirs, func(n *Node) bool { return n.isSuperUser(id) == mesh.Yes }) {
			doubts = append(doubts, "super.users cannot be read from the pods")
		}
		if trusted == mesh.Unknown {
			doubts = append(doubts, "ConfigMap istio-ca-root-cert, which shows whether they share a root CA, cannot be read")
		}
		if separate == mesh.Unknown {
			doubts = append(doubts, stretchedDoubt)
		}
		p.report(verdict.AuditSharedSuperUser, verdict.Warning, fmt.Sprintf("%s is a super user of different Kafka clusters in %s", id, p.both), doubts...)
	}
}
