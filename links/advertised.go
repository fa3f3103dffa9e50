package links

import (
	"context"
	"fmt"
	"net"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// address checks that the client can reach the advertised address. A variable in the address is
// assumed to expand to a pod name.
func (c *Connection) address(ctx context.Context, state surroundings.Surroundings, listening *ListeningPort, servers []*Server) {
	host, number, err := net.SplitHostPort(listening.Advertised)
	port, _ := strconv.Atoi(number)
	switch {
	case listening.Name == "":
		c.add(Hop{Answer: mesh.Yes, Message: "no address is advertised on this port"})
		return
	case err != nil || host == "":
		c.add(Hop{Answer: mesh.Yes, Message: "the brokers' own addresses"})
		return
	}
	problem := ""
	if host == "localhost" || strings.HasPrefix(host, "127.") {
		problem = "the client itself"
	} else if _, known := mesh.ResolveHost(ctx, state, host, c.From.Object.Namespace); known == surroundings.Absent && mesh.InCluster(host) && !strings.ContainsAny(host, "$`") {
		problem = "not a Service"
	}
	if problem != "" {
		c.fail(fmt.Sprintf("%s advertises %s, which is %s", c.Server.displayName(), listening.displayAddress(), problem),
			fmt.Sprintf("set advertised.listeners of %s to an address that its clients can reach", c.Server.displayName()),
			Hop{Code: verdict.LinkAdvertised, Message: listening.displayAddress(), In: c.Server.config(), Node: c.Server.Pod, At: listening.AdvertisedAt})
		return
	}
	if c.followAdvertised(ctx, state, host, port, servers); c.Next == nil || c.Next.Answer != mesh.No {
		c.add(Hop{Answer: mesh.Yes, Message: listening.displayAddress()})
		return
	}
	for _, hop := range c.Next.Hops {
		if hop.Answer == mesh.No {
			c.Unruled = c.Next.Unruled
			hop.Message = listening.displayAddress()
			c.fail(fmt.Sprintf("%s advertises %s, where %s", c.Server.displayName(), listening.displayAddress(), c.Next.Because), c.Next.Fix, hop)
			return
		}
	}
}

// followAdvertised traces the client's follow-up connection to the advertised address, if that
// belongs to a known Service.
func (c *Connection) followAdvertised(ctx context.Context, state surroundings.Surroundings, host string, port int, servers []*Server) {
	found, known := mesh.ResolveHost(ctx, state, host, c.From.Object.Namespace)
	if c.isFollowUp || known != surroundings.Found || len(selected(found.Service, servers)) == 0 {
		return
	}
	c.Next = &Connection{From: c.From, To: net.JoinHostPort(host, strconv.Itoa(port)), isFollowUp: true}
	c.Next.follow(ctx, state, host, port, servers)
	c.Next.conclude()
}

// displayAddress formats the advertised address, with an ellipsis for parts that the manifests do
// not determine.
func (l *ListeningPort) displayAddress() string {
	return strings.ReplaceAll(l.Advertised, workload.HiddenPart, "…")
}
