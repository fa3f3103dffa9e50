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

// address looks whether the client comes through to where it is sent on. What a variable stands for is taken
// for a pod's name.
func (c *Connection) address(ctx context.Context, around surroundings.Surroundings, listening *ListeningPort, servers []*Server) {
	host, number, err := net.SplitHostPort(listening.Advertised)
	port, _ := strconv.Atoi(number)
	switch {
	case listening.Name == "":
		c.add(Hop{Answer: mesh.Yes, Message: "nobody is told another one"})
		return
	case err != nil || host == "":
		c.add(Hop{Answer: mesh.Yes, Message: "the brokers' own"})
		return
	}
	useless := ""
	if host == "localhost" || strings.HasPrefix(host, "127.") {
		useless = "the client itself"
	} else if _, known := mesh.ResolveHost(ctx, around, host, c.From.Object.Namespace); known == surroundings.Absent && mesh.InCluster(host) && !strings.ContainsAny(host, "$`") {
		useless = "no Service"
	}
	if useless != "" {
		c.end(fmt.Sprintf("%s tells clients to connect to %s, which is %s", c.Server.called(), listening.told(), useless),
			fmt.Sprintf("an address in advertised.listeners of %s that its clients can reach", c.Server.called()),
			Hop{Code: verdict.LinkAdvertised, Message: listening.told(), In: c.Server.config(), Node: c.Server.Pod, At: listening.AdvertisedAt})
		return
	}
	if c.goOn(ctx, around, host, port, servers); c.Next == nil || c.Next.Answer != mesh.No {
		c.add(Hop{Answer: mesh.Yes, Message: listening.told()})
		return
	}
	for _, hop := range c.Next.Hops {
		if hop.Answer == mesh.No {
			c.Unruled = c.Next.Unruled
			hop.Message = listening.told()
			c.end(fmt.Sprintf("%s sends clients on to %s, where %s", c.Server.called(), listening.told(), c.Next.Because), c.Next.Fix, hop)
			return
		}
	}
}

// goOn follows the connection that the client makes next, to the address that it was told, where that is another
// one of a Service that is known.
func (c *Connection) goOn(ctx context.Context, around surroundings.Surroundings, host string, port int, servers []*Server) {
	found, known := mesh.ResolveHost(ctx, around, host, c.From.Object.Namespace)
	if c.sentOn || known != surroundings.Found || len(selected(found.Service, servers)) == 0 {
		return
	}
	c.Next = &Connection{From: c.From, To: net.JoinHostPort(host, strconv.Itoa(port)), sentOn: true}
	c.Next.follow(ctx, around, host, port, servers)
	c.Next.conclude()
}

// told is the address that clients are told, for people: a part that no manifest says is left out.
func (l *ListeningPort) told() string {
	return strings.ReplaceAll(l.Advertised, workload.HiddenPart, "…")
}
