package teamstatus

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
)

var checked = time.Unix(1e9, 0).UTC()

func TestReviewNeverTakesAnOldResultForANewOne(t *testing.T) {
	for name, test := range map[string]struct {
		change func(*Cluster, *kafkaroles.Objects)
		names  []string
		want   string
	}{
		"unchanged":             {func(*Cluster, *kafkaroles.Objects) {}, nil, "[applied]"},
		"changed Role":          {func(_ *Cluster, o *kafkaroles.Objects) { o.Roles[0].Version = "3" }, nil, "[pending]"},
		"deleted Role":          {func(_ *Cluster, o *kafkaroles.Objects) { o.Roles = nil }, nil, "[pending]"},
		"changed binding":       {func(_ *Cluster, o *kafkaroles.Objects) { o.Bindings[0].Version = "3" }, nil, "[pending]"},
		"deleted binding":       {func(_ *Cluster, o *kafkaroles.Objects) { o.Bindings = nil }, nil, "[pending]"},
		"new binding":           {func(c *Cluster, _ *kafkaroles.Objects) { c.Bindings = nil }, nil, "[pending]"},
		"slower second cluster": {func(c *Cluster, _ *kafkaroles.Objects) { c.Bindings[0].AlsoFor = []string{"second"} }, nil, "[applied pending]"},
		"stopped controller":    {func(c *Cluster, _ *kafkaroles.Objects) { c.Checked = checked.Add(-time.Hour) }, nil, "[unknown]"},
		"no room":               {func(c *Cluster, _ *kafkaroles.Objects) { c.Bindings, c.Truncated = nil, true }, nil, "[unknown]"},
		"misspelled name":       {func(*Cluster, *kafkaroles.Objects) {}, []string{"c"}, "[unknown]"},
		"wrong roleRef":         {func(c *Cluster, o *kafkaroles.Objects) { c.Bindings, o.Bindings[0].Role = nil, "x" }, nil, "[refused]"},
		"unrelated binding":     {func(c *Cluster, o *kafkaroles.Objects) { c.Bindings, o.Roles = nil, nil }, nil, "[]"},
	} {
		status := &Status{[]Cluster{{Name: "first", Checked: checked, Bindings: []Binding{{Name: "b", Version: "1", Role: "r", RoleVersion: "2", State: Applied}}}}}
		objects := &kafkaroles.Objects{
			Roles:    []*kafkaroles.Role{{Object: kafkaroles.Object{Kind: "Role", Name: "r", Version: "2"}, Rules: []kafkaroles.Rule{{}}}},
			Bindings: []*kafkaroles.Binding{{Object: kafkaroles.Object{Name: "b", Version: "1"}, RoleKind: "Role", Role: "r"}},
		}
		test.change(&status.Clusters[0], objects)
		var got []State
		for _, row := range status.Review(objects, test.names, checked) {
			got = append(got, row.State)
		}
		if fmt.Sprint(got) != test.want {
			t.Errorf("%s: got %v, want %s", name, got, test.want)
		}
	}
}

func TestAStatusIsWrittenWhenItChangesOrAges(t *testing.T) {
	acl := ACL{Pattern: access.Pattern{Resource: access.TransactionalID, Name: "a", Prefixed: true}, Principal: "User:a", Host: "*", Operation: access.All, Deny: true}
	w := NewWriter(nil, nil, "", []Cluster{{Name: "a"}, {Name: "b"}}, nil)
	stored, err := Parse("shop", encode(Status{[]Cluster{{Name: "a", Checked: checked, ACLs: []ACL{acl}}, {Name: "b", Checked: checked}}}))
	if err != nil {
		t.Fatal(err)
	}
	w.stored = map[string]*Status{"shop": stored}
	for entry, want := range map[*Cluster]bool{
		{Name: "a", Checked: checked.Add(time.Minute), ACLs: []ACL{acl}}: false,
		{Name: "a", Checked: checked.Add(refresh), ACLs: []ACL{acl}}:     true,
		{Name: "a", Checked: checked, ACLs: []ACL{}}:                     true,
	} {
		if w.Record("a", map[string]*Cluster{"shop": entry}); differs(stored, w.compose("shop")) != want {
			t.Errorf("%+v: want a write: %t", entry, want)
		}
	}
	w.Record("a", map[string]*Cluster{"shop": {Name: "a", Checked: checked, ACLs: []ACL{acl}, Bindings: slices.Repeat([]Binding{{Name: "b"}}, 50_000)}})
	if got := w.compose("shop"); len(encode(got)) > maxSize || !got.Clusters[0].Truncated {
		t.Errorf("a large status takes %d bytes", len(encode(got)))
	}
}

