package operatornet

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// RejectForeign fails a connection to one of Strimzi's internal ports from a client that is not a
// Strimzi component. The answer is unknown if the client mounts one of the cluster's certificates.
// failed is the hop that failed so far, or nil.
func RejectForeign(model operated.Model, client *links.Client, c *links.Connection, failed *links.Hop) {
	m, ok := model.(*strimzi.Model)
	if !ok {
		return
	}
	own := slices.ContainsFunc(slices.Concat(operated.AllPorts(m, operated.Node), operated.AllPorts(m, operated.ZooKeeper)), func(port operated.Port) bool {
		return port.Number == c.Port && port.Reserved
	})
	if !own || slices.ContainsFunc(m.Listeners, func(l strimzi.Listener) bool { return l.Port == c.Port }) || c.Server.Unknown != "" {
		return
	}
	reserved, fix := fmt.Sprintf("Strimzi reserves port %d for its own components", c.Port), "connect to a port from spec.kafka.listeners of Kafka "+m.Object.Name
	unguarded, _ := m.Unguarded()
	switch guarded := unguarded == nil; {
	case !guarded && failed != nil:
		c.Fix = fix // removing the obstacle would make the client a super user
		return
	case !guarded && m.Internal.Authenticated == mesh.Unknown:
		c.Overrule(reserved+", and "+m.Internal.Because, fix, links.Hop{Answer: mesh.Unknown, Message: "its authentication is unknown", In: m.Resource, Node: m.Resource.Root})
		return
	case !guarded, failed != nil && failed.Code != verdict.LinkNetworkPolicy:
		return
	}
	hop := links.Hop{Answer: mesh.No, Code: verdict.LinkReserved, Message: "it requires a certificate from the cluster CA", In: client.In, Node: client.In.Root}
	for secret := range client.Secrets {
		if strings.HasPrefix(secret, m.Object.Name+"-") && strings.HasSuffix(secret, "-certs") {
			hop.Answer, hop.Code, hop.Message = mesh.Unknown, "", "the client mounts a certificate of the cluster, but Strimzi's NetworkPolicy admits only its own pods"
		}
	}
	c.Overrule(reserved, fix, hop)
}
