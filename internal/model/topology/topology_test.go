package topology

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
	"github.com/sluice-dev/sluice/workload"
)

func service(name, spec string) string {
	namespace, name, _ := strings.Cut(name, "/")
	return fmt.Sprintf("{apiVersion: v1, kind: Service, metadata: {name: %s, namespace: %s}, spec: {%s}}", name, namespace, spec)
}

func services(t *testing.T) surroundings.Surroundings {
	t.Helper()
	return surroundingstest.Files(t,
		service("zk/peers", "clusterIP: None, selector: {app: zk, instance: one}"),
		service("zk/clients", "clusterIP: 10.96.0.7, selector: {app: zk, instance: one}"),
		service("zk/other", "selector: {app: zk, instance: two}"),
		service("zk/by-tier", "selector: {tier: storage}"),
		service("zk/first", "selector: {statefulset.kubernetes.io/pod-name: one-0}"),
		service("data/zookeeper", "type: ExternalName, externalName: clients.zk.svc.cluster.local"),
		service("data/hosted", "type: ExternalName, externalName: zk.example.org"),
		service("data/planned", "type: ExternalName, externalName: later.zk.svc.cluster.local"),
		service("data/loop", "type: ExternalName, externalName: loop.data.svc.cluster.local"),
		service("data/quorum", "selector: {app: control}"),
	)
}

// node returns the StatefulSet NAMESPACE/NAME. A quorum with an @ lists voters, one with an = Services of
// controllers, and any other ZooKeeper servers; ? is in a Secret. One named control runs controllers.
func node(t *testing.T, state surroundings.Surroundings, name, quorum string) *Node {
	t.Helper()
	namespace, name, _ := strings.Cut(name, "/")
	roles := "broker"
	if name == "control" {
		roles = "controller"
	}
	env := fmt.Sprintf("{name: KAFKA_PROCESS_ROLES, value: %s}, ", roles)
	switch {
	case quorum == "?":
		env += "{name: KAFKA_CONTROLLER_QUORUM_VOTERS, valueFrom: {secretKeyRef: {name: quorum, key: voters}}}"
	case strings.Contains(quorum, "@"):
		env += fmt.Sprintf("{name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: %q}", quorum)
	case quorum[0] == '=':
		env += fmt.Sprintf("{name: KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS, value: %q}", quorum[1:])
	default:
		env = fmt.Sprintf("{name: KAFKA_ZOOKEEPER_CONNECT, value: %q}", quorum)
	}
	root := documenttest.Parse(t, fmt.Sprintf(`apiVersion: apps/v1
kind: StatefulSet
metadata: {name: %s}
spec:
  template:
    metadata: {labels: {app: %[1]s}}
    spec: {containers: [{name: kafka, image: "apache/kafka:3.9.1", env: [%s]}]}
`, name, env))
	n := NodeOf(t.Context(), workload.Recognise(t.Context(), root, namespace, state), state)
	if n == nil {
		t.Fatalf("%s is not a node", name)
	}
	return n
}

func TestSameCluster(t *testing.T) {
	state := services(t)
	for _, test := range []struct {
		why, a, quorumA, b, quorumB string
		want                        mesh.Answer
	}{
		{"two spellings", "data/a", "1@c-0.c:9093", "data/b", "1@C-0.c.data.svc.cluster.local.:9093", mesh.Yes},
		{"another order", "data/a", "1@c-0.c:9093, 2@c-1.c:9093", "data/b", "2@c-1.c:9093,1@c-0.c:9093", mesh.Yes},
		{"voters and their Service", "data/a", "1@c-0.c:9093", "data/b", "=c.data:9093", mesh.Yes},
		{"from two namespaces", "data/a", "1@c-0.c:9093", "logs/b", "1@c-0.c.data.svc:9093", mesh.Yes},
		{"one chart in two namespaces", "data/a", "1@c-0.c:9093", "logs/a", "1@c-0.c:9093", mesh.No},
		{"two quorums behind one Service", "data/a", "1@blue-0.c:9093", "data/b", "1@green-0.c:9093", mesh.No},
		{"two environments of one StatefulSet", "data/a", "1@blue-0.c:9093", "data/a", "1@green-0.c:9093", mesh.No},
		{"different pods of one StatefulSet", "data/a", "=c-0.c:9093", "data/b", "=c-1.c:9093", mesh.Unknown},
		{"a Service for each pod", "data/a", "1@c-0.data:9093", "data/b", "1@c-0.data.svc:9093", mesh.Yes},
		{"no namespace", "/a", "1@c-0.c:9093", "/b", "1@c-0.c.data.svc:9093", mesh.Unknown},
		{"each on localhost", "data/a", "1@localhost:9093", "data/b", "1@localhost:9093", mesh.No},
		{"a controller by pod name", "data/control", "1@localhost:9093", "data/b", "1@control-0.c:9093", mesh.Yes},
		{"a controller by Service", "data/control", "1@control-0.c:9093", "data/b", "=quorum:9093", mesh.Yes},
		{"a hidden quorum", "data/a", "?", "data/b", "1@c-0.c:9093", mesh.Unknown},
		{"two Services of one ensemble", "data/a", "one-0.peers.zk.svc:2181", "logs/b", "clients.zk:2181", mesh.Yes},
		{"a Service for one server", "data/a", "one-0.peers.zk.svc:2181", "data/b", "first.zk:2181", mesh.Yes},
		{"an alias", "data/a", "zookeeper:2181", "data/b", "clients.zk:2181", mesh.Yes},
		{"a cluster IP", "data/a", "10.96.0.7:2181", "data/b", "clients.zk:2181", mesh.Yes},
		{"two ensembles", "data/a", "clients.zk:2181", "data/b", "other.zk:2181", mesh.No},
		{"unrelated selectors", "data/a", "clients.zk:2181", "data/b", "by-tier.zk:2181", mesh.Unknown},
		{"a Service that is not in the files", "data/a", "clients.zk:2181", "data/b", "unseen.zk:2181", mesh.Unknown},
		{"two paths", "data/a", "clients.zk:2181/a", "data/b", "clients.zk:2181/b", mesh.No},
		{"the root path", "data/a", "clients.zk:2181/", "data/b", "clients.zk:2181", mesh.Yes},
		{"one external name", "data/a", "hosted:2181", "logs/b", "zk.example.org:2181", mesh.Yes},
		{"two external names", "data/a", "zk.example.org:2181", "data/b", "zk.example.net:2181", mesh.Unknown},
		{"two addresses", "data/a", "192.0.2.1:2181", "data/b", "192.0.2.2:2181", mesh.No},
	} {
		a, b := node(t, state, test.a, test.quorumA), node(t, state, test.b, test.quorumB)
		if got, back := a.SameCluster(b), b.SameCluster(a); got != test.want || back != test.want {
			t.Errorf("%s: %s, and %s the other way; want %s", test.why, got, back, test.want)
		}
		if index := NewIndex([]*Node{a, nil, b}); (index.ClusterOf(a) == index.ClusterOf(b)) != (test.want == mesh.Yes) {
			t.Errorf("%s: the index has the clusters %d and %d", test.why, index.ClusterOf(a), index.ClusterOf(b))
		}
	}
}

