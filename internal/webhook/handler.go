// Package webhook implements Sluice's admission webhook, which answers AdmissionReviews with
// patches and warnings. It runs on controller-runtime's servers but decodes and encodes reviews
// itself, because controller-runtime's codec alone costs several times as much as the rest of a
// review.
package webhook

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"mime"
	"net/http"
	"runtime/debug"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
)

// MaxBody is the maximum size of a request body, in bytes. etcd accepts objects of 1.5 MiB, and the
// API server accepts 3 MiB of JSON because its storage format is denser (MaxRequestBodyBytes in
// k8s.io/apiserver/pkg/server/config.go). A review holds at most two objects, old and new, plus
// well under 1 MiB of metadata.
const MaxBody = 7 << 20

// bodyTimeout is how long a client may take to send the request body. The API server sends it
// immediately and waits at most 30 seconds for the response.
const bodyTimeout = 10 * time.Second

// responseTimeout is the deadline for sending the response, so that a client that does not read it
// cannot hold a slot indefinitely. It equals the API server's maximum webhook timeout.
const responseTimeout = 30 * time.Second

// Reviewer reviews one object. It is implemented by *pipeline.Pipeline.
type Reviewer interface {
	Review(ctx context.Context, request pipeline.Request) (pipeline.Result, error)
}

// Admission serves admission reviews.
type Admission struct {
	reviewer Reviewer
	exempt   []string
	metrics  *Metrics
	log      *slog.Logger
	events   *ownerEvents
	limit    limiter
	// parsingSettings is held while a settings ConfigMap is validated.
	parsingSettings sync.Mutex
}

// NewAdmission returns an Admission that delegates to reviewer. Objects in the system namespaces
// and in ownNamespace, where Sluice runs, are admitted without review. ownNamespace may be empty.
func NewAdmission(reviewer Reviewer, ownNamespace string, metrics *Metrics, log *slog.Logger) *Admission {
	exempt := systemNamespaces
	if ownNamespace != "" {
		exempt = append(slices.Clone(exempt), ownNamespace)
	}
	return &Admission{reviewer: reviewer, exempt: exempt, metrics: metrics, log: log, limit: newLimiter()}
}

// MutateHandler returns the handler for MutatePath.
func (a *Admission) MutateHandler() http.Handler {
	return &handler{Admission: a, path: MutatePath, review: a.mutate}
}

// ValidateHandler returns the handler for ValidatePath.
func (a *Admission) ValidateHandler() http.Handler {
	return &handler{Admission: a, path: ValidatePath, review: a.validate}
}

// handler is the http.Handler for one path.
type handler struct {
	*Admission
	path   string
	review func(context.Context, *review) (Response, error)
}

// buffers holds the request and response bytes of one review. They are pooled to avoid allocations
// proportional to the review's size.
type buffers struct {
	in  bytes.Buffer
	out []byte
}

// maxPooledBuffer is the size of the largest buffer that is returned to the pool, in bytes. Typical
// pods are smaller, and one huge pod must not pin its memory.
const maxPooledBuffer = 64 << 10

var pool = sync.Pool{New: func() any { return new(buffers) }}

// ServeHTTP handles one admission review.
func (h *handler) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	b := pool.Get().(*buffers)
	defer func() {
		if b.in.Cap() <= maxPooledBuffer && cap(b.out) <= maxPooledBuffer {
			b.in.Reset()
			pool.Put(b)
		}
	}()
	begin := time.Now()
	// Writers without deadline support, such as test recorders, have no slow clients.
	_ = http.NewResponseController(w).SetWriteDeadline(begin.Add(responseTimeout))
	large, err := h.readBody(&b.in, w, r)
	if large {
		defer h.limit.releaseLarge()
	}
	if err == nil {
		err = h.limit.acquire(r.Context(), queueTimeout(r.URL))
	}
	if err != nil {
		h.reject(w, r, err)
		return
	}
	defer h.limit.release()
	read, err := decodeReview(b.in.Bytes())
	if err != nil {
		h.reject(w, r, err)
		return
	}
	decoded := time.Now()
	read.deadline = begin.Add(reviewTimeout(r.URL))
	response := h.reviewSafely(r.Context(), read)
	reviewed := time.Now()
	b.out = response.appendReview(b.out[:0], read.apiVersion, read.uid)

	header := w.Header()
	header["Content-Type"] = contentType
	header.Set("Content-Length", strconv.Itoa(len(b.out)))
	if _, err := w.Write(b.out); err != nil {
		h.log.LogAttrs(r.Context(), slog.LevelWarn, "failed to send the response", slog.String("uid", read.uid), slog.Any("error", err))
	}
	h.metrics.answered(h.path, read.dryRun, &response)
	h.metrics.stages(decoded.Sub(begin), reviewed.Sub(decoded), time.Since(reviewed))
	h.logReview(r.Context(), read, &response)
}

