package flow

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/mesh"
)

const (
	// shownEnds limits the clients on one side of a topic before the rest is collapsed.
	shownEnds = 6
	// shownLinks limits a client's links to other topics.
	shownLinks = 3
	// blocked is the state of an arrow whose client cannot connect.
	blocked aclusage.State = "blocked"
)

// Lanes is the view by topic of one cluster. Each topic has its own row, so that no arrows cross however
// many clients there are. Links lead from a client to the topics before and after it.
type Lanes struct {
	Cluster string
	Topics  []Lane
	// Stranded lists the clients that cannot connect and have no topic.
	Stranded []End
}

// Lane is a topic with its clients. Namespaces lists their positions in Graph.Namespaces.
type Lane struct {
	Link
	Namespaces                   string
	Problem                      bool
	Producers, Consumers, Denied Ends
}

// Link refers to a Lane. ID is unique within a Graph.
type Link struct{ ID, Label string }

// Ends is one side of a topic, with the problems first.
type Ends struct{ First, More []End }

// End is a client with its arrow.
type End struct {
	Namespace, Name, Title, Note string
	// Connects is the class of its box, and Because explains a broken or unknown connection.
	Connects, Because string
	State             aclusage.State
	Label             string
	// Links are the topics that a producer reads or a consumer writes, which Verb says.
	Verb      string
	Links     []Link
	MoreLinks int
}

// addLanes adds the view by topic of a cluster. prefix makes its IDs unique.
func (g *Graph) addLanes(cluster *Cluster, prefix string) {
	lanes := Lanes{Cluster: cmp.Or(cluster.Name, "other addresses"), Topics: make([]Lane, len(cluster.Topics))}
	writes, reads, drawn := map[*Client][]Link{}, map[*Client][]Link{}, map[string]bool{}
	for i, topic := range cluster.Topics {
		link := Link{fmt.Sprint(prefix, "-", i), Topics{Name: topic.Name, Prefixed: topic.Prefixed}.label()}
		lanes.Topics[i].Link = link
		addLinks(writes, topic.Producers, link)
		addLinks(reads, topic.Consumers, link)
	}
	for i, topic := range cluster.Topics {
		lane := &lanes.Topics[i]
		lane.Producers, lane.Consumers, lane.Denied = endsOf(topic.Producers, "reads", reads), endsOf(topic.Consumers, "writes", writes), endsOf(topic.Denied, "", nil)
		var namespaces []string
		for _, arrow := range topic.arrows() {
			at, _ := slices.BinarySearch(g.Namespaces, arrow.from().namespace())
			namespaces, drawn[arrow.Workload.String()] = append(namespaces, strconv.Itoa(at)), true
			lane.Problem = lane.Problem || arrow.State == denied || arrow.from().Connects == mesh.No
		}
		slices.Sort(namespaces)
		lane.Namespaces = strings.Join(slices.Compact(namespaces), " ")
	}
	slices.SortFunc(lanes.Topics, func(a, b Lane) int { // prefixes last
		return cmp.Or(cmp.Compare(strings.Count(a.Label, "*"), strings.Count(b.Label, "*")), cmp.Compare(a.Label, b.Label))
	})
	for i := range cluster.Clients {
		if client := &cluster.Clients[i]; client.Connects == mesh.No && !drawn[client.Workload.String()] {
			lanes.Stranded = append(lanes.Stranded, endOf(&Arrow{client: client}))
		}
	}
	if len(lanes.Topics)+len(lanes.Stranded) > 0 {
		g.Lanes = append(g.Lanes, lanes)
	}
}

func (t *Topic) arrows() []Arrow { return slices.Concat(t.Producers, t.Consumers, t.Denied) }

// from returns the arrow's client, or as much of it as a report that was decoded from JSON has.
func (a *Arrow) from() *Client {
	if a.client == nil {
		return &Client{Workload: a.Workload, Principal: a.Principal}
	}
	return a.client
}

func addLinks(links map[*Client][]Link, arrows []Arrow, link Link) {
	for i := range arrows {
		if arrow := &arrows[i]; arrow.State != denied && arrow.State != aclusage.Unused {
			links[arrow.from()] = append(links[arrow.from()], link)
		}
	}
}

func endsOf(arrows []Arrow, verb string, links map[*Client][]Link) Ends {
	var all []End
	for i := range arrows {
		end, own := endOf(&arrows[i]), links[arrows[i].from()]
		end.Verb, end.Links, end.MoreLinks = verb, own[:min(len(own), shownLinks)], max(len(own)-shownLinks, 0)
		all = append(all, end)
	}
	order := []aclusage.State{blocked, denied, aclusage.InUse, allowed, aclusage.Unknown, aclusage.Unused}
	slices.SortStableFunc(all, func(a, b End) int { return cmp.Compare(slices.Index(order, a.State), slices.Index(order, b.State)) })
	if len(all) <= shownEnds+1 {
		return Ends{First: all}
	}
	return Ends{all[:shownEnds], all[shownEnds:]}
}

func endOf(arrow *Arrow) End {
	client := arrow.from()
	name, kind := client.title()
	end := End{Name: name, Title: strings.TrimSpace(kind + "\n" + client.Principal), Note: arrow.Note, Connects: string(client.Connects), State: arrow.State, Label: arrow.State.Words()}
	if namespace := client.namespace(); namespace != otherPrincipals {
		end.Namespace = namespace
	}
	switch client.Connects {
	case mesh.No:
		if end.Because = client.Because; arrow.State != denied {
			end.State, end.Label = blocked, "cannot connect"
		}
		if arrow.State == aclusage.InUse {
			end.Note = "its principal used the topic in this period"
		}
	case mesh.Unknown:
		end.Because = "connection unknown: " + client.Because
	case mesh.Yes:
	default:
		end.Connects, end.Note = "absent", strings.TrimSuffix("no workload seen; "+end.Note, "; ")
	}
	return end
}
