package flow

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
)

const (
	// panelRows limits the clients in one drawing, so that its edges stay short.
	panelRows = 12
	// expandedClients is the most clients for which the namespaces without problems are expanded too.
	expandedClients = 150
	// otherPrincipals stands for the namespace of a principal that is not a service account.
	otherPrincipals = "(other principals)"
)

// Graph is the page's view of the clusters. One drawing of a hundred workloads is unreadable, so each
// namespace has its own, and a topic names the other namespaces that use it.
type Graph struct {
	// Namespaces are sorted by name. Groups are sorted with the problems first.
	Namespaces []string
	Groups     []Group
	Sources    []SourceNote
	Lanes      []Lanes
	// ID starts the IDs of its elements.
	ID string
}

// SourceNote says where the ACLs of some clusters come from.
type SourceNote struct {
	Clusters, Text string
	Unknown        bool
	Notes          []string
}

// Group holds the clients that one namespace has in one cluster.
type Group struct {
	// Index is the position of Namespace in Graph.Namespaces.
	Index                    int
	Namespace, Title, Topics string
	Broken, Unknown          int
	Open                     bool
	Panels                   []Panel
	Rows                     []Row
}

// Row is a client as text, with nothing shortened.
type Row struct {
	Name, Principal, Connects, Because string
	Write, Read                        []string
}

// Draw lays out the clusters. It returns nil if there are none.
func Draw(id string, clusters []Cluster) *Graph {
	if len(clusters) == 0 {
		return nil
	}
	g, total := &Graph{ID: id}, 0
	for i := range clusters {
		cluster := &clusters[i]
		g.addSource(cluster)
		total += len(cluster.Clients)
		byNamespace := map[string][]Client{}
		for _, client := range cluster.Clients {
			byNamespace[client.namespace()] = append(byNamespace[client.namespace()], client)
		}
		for _, topic := range cluster.Topics {
			for _, arrow := range topic.arrows() {
				g.Namespaces = append(g.Namespaces, arrow.from().namespace())
			}
		}
		users := usersOf(cluster)
		for _, namespace := range slices.Sorted(maps.Keys(byNamespace)) {
			g.Namespaces, g.Groups = append(g.Namespaces, namespace), append(g.Groups, newGroup(cluster, users, namespace, byNamespace[namespace]))
		}
	}
	slices.Sort(g.Namespaces)
	g.Namespaces = slices.Compact(g.Namespaces)
	for i := range clusters {
		g.addLanes(&clusters[i], fmt.Sprint(id, "-topic-", i))
	}
	for i := range g.Groups {
		group := &g.Groups[i]
		group.Index, _ = slices.BinarySearch(g.Namespaces, group.Namespace)
		group.Open = total <= expandedClients || group.Broken+group.Unknown > 0
	}
	slices.SortStableFunc(g.Groups, func(a, b Group) int {
		return cmp.Or(cmp.Compare(a.urgency(), b.urgency()), cmp.Compare(a.Index, b.Index))
	})
	return g
}

func (g *Group) urgency() int {
	return slices.Index([]bool{g.Broken > 0, g.Unknown > 0, g.Namespace != otherPrincipals, true}, true)
}

// addSource describes a cluster's ACLs, together with the clusters for which the text is the same.
func (g *Graph) addSource(cluster *Cluster) {
	note := SourceNote{Clusters: cmp.Or(cluster.Name, "Other addresses"), Notes: cluster.Notes}
	switch {
	case cluster.Unknown != "":
		note.Text, note.Unknown = cluster.Unknown, true
	case cluster.ACLs == noACLs:
		note.Text = "no authorizer, so every client may do everything"
	case cluster.ACLs == fromBrokers:
		note.Text = "topics according to the brokers' ACLs"
	default:
		note.Text = "topics as declared by Roles, KafkaUsers and Jobs; sluice audit --live reads the brokers' ACLs instead"
	}
	if cluster.traffic != "" {
		note.Text += "; " + cluster.traffic
	}
	if at := slices.IndexFunc(g.Sources, func(other SourceNote) bool { return other.Text == note.Text && slices.Equal(other.Notes, note.Notes) }); at >= 0 {
		g.Sources[at].Clusters += ", " + note.Clusters
	} else {
		g.Sources = append(g.Sources, note)
	}
}

