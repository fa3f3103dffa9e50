package teamstatus

import (
	"fmt"
	"slices"
	"testing"
	"time"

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
		if w.Record("a", map[string]*Cluster{"shop": entry}); differs(stored, w.compose("shop", w.results)) != want {
			t.Errorf("%+v: want a write: %t", entry, want)
		}
	}
	w.Record("a", map[string]*Cluster{"shop": {Name: "a", Checked: checked, ACLs: []ACL{acl}, Bindings: slices.Repeat([]Binding{{Name: "b"}}, 50_000)}})
	if got := w.compose("shop", w.results); len(encode(got)) > maxSize || !got.Clusters[0].Truncated || got.Clusters[0].ACLs != nil {
		t.Errorf("a large status takes %d bytes", len(encode(got)))
	}
}
