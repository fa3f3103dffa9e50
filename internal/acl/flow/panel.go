package flow

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
)

// The geometry of a panel, in pixels. The columns are brokers, clients and topics. Labels are
// monospaced, so that their width is known without a browser.
const (
	brokersX, brokersWidth = 1, 170
	clientsX, clientsWidth = 261, 290
	topicsX, topicsWidth   = 741, 298
	top, rowHeight         = 24, 46
	nodeHeight, padding    = 38, 8
	labelWidth, noteWidth  = 7.9, 6.7
	portsHeight            = 30
	// maxTopics limits the topics drawn for one client. The table has all of them.
	maxTopics = 12
)

// Panel is one drawing.
type Panel struct {
	Height          int
	Brokers, Topics []Node
	Clients         []ClientNode
}

// Node is a box. Label and Note are shortened to fit, and Title is not.
type Node struct {
	X, Y, Width               int
	Class, Label, Note, Title string
}

// ClientNode is a client with its edges. Mark is the sign on a broken or unknown connection.
type ClientNode struct {
	Node
	Edges []Edge
	Mark  string
}

// Edge is an SVG path.
type Edge struct{ Class, Path string }

// column collects the nodes that clients link to, in the order of their first use.
type column struct {
	nodes []Node
	// rows lists, for each node, the rows of its clients.
	rows [][]int
}

// link returns the position of a node in the column, and adds it if it is new.
func (c *column) link(node Node, row int) int {
	at := slices.Index(c.nodes, node)
	if at < 0 {
		at, c.nodes, c.rows = len(c.nodes), append(c.nodes, node), append(c.rows, nil)
	}
	c.rows[at] = append(c.rows[at], row)
	return at
}

// place puts each node as near to the middle of its clients as the others and the height allow.
func (c *column) place(ys []int, rows int) {
	order := make([]int, len(c.nodes))
	for i := range c.nodes {
		order[i] = i
		for _, row := range c.rows[i] {
			c.nodes[i].Y += ys[row]
		}
		c.nodes[i].Y /= len(c.rows[i])
	}
	slices.SortStableFunc(order, func(a, b int) int { return cmp.Compare(c.nodes[a].Y, c.nodes[b].Y) })
	lowest := top
	for rank, i := range order {
		c.nodes[i].Y = min(max(c.nodes[i].Y, lowest), top+(rows-len(order)+rank)*rowHeight)
		lowest = c.nodes[i].Y + rowHeight
	}
}

func newNode(x, width int, class, label, note string) Node {
	room := float64(width - 2*padding)
	return Node{
		X: x, Width: width, Class: class, Title: strings.TrimSpace(label + "\n" + note),
		Label: shorten(label, int(room/labelWidth), true), Note: shorten(note, int(room/noteWidth), false),
	}
}

// shorten cuts a text to a length. It can keep the end too, where similar names differ.
func shorten(text string, length int, keepEnd bool) string {
	letters, end := []rune(text), 0
	if len(letters) <= length {
		return text
	}
	if keepEnd {
		end = length / 3
	}
	return string(letters[:length-end-1]) + "…" + string(letters[len(letters)-end:])
}

// use is an edge between a client and a node of the topics column.
type use struct {
	row, node int
	class     string
	inbound   bool
}

// layOut draws some clients of a cluster. others describes who else uses topics.
func layOut(cluster *Cluster, clients []Client, others func(Topics) string) Panel {
	var brokers, topics column
	var uses []use
	servers := make([]int, len(clients))
	for row := range clients {
		client := &clients[row]
		if client.Connects != "" {
			servers[row] = brokers.link(brokersNode(cluster, client), row)
		}
		uses = append(uses, linkTopics(&topics, cluster, client, row, others)...)
	}
	rows := max(len(clients), len(topics.nodes))
	ys := make([]int, len(clients))
	for row := range ys {
		ys[row] = top + (2*row+1)*rows*rowHeight/(2*len(clients)) - rowHeight/2
	}
	brokers.place(ys, rows)
	topics.place(ys, rows)
	panel := Panel{Height: top + rows*rowHeight, Brokers: brokers.nodes, Topics: topics.nodes}
	for row := range clients {
		node := clientNode(&clients[row])
		node.Y = ys[row]
		if answer := clients[row].Connects; answer != "" {
			node.Edges = append(node.Edges, Edge{"connects " + string(answer), curve(brokersX+brokersWidth, brokers.nodes[servers[row]].Y, clientsX, node.Y)})
		}
		panel.Clients = append(panel.Clients, node)
	}
	// Edges leave a node in the order of their other ends, so that they do not cross there.
	slices.SortStableFunc(uses, func(a, b use) int {
		return cmp.Or(cmp.Compare(a.row, b.row), cmp.Compare(topics.nodes[a.node].Y, topics.nodes[b.node].Y))
	})
	atClient, atTopic := ports(uses, func(u use) int { return u.row }), ports(uses, func(u use) int { return u.node })
	for i, one := range uses {
		from, to := ys[one.row]+atClient[i], topics.nodes[one.node].Y+atTopic[i]
		path := curve(clientsX+clientsWidth, from, topicsX, to)
		if one.inbound {
			path = curve(topicsX, to, clientsX+clientsWidth, from)
		}
		panel.Clients[one.row].Edges = append(panel.Clients[one.row].Edges, Edge{one.class, path})
	}
	return panel
}