func newGroup(cluster *Cluster, users users, namespace string, clients []Client) Group {
	group := Group{Namespace: namespace, Title: strs.Count(len(clients), "client") + " of " + cmp.Or(cluster.Name, "other addresses"), Topics: "Topics"}
	if cluster.ACLs == declared {
		group.Topics = "Topics, as declared"
	}
	// Clients with the same topics become neighbors.
	slices.SortStableFunc(clients, func(a, b Client) int {
		return cmp.Or(cmp.Compare(a.urgency(), b.urgency()), slices.CompareFunc(a.Topics, b.Topics, func(a, b Topics) int { return cmp.Compare(a.Name, b.Name) }))
	})
	for i := range clients {
		switch clients[i].Connects {
		case mesh.No:
			group.Broken++
		case mesh.Unknown:
			group.Unknown++
		default:
		}
		group.Rows = append(group.Rows, rowOf(&clients[i]))
	}
	panels := (len(clients) + panelRows - 1) / panelRows
	for part := range slices.Chunk(clients, (len(clients)+panels-1)/panels) {
		group.Panels = append(group.Panels, layOut(cluster, part, func(topics Topics) string { return users.others(topics, namespace) }))
	}
	return group
}

func (c *Client) urgency() int {
	return slices.Index([]mesh.Answer{mesh.No, mesh.Unknown, mesh.Yes, ""}, c.Connects)
}

func (c *Client) namespace() string {
	if c.Workload.Name != "" {
		return cmp.Or(c.Workload.Namespace, otherPrincipals)
	}
	if namespace, _, ok := aclusage.Account(c.Principal); ok {
		return namespace
	}
	return otherPrincipals
}

// title returns the client's name and kind.
func (c *Client) title() (name, kind string) {
	if c.Workload.Name != "" {
		return c.Workload.Name, c.Workload.Kind
	}
	if _, name, ok := aclusage.Account(c.Principal); ok {
		return name, "ServiceAccount"
	}
	return strings.TrimPrefix(c.Principal, "User:"), "User"
}

func rowOf(c *Client) Row {
	name, kind := c.title()
	row := Row{Name: kind + " " + name, Principal: cmp.Or(c.Principal, "unknown"), Connects: cmp.Or(string(c.Connects), "no workload seen"), Because: c.Because}
	add := func(list []string, topics Topics, answer mesh.Answer) []string {
		text := topics.label()
		if topics.Note != "" {
			text += " (" + topics.Note + ")"
		}
		if answer == mesh.Unknown {
			text = "possibly " + text
		}
		if answer == mesh.No {
			return list
		}
		return append(list, text)
	}
	for _, topics := range c.Topics {
		row.Write, row.Read = add(row.Write, topics, topics.Write), add(row.Read, topics, topics.Read)
	}
	if c.Unknown != "" {
		row.Write, row.Read = append(row.Write, "unknown"), append(row.Read, "unknown")
	}
	return row
}

// users maps each distinct access to the namespaces that have it.
type users map[Topics]map[string]bool

func usersOf(cluster *Cluster) users {
	all := users{}
	for i := range cluster.Clients {
		for _, topics := range cluster.Clients[i].Topics {
			if all[topics] == nil {
				all[topics] = map[string]bool{}
			}
			all[topics][cluster.Clients[i].namespace()] = true
		}
	}
	return all
}

// others names the other namespaces whose ACLs let them write or read some of the topics. It leaves
// out access to all topics, which every node would repeat.
func (u users) others(topics Topics, namespace string) string {
	writers, readers := map[string]bool{}, map[string]bool{}
	for other, namespaces := range u {
		if other.Name == "" || topics.Name == "" || !other.overlaps(topics) {
			continue
		}
		if other.Write == mesh.Yes {
			maps.Copy(writers, namespaces)
		}
		if other.Read == mesh.Yes {
			maps.Copy(readers, namespaces)
		}
	}
	var parts []string
	for i, namespaces := range []map[string]bool{writers, readers} {
		delete(namespaces, namespace)
		names := strings.Join(slices.Sorted(maps.Keys(namespaces)), ", ")
		if len(namespaces) > 2 {
			names = strs.Count(len(namespaces), "namespace")
		}
		if names != "" {
			parts = append(parts, []string{"writers: ", "readers: "}[i]+names)
		}
	}
	return strings.Join(parts, "; ")
}
