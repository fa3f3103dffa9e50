package browser

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/internal/acl/flow"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// traffic collects the clients and ACLs of the cluster events/kafka.
type traffic struct {
	acls        []access.Binding
	connections []flow.Connection
}

// add adds a client. Each topic starts with > for writing, < for reading or ! for a Deny, and a
// trailing * makes it a prefix.
func (f *traffic) add(namespace, name string, answer mesh.Answer, topics ...string) {
	one := flow.Connection{From: client(namespace, name), Server: brokers("events"), To: "kafka.events:9092", Answer: answer, Principal: "User:spiffe://cluster.local/ns/" + namespace + "/sa/" + name}
	if answer != mesh.Yes {
		one.Because = "AuthorizationPolicy clients does not allow this client"
	}
	if answer != "" {
		f.connections = append(f.connections, one)
	}
	for _, topic := range topics {
		name, prefixed := strings.CutSuffix(topic[1:], "*")
		f.acls = append(f.acls, access.Binding{
			Pattern: access.Pattern{Resource: access.Topic, Name: name, Prefixed: prefixed}, Principal: one.Principal, Host: "*",
			Operation: map[byte]access.Operations{'>': access.Write, '<': access.Read, '!': access.All}[topic[0]], Deny: topic[0] == '!',
		})
	}
}

func (f *traffic) flows() []flow.Cluster {
	return flow.Build([]flow.Source{{Name: "events/kafka", Nodes: []verdict.Object{brokers("events")}, ACLs: f.acls}}, f.connections)
}

func (f *traffic) report() *audit.Report {
	one := sample()
	report := &audit.Report{Cluster: one.Cluster, Time: one.Time, Meshes: one.Meshes, Pods: one.Pods[1:2], Flows: f.flows()}
	report.Conclude()
	return report
}

// shop has three workloads.
func shop() *traffic {
	f := &traffic{}
	f.add("shop", "checkout", mesh.Yes, ">orders", "<payments")
	f.add("shop", "mailer", mesh.No, "<orders")
	f.add("billing", "invoices", mesh.Yes, "<orders", ">pay*", "!payroll")
	return f
}

// oddFlows has every kind of node, with long and hostile names.
func oddFlows() []flow.Cluster {
	f, long := shop(), strings.Repeat("a-very-long-name-", 12)
	f.add(hostile, hostile, mesh.Unknown, ">"+hostile, "<"+long)
	f.add("shop", long, mesh.Yes)
	f.add("shop", "retired", "", ">orders", "<orders")
	f.connections = append(f.connections,
		flow.Connection{From: client("shop", "legacy"), Server: brokers("events"), Answer: mesh.Yes},
		flow.Connection{From: client("shop", "typo"), To: "kafak.events.svc.cluster.local:9092", Answer: mesh.No, Because: hostile})
	return f.flows()
}

// company has a hundred workloads, forty of them in one namespace.
func company() *traffic {
	f, teams := &traffic{}, []string{"shop", "billing", "search", "logistics", "analytics", "support", "identity"}
	for n := range 100 {
		team, answer := teams[max(0, n-30)/10], mesh.Yes
		if n%23 == 7 {
			answer = mesh.No
		} else if n%37 == 20 {
			answer = mesh.Unknown
		}
		topics := []string{fmt.Sprintf(">%s.events-%d", team, n/3), fmt.Sprintf("<%s.events-%d", team, (n+2)/3)}
		if n%4 == 0 {
			topics = append(topics, "<"+teams[n%len(teams)]+".*")
		}
		f.add(team, fmt.Sprint([]string{"api", "worker", "importer", "stream-processor"}[n%4], "-", n), answer, topics...)
	}
	return f
}

// unreadable lists the labels that leave their box or are too small, and the boxes that overlap or
// leave the drawing.
const unreadable = `[...document.querySelectorAll('.drawing > svg')].flatMap(svg => {
  const frame = svg.getBoundingClientRect(), boxes = [...svg.querySelectorAll('rect')];
  return boxes.flatMap(box => {
    const a = box.getBoundingClientRect(), texts = [...box.parentNode.querySelectorAll('text')].map(text => text.getBoundingClientRect());
    const overlaps = boxes.some(other => {
      const b = other.getBoundingClientRect();
      return other != box && a.left < b.right && b.left < a.right && a.top < b.bottom && b.top < a.bottom;
    });
    return overlaps || a.bottom > frame.bottom || a.right > frame.right || texts.some(text => text.right > a.right || text.height < 10) ? [box.parentNode.textContent] : [];
  });
})`

func TestFlowIsReadable(t *testing.T) {
	for name, report := range map[string]*audit.Report{"flow-3": shop().report(), "flow-100": company().report(), "flow-odd": sample()} {
		t.Run(name, func(t *testing.T) {
			o := open(t, report)
			clients := 0
			for _, cluster := range report.Flows {
				clients += len(cluster.Clients)
			}
			for _, width := range []int64{400, 1280} {
				o.do(t, chromedp.EmulateViewport(width, 900))
				if bad := ask[[]string](t, o, unreadable); len(bad) > 0 {
					t.Errorf("at %d pixels: %q", width, bad)
				}
			}
			ask[any](t, o, "document.querySelector('article').replaceChildren(document.querySelector('.flow'))")
			o.do(t, chromedp.EmulateViewport(1280, min(1800, ask[int64](t, o, "document.body.offsetHeight"))))
			o.picture(t, name, chromedp.CaptureScreenshot())
			for _, selector := range []string{".group[open] .client", ".group td:first-child"} {
				if got := ask[int](t, o, "document.querySelectorAll('"+selector+"').length"); got != clients {
					t.Errorf("%d of %d clients match %s", got, clients, selector)
				}
			}
		})
	}
}

// Color alone must not carry the difference.
func TestFlowMarksBrokenAndUnknownConnections(t *testing.T) {
	o := open(t, company().report())
	marks := ask[map[string]int](t, o, `[...document.querySelectorAll('.client')].reduce((all, client) => {
	  const mark = (client.querySelector('.mark')?.textContent ?? '') + getComputedStyle(client.querySelector('.connects')).strokeDasharray;
	  return {...all, [mark]: (all[mark] ?? 0) + 1};
	}, {})`)
	if marks["✕8px, 4px"] != 5 || marks["?2px, 3px"] != 3 || marks["none"] != 92 {
		t.Errorf("the connections are drawn as %v", marks)
	}
}

func TestFlowFiltersByNamespace(t *testing.T) {
	o := open(t, company().report(), shop().report())
	const shown = `[...document.querySelectorAll('.group')].filter(group => group.checkVisibility()).map(group => group.querySelector('strong').innerText)`
	if got := ask[[]string](t, o, shown); len(got) != 7+2 {
		t.Errorf("without a filter it shows %q", got)
	}
	o.do(t, chromedp.Focus(".flow select"), chromedp.KeyEvent("lo"))
	// The second report has its own filter.
	if got := ask[[]string](t, o, shown); !slices.Equal(got, []string{"logistics", "shop", "billing"}) {
		t.Errorf("with a filter it shows %q", got)
	}
}
