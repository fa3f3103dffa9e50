package nodeidentity

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// checkSuperUsers finds nodes of one Kafka cluster that deny each other CLUSTER_ACTION.
// principal-builder makes only a node's own service account a super user: adding those of other
// workloads would let any pod that names the quorum take over the cluster.
func (c *Checker) checkSuperUsers(ctx context.Context, n *node, running []*workload.Workload, report *Report) {
	if n.process.Owner != nil || n.Object.Namespace == "" {
		return // operators authenticate their nodes themselves
	}
	for _, peer := range c.peers(ctx, n, running) {
		for _, pair := range [][2]*node{{n, peer}, {peer, n}} {
			client, server := pair[0], pair[1]
			principal, denied := c.denies(ctx, server, client)
			if !denied {
				continue
			}
			report.add(n.Workload, script.At(topology.ServiceAccountField(n.Pod)), objects.IdentityProblem{
				Kind: objects.IdentitySuperUser, Impact: c.denialImpact(ctx, server, principal),
				Detail: fmt.Sprintf("%s is not in super.users of %s, so %s is denied CLUSTER_ACTION", principal, server.ownerName(), client.ownerName()),
				Cause:  principal + ", " + server.ownerName() + ", " + client.ownerName(),
			})
			return
		}
	}
}

// peers returns one node for each workload of the same Kafka cluster that runs as another service
// account. Running pods of the node's own workload count: its template may be changing the account.
func (c *Checker) peers(ctx context.Context, n *node, running []*workload.Workload) (peers []*node) {
	own := topology.NodeOf(ctx, n.Workload, c.Around)
	if !own.HasRemoteQuorum() {
		return nil
	}
	namespaces := []string{n.Object.Namespace}
	if namespace := own.QuorumNamespace(); namespace != n.Object.Namespace {
		remote, _ := c.runningNodes(ctx, n, namespace)
		namespaces = append(namespaces, namespace)
		running = slices.Concat(running, remote)
	}
	seen := map[string]bool{}
	for _, candidate := range slices.Concat(c.otherStatefulSets(ctx, n, namespaces), running) {
		namespace := candidate.Object.Namespace
		key := namespace + "/" + workload.OwnerOf(candidate.Root).Name
		if seen[key] || namespace == n.Object.Namespace && topology.ServiceAccount(candidate.Pod) == topology.ServiceAccount(n.Pod) {
			continue
		}
		seen[key] = true
		if w := c.Recogniser.Recognise(ctx, candidate.Root, namespace, c.Around); own.SameCluster(topology.NodeOf(ctx, w, c.Around)) == mesh.Yes {
			peer := c.newNode(ctx, w, w.Pod == w.Root)
			c.resolve(ctx, peer, nil)
			peers = append(peers, peer)
		}
	}
	return peers
}

// otherStatefulSets returns those that files describe.
func (c *Checker) otherStatefulSets(ctx context.Context, n *node, namespaces []string) (all []*workload.Workload) {
	for _, namespace := range namespaces {
		sets, _ := c.Around.Objects(ctx, surroundings.StatefulSet, namespace)
		for _, set := range sets {
			if w := workload.Outline(set.Root, namespace); w != nil && w.Object != n.Object {
				all = append(all, w)
			}
		}
	}
	return all
}

// denies reports whether server authenticates client by mesh identity and does not have it as a super user.
func (c *Checker) denies(ctx context.Context, server, client *node) (principal string, denied bool) {
	authorizer, _ := server.process.Property(identity.AuthorizerProperty)
	users, set := server.process.Property(broker.SuperUsersProperty)
	form, named := server.process.Property(identity.NameProperty)
	if authorizer.Value == "" || set && !users.Known || named && !form.Known || !server.authenticatesPeer(client) {
		return "", false
	}
	domain, known := mesh.TrustDomain(ctx, client.Sidecar, c.Around)
	id := identity.ID{TrustDomain: domain, Namespace: client.Object.Namespace, Account: topology.ServiceAccount(client.Pod)}
	principal = "User:" + id.Name(form.Value)
	return principal, !slices.ContainsFunc(server.config().SuperUsers(), func(user string) bool {
		return user == principal || !known && strings.HasSuffix(user, "/ns/"+id.Namespace+"/sa/"+id.Account)
	})
}

// denialImpact is not an outage for certain if an ACL, or the lack of any, may allow the principal.
func (c *Checker) denialImpact(ctx context.Context, server *node, principal string) string {
	granted := slices.ContainsFunc(pods.Grants(ctx, server.Object.Namespace, c.Around), func(grant pods.Grant) bool { return grant.Principal.Text == principal })
	if granted || server.config().AllowsEveryone() == mesh.Yes {
		return objects.ImpactPossible
	}
	return objects.ImpactOutage
}

// authenticatesPeer reports whether another node connects to one of this node's identity listeners.
// Every node connects to controllers, but only brokers connect to brokers.
func (n *node) authenticatesPeer(peer *node) bool {
	names := n.process.ControllerListeners()
	if peer.isBroker() {
		names = n.process.NodeListeners()
	}
	return slices.ContainsFunc(n.ports, func(port int) bool { return slices.Contains(names, n.config().ListenerOn(port).Name) })
}

// deniesAnonymousPeers reports whether a listener between nodes is left in plaintext, where the
// authorizer denies them.
func (n *node) deniesAnonymousPeers() bool {
	if n.process == nil || len(n.ports) == 0 || n.request.Moving || n.config().AllowsEveryone() == mesh.Yes || n.trustsAnonymous() {
		return false
	}
	authorizer, _ := n.process.Property(identity.AuthorizerProperty)
	return authorizer.Value != "" && slices.ContainsFunc(n.config().Listeners(), func(listener broker.Listener) bool {
		return slices.Contains(n.process.NodeListeners(), listener.Name) && !slices.Contains(n.ports, listener.Port) && listener.IsPlaintext()
	})
}

// trustsAnonymous reports whether super.users is known to list User:ANONYMOUS.
func (n *node) trustsAnonymous() bool { return n.config().IsSuperUser(broker.Anonymous) == mesh.Yes }

func (n *node) ownerName() string {
	owner := workload.OwnerOf(n.Root)
	if n.admitted && owner.Kind != n.Object.Kind {
		return "a pod of " + owner.Kind + " " + owner.Name
	}
	return owner.Kind + " " + owner.Name
}