var contentType = []string{"application/json"}

// httpError is an error with the HTTP status to respond with.
type httpError struct {
	status int
	err    error
}

func (u *httpError) Error() string { return u.err.Error() }
func (u *httpError) Unwrap() error { return u.err }

// readBody reads the request body. Only one large body is processed at a time: if large is true,
// the caller holds that slot and must call releaseLarge.
func (h *handler) readBody(into *bytes.Buffer, w http.ResponseWriter, r *http.Request) (large bool, err error) {
	if r.Method != http.MethodPost {
		w.Header().Set("Allow", http.MethodPost)
		return false, &httpError{http.StatusMethodNotAllowed, fmt.Errorf("method %s is not allowed; send admission reviews with POST", clip(r.Method))}
	}
	given := r.Header.Get("Content-Type")
	if media, _, err := mime.ParseMediaType(given); err != nil || media != contentType[0] {
		return false, &httpError{http.StatusUnsupportedMediaType, fmt.Errorf("unsupported Content-Type %q; send admission reviews as application/json", clip(given))}
	}
	if size := r.ContentLength; 0 < size && size <= MaxBody {
		into.Grow(int(min(size, maxPooledBuffer)) + bytes.MinRead)
	}
	control := http.NewResponseController(w)
	_ = control.SetReadDeadline(time.Now().Add(bodyTimeout))
	body := http.MaxBytesReader(w, r.Body, MaxBody)
	_, err = into.ReadFrom(io.LimitReader(body, largeBody+1))
	if err == nil && into.Len() > largeBody {
		if err := h.limit.acquireLarge(r.Context(), queueTimeout(r.URL)); err != nil {
			// Drain the body, because a client that is still sending would miss the response.
			_, _ = io.Copy(io.Discard, body)
			return false, err
		}
		large = true
		if size := r.ContentLength; 0 < size && size <= MaxBody {
			into.Grow(int(size) - into.Len() + bytes.MinRead)
		}
		_, err = into.ReadFrom(body)
	}
	if _, huge := errors.AsType[*http.MaxBytesError](err); huge {
		return large, &httpError{http.StatusRequestEntityTooLarge, fmt.Errorf("the body exceeds %d bytes, which is more than any review from the API server", MaxBody)}
	}
	if err != nil {
		return large, fmt.Errorf("reading the body: %w", err)
	}
	_ = control.SetReadDeadline(time.Time{})
	return large, nil
}

// reject responds with an HTTP error to a request that was not reviewed. The API server then
// applies the failurePolicy.
func (h *handler) reject(w http.ResponseWriter, r *http.Request, err error) {
	status, outcome := http.StatusBadRequest, Rejected
	if errors.Is(err, errBusy) {
		status, outcome = http.StatusServiceUnavailable, Shed
	} else if why, ok := errors.AsType[*httpError](err); ok {
		status = why.status
	}
	h.metrics.notReviewed(h.path, outcome)
	h.log.LogAttrs(r.Context(), slog.LevelWarn, "request not reviewed", slog.String("outcome", string(outcome)),
		slog.String("path", h.path), slog.Int("status", status), slog.Any("error", err))
	http.Error(w, "sluice: "+err.Error(), status)
}

// reviewSafely runs the review and turns an error or panic into a response that admits the object.
func (h *handler) reviewSafely(ctx context.Context, r *review) (response Response) {
	defer func() {
		if reason := recover(); reason != nil {
			h.metrics.panics.Inc()
			h.log.LogAttrs(ctx, slog.LevelError, "panic during review", slog.String("path", h.path), slog.String("uid", r.uid),
				slog.String("request", r.describe()), slog.Any("panic", reason), slog.String("stack", string(debug.Stack())))
			response = Errored(r.uid)
		}
	}()
	response, err := h.review(ctx, r)
	if err != nil {
		h.log.LogAttrs(ctx, slog.LevelError, "review failed", slog.String("path", h.path), slog.String("uid", r.uid),
			slog.String("request", r.describe()), slog.String("namespace", r.namespace), slog.Any("error", err))
		return Errored(r.uid)
	}
	return response
}

// logReview writes one debug line per review.
func (h *handler) logReview(ctx context.Context, r *review, response *Response) {
	if !h.log.Enabled(ctx, slog.LevelDebug) {
		return
	}
	attributes := []slog.Attr{
		slog.String("path", h.path), slog.String("uid", r.uid), slog.String("request", r.describe()),
		slog.String("namespace", r.namespace), slog.Bool("dryRun", r.dryRun),
		slog.String("outcome", string(response.Outcome)), slog.String("message", response.Message),
	}
	for _, annotation := range response.Annotations {
		attributes = append(attributes, slog.String(annotation.Key, annotation.Value))
	}
	h.log.LogAttrs(ctx, slog.LevelDebug, "review", attributes...)
}