// ports spreads the edges of each node over its side, and returns their offsets from its middle.
func ports(uses []use, node func(use) int) []int {
	total, done, offsets := map[int]int{}, map[int]int{}, make([]int, len(uses))
	for _, one := range uses {
		total[node(one)]++
	}
	for i, one := range uses {
		offsets[i] = (2*done[node(one)]+1)*portsHeight/(2*total[node(one)]) - portsHeight/2
		done[node(one)]++
	}
	return offsets
}

// curve joins the middles of two nodes that start at y1 and y2.
func curve(x1, y1, x2, y2 int) string {
	y1, y2 = y1+nodeHeight/2, y2+nodeHeight/2
	return fmt.Sprintf("M%d %dC%[3]d %[2]d %[3]d %[5]d %[4]d %[5]d", x1, y1, (x1+x2)/2, x2, y2)
}

func brokersNode(cluster *Cluster, client *Client) Node {
	if cluster.Name == "" {
		return newNode(brokersX, brokersWidth, "unknown", client.To, "no brokers found")
	}
	namespace, name, _ := strings.Cut(cluster.Name, "/")
	return newNode(brokersX, brokersWidth, "brokers", name, "in "+namespace)
}

func clientNode(client *Client) ClientNode {
	name, kind := client.title()
	class, note, mark := string(client.Connects), kind, ""
	switch client.Connects {
	case mesh.No:
		note, mark = kind+", cannot connect", "✕"
	case mesh.Unknown:
		note, mark = kind+", connection unknown", "?"
	case mesh.Yes:
	default:
		class, note = "unused", kind+", no workload seen"
	}
	node := ClientNode{Node: newNode(clientsX, clientsWidth, class, name, note), Mark: mark}
	node.Title = strings.Join(slices.DeleteFunc([]string{node.Title, client.Principal, client.To, client.Because}, func(line string) bool { return line == "" }), "\n")
	return node
}

// linkTopics adds a client's topics to the column. Every client gets at least one node, so that no
// access and unknown access do not look alike.
func linkTopics(topics *column, cluster *Cluster, client *Client, row int, others func(Topics) string) (uses []use) {
	link := func(class, label, note string) int {
		return topics.link(newNode(topicsX, topicsWidth, class, label, note), row)
	}
	for i, one := range client.Topics {
		if rest := len(client.Topics) - i; i == maxTopics && rest > 1 {
			uses = append(uses, use{row: row, node: link("unused", fmt.Sprint(rest, " more"), "see the table"), class: "none"})
			break
		}
		node := link("topic", one.label(), cmp.Or(one.Note, others(one)))
		if one.Write != mesh.No {
			uses = append(uses, use{row, node, "write " + string(one.Write), false})
		}
		if one.Read != mesh.No {
			uses = append(uses, use{row, node, "read " + string(one.Read), true})
		}
	}
	switch {
	case client.Unknown != "":
		return append(uses, use{row: row, node: link("unknown", "unknown topics", client.Unknown), class: "unknown"})
	case len(uses) > 0:
		return uses
	case cluster.ACLs == declared:
		return []use{{row: row, node: link("unused", "none declared", "the brokers may have other ACLs"), class: "none"}}
	default:
		return []use{{row: row, node: link("unused", "no topics", "no ACL allows writing or reading"), class: "none"}}
	}
}
