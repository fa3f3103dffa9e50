package pipeline_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

// adviceFor returns the fix for the connection of the last pod to the brokers, and the messages of the rules about mTLS.
func adviceFor(t *testing.T, text string) (fix, findings string) {
	t.Helper()
	review := pipeline.New(settings.Default(), surroundingstest.Files(t, text))
	var requests []pipeline.Request
	for doc, err := range document.Read(document.NewFile("all.yaml", []byte(text))) {
		if err != nil {
			t.Fatal(err)
		}
		request := pipeline.Request{Root: doc.Root, Document: doc, SkipMutators: true}
		result, err := review.Review(t.Context(), request)
		if err != nil {
			t.Fatal(err)
		}
		for i := range result.Verdict.Findings {
			if found := &result.Verdict.Findings[i]; strings.Contains(found.Message, "send plaintext") {
				findings = fmt.Sprintln(findings + found.Message)
			}
		}
		requests = append(requests, request)
	}
	network, err := review.Network(t.Context(), requests, nil, pipeline.Running)
	if err != nil {
		t.Fatal(err)
	}
	c, err := network.Connect(t.Context(), network.Members[len(network.Members)-1], "log", 9094)
	if err != nil || c.Answer != mesh.No {
		t.Fatalf("%+v, %v", c, err)
	}
	return c.Fix, findings
}

func TestNoAdviceOfIstioMutualWhileABrokerLacksASidecar(t *testing.T) {
	rule := func(mode string) string {
		return object("networking.istio.io/v1", "DestinationRule", "data", "{host: log, trafficPolicy: {tls: {mode: "+mode+"}}}")
	}
	rest := object("security.istio.io/v1", "PeerAuthentication", "data", "{mtls: {mode: STRICT}}") +
		runningPods("Job", "cart", "none", "app: cart", "s", "{name: app, image: cart}")
	for _, more := range []string{"", rule("DISABLE"), rule("ISTIO_MUTUAL")} {
		fix, findings := adviceFor(t, meshNamespaces+kraftPods("log", "sns")+more+rest)
		if !strings.Contains(fix, "until log-1 ") || !strings.Contains(fix, "PERMISSIVE") || strings.Contains(fix+findings, "ISTIO_MUTUAL") ||
			strings.Contains(findings, "PERMISSIVE") == strings.Contains(more, "ISTIO_MUTUAL") {
			t.Errorf("with %q the fix is %q, and the findings are\n%s", more, fix, findings)
		}
	}
	if fix, _ := adviceFor(t, meshNamespaces+kraftPods("log", "sss")+rule("DISABLE")+rest); !strings.Contains(fix, "ISTIO_MUTUAL") {
		t.Errorf("with all sidecars the fix is %q", fix)
	}
}

func TestClientThatIstioCNIMissedNeedsNoSidecar(t *testing.T) {
	client := runningPods("Job", "cart", "none", "app: cart, istio.io/dataplane-mode: ambient", "n", "{name: app, image: cart}")
	for kind, spec := range map[string]string{
		"PeerAuthentication":  "{mtls: {mode: STRICT}}",
		"AuthorizationPolicy": `{rules: [{from: [{source: {principals: ["*"]}}]}]}`,
	} {
		fix, _ := adviceFor(t, meshNamespaces+kraftPods("log", "sss")+object("security.istio.io/v1", kind, "data", spec)+client)
		if !strings.Contains(fix, "istio-cni") {
			t.Errorf("with a %s the fix is %q", kind, fix)
		}
	}
}