func TestTheIndexIgnoresSpellingAndOrder(t *testing.T) {
	random := rand.New(rand.NewPCG(54, 1))
	namespaces := []string{"data", "logs"}
	for round := range 50 {
		var nodes []*Node
		truth := map[*Node]string{}
		for i := range 8 {
			own, home, set := namespaces[random.IntN(2)], namespaces[random.IntN(2)], []string{"blue", "green"}[random.IntN(2)]
			suffixes := []string{"." + home, "." + home + ".svc", "." + home + ".svc.cluster.local", "." + home + ".svc.cluster.local."}
			if own == home {
				suffixes = append(suffixes, "")
			}
			var voters []string
			for _, id := range random.Perm(3) {
				voters = append(voters, fmt.Sprintf("%d@%s-%[1]d.%[2]s%s:9093", id, set, suffixes[random.IntN(len(suffixes))]))
			}
			n := node(t, surroundings.None{}, fmt.Sprint(own, "/pool", i), strings.Join(voters, ","))
			nodes = append(nodes, n)
			truth[n] = home + "/" + set
		}
		index := NewIndex(nodes)
		for _, a := range nodes {
			for _, b := range nodes {
				if same := index.ClusterOf(a) == index.ClusterOf(b); same != (truth[a] == truth[b]) {
					t.Fatalf("round %d: %v and %v share a cluster: %t", round, a.quorum, b.quorum, same)
				}
			}
		}
	}
}

func TestResolve(t *testing.T) {
	state := services(t)
	pod := documenttest.Parse(t, `spec:
  dnsConfig: {searches: [example.org, zk.svc.cluster.local]}
  hostAliases: [{ip: 10.96.0.7, hostnames: [Legacy]}, {ip: 192.0.2.1, hostnames: [quorum]}]`)
	names := func(hosts []mesh.Host) (all []string) {
		for _, host := range hosts {
			all = append(all, host.Namespace+"/"+host.Name)
		}
		return all
	}
	for host, want := range map[string]struct{ found, missing []string }{
		"clients":     {found: []string{"zk/clients"}},
		"one-0.peers": {found: []string{"zk/peers"}},
		"legacy":      {found: []string{"zk/clients"}},
		"10.96.0.7":   {found: []string{"zk/clients"}},
		"quorum":      {}, // the alias hides the Service
		"0.0.0.0":     {},
		"zookeeper":   {found: []string{"data/zookeeper", "zk/clients"}},
		"hosted":      {found: []string{"data/hosted"}},
		"planned":     {found: []string{"data/planned"}, missing: []string{"zk/later"}},
		"loop":        {found: slices.Repeat([]string{"data/loop"}, MaxAliases)},
		"unseen":      {missing: []string{"data/unseen", "zk/unseen"}},
	} {
		got := Resolve(t.Context(), state, Origin{Namespace: "data", Pod: pod}, host)
		if !slices.Equal(names(got.Services), want.found) || !slices.Equal(names(got.Missing), want.missing) {
			t.Errorf("%s: found %q, missing %q", host, names(got.Services), names(got.Missing))
		}
	}
}

func TestServiceAccount(t *testing.T) {
	for spec, want := range map[string]string{
		``:                    "default",
		`serviceAccount: old`: "old",
		`serviceAccount: old, serviceAccountName: ""`:  "old",
		`serviceAccount: old, serviceAccountName: new`: "new",
	} {
		if got := ServiceAccount(documenttest.Parse(t, "spec: {"+spec+"}")); got != want {
			t.Errorf("%s: %s", spec, got)
		}
	}
}
