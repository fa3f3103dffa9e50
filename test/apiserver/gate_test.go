package apiserver

import (
	"bytes"
	"context"
	"encoding/pem"
	"errors"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/json"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/webhook"
	"github.com/sluice-dev/sluice/workload"
)

// gate runs the real webhook handlers over TLS for one namespace, with the real webhook
// configurations, and records the reviews.
type gate struct {
	namespace string
	url       string
	authority []byte

	mutex   sync.Mutex
	reviews []reviewed
}

// reviewed is one recorded review.
type reviewed struct {
	path     string
	request  *admissionv1.AdmissionRequest
	response *admissionv1.AdmissionResponse
	// tree is the object after the pipeline, and result is its result. Both are zero if the handler
	// did not run the pipeline.
	tree   *document.Node
	result pipeline.Result
}

// gateTimeoutSeconds is the webhook timeout in seconds. A busy machine can need more than the default of
// two for the largest pods.
const gateTimeoutSeconds int32 = 30

// newGate starts a gate and waits until the API server calls it.
func newGate(t *testing.T, namespace string, s settings.Settings) *gate {
	t.Helper()
	g := &gate{namespace: namespace}
	g.serve(t, g.handler(s))
	registerWebhooks(t, namespace, g.url, g.authority, s, func(selector *metav1.LabelSelector) { only(selector, namespace) })
	g.await(t)
	return g
}

func (g *gate) handler(s settings.Settings) http.Handler {
	state := surroundings.WithSettings(plane.state, s.Mesh)
	asked := &recordingReviewer{Reviewer: pipeline.New(s, state)}
	admission := webhook.NewAdmission(asked, "sluice-system", webhook.NewMetrics(), slog.New(slog.DiscardHandler))
	mux := http.NewServeMux()
	mux.Handle(webhook.MutatePath, g.recording(admission.MutateHandler()))
	mux.Handle(webhook.ValidatePath, g.recording(admission.ValidateHandler()))
	return mux
}

func matchExpression(s settings.Settings) string { return workload.By(s.Catalogue()).MatchExpression() }

// registerWebhooks creates the webhook configurations for the namespaces that narrow leaves.
func registerWebhooks(t *testing.T, name, url string, authority []byte, s settings.Settings, narrow func(*metav1.LabelSelector)) {
	t.Helper()
	endpoint := webhook.Endpoint{Namespace: "sluice-system", URL: url, CABundle: authority, Expression: matchExpression(s)}
	mutating := webhook.MutatingConfiguration(endpoint)
	mutating.Name += "-" + name
	for i := range mutating.Webhooks {
		narrow(mutating.Webhooks[i].NamespaceSelector)
		mutating.Webhooks[i].TimeoutSeconds = new(gateTimeoutSeconds)
	}
	validating := webhook.ValidatingConfiguration(endpoint)
	validating.Name += "-" + name
	for i := range validating.Webhooks {
		narrow(validating.Webhooks[i].NamespaceSelector)
		validating.Webhooks[i].TimeoutSeconds = new(gateTimeoutSeconds)
	}
	createForTest(t, mutating)
	createForTest(t, validating)
}

// await waits until the API server calls the gate.
func (g *gate) await(t *testing.T) {
	t.Helper()
	eventually(t, "the webhook configurations", func(ctx context.Context) error {
		probe := &corev1.Pod{
			ObjectMeta: named(g.namespace, "probe"),
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "zookeeper", Image: "zookeeper:3.9"}}},
		}
		if err := plane.client.Create(ctx, probe, client.DryRunAll); err != nil {
			return err
		}
		if len(g.seen(webhook.MutatePath)) == 0 || len(g.seen(webhook.ValidatePath)) == 0 {
			return errors.New("the API server does not call yet")
		}
		return nil
	})
	g.forget()
}

// serve starts an HTTPS server for the test.
func (g *gate) serve(t *testing.T, handler http.Handler) {
	t.Helper()
	g.url, g.authority = serveTLS(t, handler)
}

func serveTLS(t *testing.T, handler http.Handler) (url string, authority []byte) {
	t.Helper()
	server := httptest.NewTLSServer(handler)
	t.Cleanup(server.Close)
	return server.URL, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw})
}

// createForTest creates an object, and deletes it when the test ends.
func createForTest(t *testing.T, configuration client.Object) {
	t.Helper()
	if err := plane.client.Create(t.Context(), configuration); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := plane.client.Delete(context.Background(), configuration); err != nil {
			t.Error(err)
		}
	})
}

// only narrows a selector to one namespace.
func only(selector *metav1.LabelSelector, namespace string) {
	selector.MatchExpressions = append(selector.MatchExpressions, metav1.LabelSelectorRequirement{
		Key: corev1.LabelMetadataName, Operator: metav1.LabelSelectorOpIn, Values: []string{namespace},
	})
}

// recordingReviewer is a Reviewer that records its request and result in the context.
type recordingReviewer struct{ webhook.Reviewer }

type noteKey struct{}

// Review runs and records a review.
func (a *recordingReviewer) Review(ctx context.Context, request pipeline.Request) (pipeline.Result, error) {
	result, err := a.Reviewer.Review(ctx, request)
	if note, ok := ctx.Value(noteKey{}).(*reviewed); ok {
		note.tree, note.result = request.Root, result
	}
	return result, err
}

// recording wraps a handler to record each review.
func (g *gate) recording(handler http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, err := io.ReadAll(r.Body)
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		r.Body = io.NopCloser(bytes.NewReader(body))
		note := reviewed{path: r.URL.Path}
		recorder := httptest.NewRecorder()
		handler.ServeHTTP(recorder, r.WithContext(context.WithValue(r.Context(), noteKey{}, &note)))

		var asked, answered admissionv1.AdmissionReview
		if json.Unmarshal(body, &asked) == nil {
			note.request = asked.Request
		}
		if json.Unmarshal(recorder.Body.Bytes(), &answered) == nil {
			note.response = answered.Response
		}
		g.mutex.Lock()
		g.reviews = append(g.reviews, note)
		g.mutex.Unlock()
		w.Header().Set("Content-Type", recorder.Header().Get("Content-Type"))
		w.WriteHeader(recorder.Code)
		_, _ = w.Write(recorder.Body.Bytes())
	})
}

// seen returns the reviews received on a path.
func (g *gate) seen(path string) []reviewed {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	return slices.DeleteFunc(slices.Clone(g.reviews), func(r reviewed) bool { return r.path != path })
}

// forget clears the recorded reviews.
func (g *gate) forget() {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	g.reviews = nil
}
