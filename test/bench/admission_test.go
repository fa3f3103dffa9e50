package main

import (
	"bytes"
	"context"
	"io"
	"log/slog"
	"net/http"
	"net/url"
	"os"
	"testing"

	"github.com/go-logr/logr"
	"sigs.k8s.io/controller-runtime/pkg/log"
	"sigs.k8s.io/controller-runtime/pkg/webhook/admission"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/webhook"
	"github.com/sluice-dev/sluice/workload"
)

// table.go refers to these benchmarks by name.

// BenchmarkDecodeEncode is the baseline: parsing a review and serializing it again.
func BenchmarkDecodeEncode(b *testing.B) {
	body := reviewBody(b)
	var out []byte
	b.ReportAllocs()
	for b.Loop() {
		root, err := document.ParseJSON(body)
		if err != nil {
			b.Fatal(err)
		}
		out = root.AppendJSON(out[:0])
	}
}

// BenchmarkInject measures recognition and all mutators on a parsed tree.
func BenchmarkInject(b *testing.B) {
	body := reviewBody(b)
	p := pipeline.New(settings.Default(), surroundings.None{})
	// A mutated tree cannot be reused, and restarting the timer costs more than one run, so trees
	// are parsed in batches.
	pods := make([]*document.Node, 256)
	b.ReportAllocs()
	for i := 0; b.Loop(); i++ {
		if i%len(pods) == 0 {
			b.StopTimer()
			for j := range pods {
				pods[j] = podOf(b, body)
			}
			b.StartTimer()
		}
		request := pipeline.Request{Root: pods[i%len(pods)], SkipRules: true}
		result, err := p.Review(b.Context(), request)
		if err != nil || len(result.Operations) == 0 {
			b.Fatalf("%d operations, %v", len(result.Operations), err)
		}
	}
}

// BenchmarkRules measures all rules on a recognized pod.
func BenchmarkRules(b *testing.B) {
	w := workload.Recognise(b.Context(), podOf(b, reviewBody(b)), "", surroundings.None{})
	if w == nil {
		b.Fatal("the pod is not recognised")
	}
	engine := policies.New()
	b.ReportAllocs()
	for b.Loop() {
		if _, err := engine.Judge(b.Context(), w, surroundings.None{}); err != nil {
			b.Fatal(err)
		}
	}
}

// BenchmarkMutateHandler is the webhook's /mutate, bytes in and bytes out.
func BenchmarkMutateHandler(b *testing.B) { benchmarkHandler(b, sluice().MutateHandler()) }

// BenchmarkValidateHandler is the webhook's /validate, where the rules run.
func BenchmarkValidateHandler(b *testing.B) { benchmarkHandler(b, sluice().ValidateHandler()) }

// BenchmarkControllerRuntime measures a no-op controller-runtime handler.
func BenchmarkControllerRuntime(b *testing.B) {
	log.SetLogger(logr.Discard())
	benchmarkHandler(b, &admission.Webhook{
		Handler: admission.HandlerFunc(func(context.Context, admission.Request) admission.Response {
			return admission.Allowed("")
		}),
	})
}

func sluice() *webhook.Admission {
	p := pipeline.New(settings.Default(), surroundings.None{})
	quiet := slog.New(slog.DiscardHandler)
	return webhook.NewAdmission(p, "sluice", webhook.NewMetrics(), quiet)
}

// benchmarkHandler calls a handler directly, without a network or an HTTP server.
func benchmarkHandler(b *testing.B, handler http.Handler) {
	body := reviewBody(b)
	header := http.Header{"Content-Type": {"application/json"}}
	var reader bytes.Reader
	answer := answer{header: http.Header{}}
	b.ReportAllocs()
	for b.Loop() {
		reader.Reset(body)
		answer.body.Reset()
		request := (&http.Request{
			Method: http.MethodPost, URL: &url.URL{Path: "/"}, Header: header,
			Body: io.NopCloser(&reader), ContentLength: int64(len(body)),
		}).WithContext(b.Context())
		handler.ServeHTTP(&answer, request)
	}
	b.StopTimer()
	if !bytes.Contains(answer.body.Bytes(), []byte(`"allowed":true`)) {
		b.Fatalf("the answer is %s", answer.body.Bytes())
	}
}

// answer is a reusable response writer.
type answer struct {
	header http.Header
	body   bytes.Buffer
}

func (a *answer) Header() http.Header            { return a.header }
func (a *answer) Write(data []byte) (int, error) { return a.body.Write(data) }
func (*answer) WriteHeader(int)                  {}

// reviewBody is what an API server sends when a StatefulSet's Kafka pod is created.
func reviewBody(tb testing.TB) []byte {
	tb.Helper()
	body, err := os.ReadFile("testdata/review.json")
	if err != nil {
		tb.Fatal(err)
	}
	return body
}

func podOf(tb testing.TB, body []byte) *document.Node {
	tb.Helper()
	review, err := document.ParseJSON(body)
	if err != nil {
		tb.Fatal(err)
	}
	// Make the pod a root, as it would be in a file.
	pod, err := document.ParseJSON(review.At("request", "object").AppendJSON(nil))
	if err != nil {
		tb.Fatal(err)
	}
	return pod
}