func TestOtherNamespacesCannotDisplaceBindingsOrSmallShares(t *testing.T) {
	acl := ACL{Pattern: access.Pattern{Resource: access.Topic, Name: "a"}, Principal: "User:a", Host: "*", Operation: access.Read}
	c := &Cluster{Bindings: slices.Repeat([]Binding{{Name: "b"}}, 100), ACLs: []ACL{acl}, Owned: []Names{NamesOf(acl.Pattern)}}
	for i := range 40 {
		c.Requests = append(c.Requests, slices.Repeat([]Request{{Namespace: fmt.Sprint("noisy", i), Accounts: map[string][]ACL{"a": {acl}}}}, 100)...)
		c.Access = append(c.Access, Grants{Namespace: fmt.Sprint("noisy", i), ACLs: slices.Repeat([]ACL{acl}, 100)})
	}
	c.Requests, c.Access = append(c.Requests, Request{Namespace: "quiet", Accounts: map[string][]ACL{"a": {acl}}}), append(c.Access, Grants{Namespace: "quiet", ACLs: []ACL{acl}})
	const size = 100 << 10
	if c.shrink(size); Size(c) > size || c.Truncated || len(c.Bindings) != 100 || c.ACLs == nil || len(c.Requests)+c.MoreRequests != 4001 {
		t.Fatalf("%d bytes hold %d bindings and %d requests", Size(c), len(c.Bindings), len(c.Requests))
	}
	if c.Requests[len(c.Requests)-1].Namespace != "quiet" || len(c.Access[40].ACLs) != 1 || c.ShowsAllOn(acl.Pattern) {
		t.Errorf("got %+v and %+v", c.Requests[len(c.Requests)-1], c.Access[40])
	}
}

// patched stands in for an API server that accepts every write.
type patched struct {
	client.Writer
	count int
}

func (p *patched) Patch(context.Context, client.Object, client.Patch, ...client.PatchOption) error {
	p.count++
	return nil
}

func TestAStatusIsOnlyCompleteWithEvidence(t *testing.T) {
	api := &patched{}
	w := NewWriter(api, nil, "", []Cluster{{Name: "a", Namespace: "bus"}, {Name: "b", Namespace: "bus"}}, nil)
	w.stored, w.existing = map[string]*Status{}, map[string]bool{}
	record := func(cluster string, read bool, delegated ...string) {
		entry := &Cluster{Name: cluster, Namespace: "bus", Checked: checked, Confirmed: &read, Delegated: delegated, Bindings: []Binding{{Name: "old"}}}
		if read {
			entry.ACLs = []ACL{}
		}
		w.Record(cluster, map[string]*Cluster{"shop": entry})
		w.update(t.Context(), "shop")
	}
	expect := func(want bool, why string) {
		t.Helper()
		if got := !slices.ContainsFunc(w.stored["shop"].Clusters, func(c Cluster) bool { return c.CheckComplete("shop", checked) != nil }); got != want {
			t.Errorf("%s: complete is %t", why, got)
		}
	}
	record("a", true, "x")
	expect(false, "no round for b yet")
	record("b", false)
	expect(true, "b is down, and the team has no names there")
	writes := api.count
	if w.Expect(t.Context(), "a", map[string][]string{"shop": {"old"}}); api.count != writes {
		t.Error("a reported binding causes a write")
	}
	w.Expect(t.Context(), "a", map[string][]string{"shop": {"old", "new"}})
	expect(false, "a binding is about to be applied")
	record("a", true, "x")
	expect(true, "its round has ended")
	record("b", false, "x")
	expect(false, "b is down")
	record("b", false)
	expect(false, "the delegation was deleted while b is down")
	record("b", true)
	expect(true, "b is back")

	for text, want := range map[string]bool{`[]`: true, `null`: false} {
		old, err := Parse("shop", `{"clusters":[{"name":"a","checked":"`+checked.Format(time.RFC3339)+`","acls":`+text+`}]}`)
		if err != nil || (old.Clusters[0].CheckComplete("shop", checked) == nil) != want {
			t.Errorf("release 0.3 with the ACLs %s: %v", text, err)
		}
	}
}
