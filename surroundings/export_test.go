package surroundings

import (
	"strings"
	"testing"
)

const (
	earlierNamespace = "---\napiVersion: v1\nkind: Namespace\nmetadata:\n  annotations: {}\n  labels:\n    istio-injection: enabled\n  name: events\n"
	earlierAccount   = "---\napiVersion: v1\nkind: ServiceAccount\nmetadata:\n  name: default\n  namespace: events\n  uid: 5c1e\n"
	earlierPolicy    = "---\napiVersion: security.istio.io/v1\nkind: AuthorizationPolicy\nmetadata:\n  name: none\n  namespace: events\nspec: {}\n"
	earlierSidecar   = "---\napiVersion: networking.istio.io/v1\nkind: Sidecar\nmetadata:\n  name: default\n  namespace: events\nspec: {}\n"
)

func TestGapsOfExports(t *testing.T) {
	const (
		header       = "{apiVersion: sluice.dev/v1, kind: ContextExport, metadata: {name: cluster}, listed: [Service], forbidden: [ServiceEntry.networking.istio.io, MeshConfig.istio.io]}\n"
		first        = earlierNamespace + earlierPolicy + earlierAccount
		handWritten  = "---\napiVersion: v1\nkind: Service\nmetadata:\n  labels: {app: kafka}\n  name: kafka\nspec: {}\n"
		exportAgain  = "run \"sluice context export\" again"
		routesDenied = first + "---\n# gateways.networking.istio.io are not here: this account may not list them\n"
	)
	for name, test := range map[string]struct {
		text    string
		kind    Kind
		says    string
		partial bool
	}{
		"listed kind":              {text: header + earlierNamespace + earlierAccount, kind: Service},
		"forbidden kind":           {text: header, kind: ServiceEntry, says: "without permission to list serviceentries.networking.istio.io"},
		"forbidden mesh config":    {text: header, kind: MeshConfig, says: "configmaps"},
		"kind of a later release":  {text: header, kind: NetworkPolicy, says: exportAgain},
		"earlier, network policy":  {text: first, kind: NetworkPolicy, says: exportAgain},
		"earlier, with workloads":  {text: first + handWritten, kind: NetworkPolicy, says: exportAgain},
		"earlier, no accounts":     {text: earlierNamespace + earlierPolicy, kind: NetworkPolicy, says: exportAgain},
		"earlier, annotations":     {text: first, kind: AuthorizationPolicy, says: exportAgain, partial: true},
		"earlier, labels":          {text: first, kind: NamespaceKind, says: exportAgain, partial: true},
		"earlier, no such objects": {text: first, kind: PeerAuthentication},
		"first release, routes":    {text: first, kind: Gateway, says: exportAgain},
		"second release, routes":   {text: first + earlierSidecar, kind: Gateway},
		"second release, comment":  {text: routesDenied, kind: Gateway, says: "without permission to list gateways.networking.istio.io"},
		"sorted namespace":         {text: earlierNamespace, kind: NetworkPolicy},
		"sorted manifests":         {text: earlierNamespace + earlierPolicy + handWritten, kind: NetworkPolicy},
		"other namespace labels":   {text: strings.Replace(first, "istio-injection", "team", 1), kind: NetworkPolicy},
	} {
		gaps := Gaps(t.Context(), filesOf(t, test.text), test.kind, "events")
		if test.says == "" && len(gaps) > 0 || test.says != "" && (len(gaps) != 1 || gaps[0].Partial != test.partial || !strings.Contains(gaps[0].Message, test.says)) {
			t.Errorf("%s: %+v", name, gaps)
		}
		if !Relevant([]byte(test.text)) {
			t.Errorf("%s: not read from the inputs", name)
		}
	}
}
