package webhook

import (
	"errors"
	"fmt"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/document"
)

// review holds the AdmissionReview fields that Sluice uses. They point into the decoded request
// tree, so nothing is decoded twice.
type review struct {
	// apiVersion is the version to use in the response.
	apiVersion string
	uid        string
	operation  string
	// group and kind identify the object's type.
	group, kind string
	subresource string
	// namespace comes from the request, because a pod that a controller is creating may not have
	// one in its metadata yet.
	namespace string
	dryRun    bool
	object    *document.Node
	oldObject *document.Node
	// user made the request, and options are those of the operation.
	user    string
	options *document.Node
	// deadline is when the response should be on its way.
	deadline time.Time
}

// apiGroup is the apiVersion prefix of AdmissionReviews. Versions v1 and v1beta1 have the same
// schema.
const apiGroup = "admission.k8s.io/"

// maxNodes limits the number of JSON values in a review. An object at etcd's 1.5 MiB limit has
// about 80,000 at a typical 20 bytes per key and value, and at most 120,000 if it consists only of
// short variables. At the limit, the tree takes 20 MiB.
const maxNodes = 150_000

// maxName is the maximum length of names and UIDs, in bytes.
const maxName = 253

// decodeReview parses an untrusted AdmissionReview. Errors tell the client how to fix the request.
func decodeReview(body []byte) (*review, error) {
	if len(body) == 0 {
		return nil, errors.New("the request has no body; send an AdmissionReview as JSON")
	}
	root, err := document.ParseJSONWithin(body, maxNodes)
	if err != nil {
		return nil, fmt.Errorf("the body is not valid JSON: %w", err)
	}
	apiVersion, kind := root.Get("apiVersion").Text(), root.Get("kind").Text()
	if kind != "AdmissionReview" || apiVersion != apiGroup+"v1" && apiVersion != apiGroup+"v1beta1" {
		return nil, fmt.Errorf("the body has kind %q and apiVersion %q; send an admission.k8s.io/v1 AdmissionReview", clip(kind), clip(apiVersion))
	}
	request := root.Get("request")
	if request == nil || request.Kind != document.Mapping {
		return nil, errors.New("the AdmissionReview has no request")
	}
	r := &review{
		apiVersion:  apiVersion,
		uid:         request.Get("uid").Text(),
		operation:   request.Get("operation").Text(),
		group:       request.At("kind", "group").Text(),
		kind:        request.At("kind", "kind").Text(),
		subresource: request.Get("subResource").Text(),
		namespace:   request.Get("namespace").Text(),
		dryRun:      request.Get("dryRun").IsTrue(),
		object:      request.Get("object"),
		oldObject:   request.Get("oldObject"),
		user:        request.At("userInfo", "username").Text(),
		options:     request.Get("options"),
	}
	if r.uid == "" {
		return nil, errors.New("request.uid is missing; it is required to match the response to the request")
	}
	if len(r.uid) > maxName {
		return nil, fmt.Errorf("request.uid is too long to echo in the response: it has %d bytes, and API servers send 36", len(r.uid))
	}
	return r, nil
}

// describe returns the operation and kind, for logs.
func (r *review) describe() string {
	kind := r.kind
	if r.group != "" {
		kind += "." + r.group
	}
	if r.subresource != "" {
		kind += "/" + r.subresource
	}
	return strings.TrimSpace(r.operation + " " + kind)
}

// clip truncates client-supplied text for use in messages.
func clip(text string) string {
	const maxBytes = 64
	if len(text) <= maxBytes {
		return text
	}
	return strings.ToValidUTF8(text[:maxBytes], "") + "..."
}
