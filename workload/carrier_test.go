package workload_test

import (
	"os"
	"path/filepath"
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/workload"
)

// TestRoutesUseDeclaredCarriers checks the routes for all fixture pods against the catalogue's
// config mechanisms.
func TestRoutesUseDeclaredCarriers(t *testing.T) {
	inputs, err := filepath.Glob("../test/fixtures/*/input.yaml")
	if err != nil {
		t.Fatal(err)
	}
	taken := make(map[workload.RouteKind]bool)
	for _, input := range inputs {
		data, err := os.ReadFile(input)
		if err != nil {
			t.Fatal(err)
		}
		for doc, err := range document.Read(document.NewFile(input, data)) {
			if err != nil {
				t.Fatal(err)
			}
			for root := range workload.Objects(doc.Root) {
				found := recognize(root)
				if found == nil {
					continue
				}
				for _, process := range found.Processes {
					route := process.Route("listeners", "PLAINTEXT://:9092")
					taken[route.Kind] = true
					if !carries(process, route.Kind) {
						t.Errorf("%s: %s uses route %s, which is not among its carriers", input, process.Distribution.Name, route.Kind)
					}
				}
			}
		}
	}
	for _, kind := range []workload.RouteKind{workload.RouteEnv, workload.RouteEnvList, workload.RouteArgument, workload.RouteNone} {
		if !taken[kind] {
			t.Errorf("no fixture uses route %s", kind)
		}
	}
}

// carries reports whether a process's distribution supports a route. Upstream scripts may run in
// any image.
func carries(process *workload.Process, kind workload.RouteKind) bool {
	if kind == workload.RouteNone {
		return true
	}
	return slices.ContainsFunc(catalogue.BuiltIn().Distributions(), func(d *catalogue.Distribution) bool {
		own := d == process.Distribution || d.Generic && d.Product == process.Distribution.Product
		return own && slices.ContainsFunc(d.Carriers(), func(c catalogue.Carrier) bool { return c.Kind == catalogue.CarrierKind(kind) })
	})
}

func TestEveryDistributionHasACarrier(t *testing.T) {
	for _, d := range catalogue.BuiltIn().Distributions() {
		carriers := d.Carriers()
		if len(carriers) == 0 {
			t.Errorf("%s has no carrier", d.Name)
		}
		for _, c := range carriers {
			if (c.Kind == catalogue.ByResource) != (c.Resource != "") || (c.Kind == catalogue.ByResource) != (d.Owner != nil) {
				t.Errorf("%s: %+v, with owner %v", d.Name, c, d.Owner)
			}
		}
	}
}

func TestProductsHaveRoles(t *testing.T) {
	all := catalogue.Roles()
	for _, d := range catalogue.BuiltIn().Distributions() {
		for _, role := range d.Product.Roles() {
			if !slices.Contains(all, role) {
				t.Errorf("%s: %q is not a role", d.Name, role)
			}
		}
	}
}
