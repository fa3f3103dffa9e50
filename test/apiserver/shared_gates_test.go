package apiserver

import (
	"bytes"
	"io"
	"net/http"
	"sync"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/settings"
)

// sharedLabel marks the namespaces of sharedGates.
const sharedLabel = "sluice.test/shared-gate"

// sharedGates serves many gates through one pair of webhook configurations. The API server compiles the
// match conditions of each new configuration, which costs more than admitting a fixture.
type sharedGates struct {
	expression string
	// handlers has the http.Handler of each namespace.
	handlers sync.Map
}

func newSharedGates(t *testing.T) *sharedGates {
	t.Helper()
	gates := &sharedGates{expression: matchExpression(settings.Default())}
	url, authority := serveTLS(t, gates)
	registerWebhooks(t, "shared", url, authority, settings.Default(), func(selector *metav1.LabelSelector) {
		selector.MatchExpressions = append(selector.MatchExpressions, metav1.LabelSelectorRequirement{Key: sharedLabel, Operator: metav1.LabelSelectorOpExists})
	})
	return gates
}

// add is like newGate. Settings that change the match conditions get configurations of their own.
func (gates *sharedGates) add(t *testing.T, namespace string, s settings.Settings) *gate {
	t.Helper()
	if matchExpression(s) != gates.expression {
		return newGate(t, namespace, s)
	}
	g := &gate{namespace: namespace}
	gates.handlers.Store(namespace, g.handler(s))
	t.Cleanup(func() { gates.handlers.Delete(namespace) })
	patchNamespace(t, namespace, `{"labels":{"`+sharedLabel+`":"true"}}`)
	g.await(t)
	return g
}

// ServeHTTP passes a review to the gate of its namespace.
func (gates *sharedGates) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	body, _ := io.ReadAll(r.Body)
	review, _ := document.ParseJSON(body)
	handler, found := gates.handlers.Load(review.At("request", "namespace").Text())
	if !found {
		http.NotFound(w, r)
		return
	}
	r.Body = io.NopCloser(bytes.NewReader(body))
	handler.(http.Handler).ServeHTTP(w, r)
}
