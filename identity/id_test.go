package identity

import "testing"

func TestNameAppliesTheTemplate(t *testing.T) {
	id := ID{"cluster.local", "shop", "checkout"}
	for form, want := range map[string]string{
		"":                              "spiffe://cluster.local/ns/shop/sa/checkout",
		"{id}":                          "spiffe://cluster.local/ns/shop/sa/checkout",
		"{namespace}/{service-account}": "shop/checkout",
		"{trust-domain}:{namespace}":    "cluster.local:shop",
	} {
		if got := id.Name(form); got != want {
			t.Errorf("%q gives %s, not %s", form, got, want)
		}
	}
}
