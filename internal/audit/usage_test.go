package audit

import (
	"errors"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/acl/flow"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/verdict"
)

func TestTextAndPageHaveUnusedGrantsAndWrongAddresses(t *testing.T) {
	acls := []access.Binding{{Pattern: access.Pattern{Resource: access.Topic, Name: "orders"}, Principal: "User:till", Host: "*", Operation: access.Read}}
	grants := []aclusage.Grant{{Object: verdict.Object{Kind: "RoleBinding", Namespace: "shop", Name: "till"}, ACLs: acls}}
	r := &Report{unrouted: []Connection{{To: "kafak:9092", Answer: mesh.No, Because: "kafak does not resolve"}}}
	r.AddFlows([]flow.Source{
		{Name: "bus/main", ACLs: acls, Grants: grants, Traffic: &aclusage.Traffic{}},
		{Name: "bus/side", ACLs: acls, Grants: grants, Traffic: &aclusage.Traffic{Gap: "a gap"}},
	})
	var text, page strings.Builder
	if err := errors.Join(r.WriteText(&text, report.NewStyle(false)), WriteHTML(&page, r)); err != nil {
		t.Fatal(err)
	}
	for _, want := range []string{"RoleBinding shop/till", "Read topic orders", "0 unused, 0 in use and 1 unknown", "kafak does not resolve"} {
		if strings.Count(text.String(), want) != 1 || strings.Count(page.String(), want) != 1 {
			t.Errorf("want %q once in the page, and in\n%s", want, &text)
		}
	}
}
