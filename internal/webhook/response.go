package webhook

import (
	"encoding/base64"
	"encoding/json"
	"slices"
	"strings"

	"github.com/go-json-experiment/json/jsontext"
	"gomodules.xyz/jsonpatch/v2"

	"github.com/sluice-dev/sluice/verdict"
)

// Outcome is the result of a review. It is used as a metric label.
type Outcome string

// The outcomes. All except Refused, Rejected and Shed admit the object.
const (
	// Unhandled means that Sluice does not handle the operation, kind or subresource.
	Unhandled Outcome = "unhandled"
	// Exempt means that the object is in an exempt namespace or is a mirror pod.
	Exempt Outcome = "exempt"
	// Unrecognised means that the object runs neither Kafka nor ZooKeeper.
	Unrecognised Outcome = "unrecognised"
	// Unchanged means that the review produced no changes or findings to report.
	Unchanged Outcome = "unchanged"
	// PatchSent means that the response contains a patch.
	PatchSent Outcome = "patched"
	// Warned means that the response contains warnings about findings.
	Warned Outcome = "warned"
	// Refused means that the object was denied.
	Refused Outcome = "denied"
	// Undecided means that the reviewer ran out of time, or that its view of the cluster was out of date.
	Undecided Outcome = "undecided"
	// Failed means that the review ended in an error or panic, and the object was admitted
	// unchanged.
	Failed Outcome = "failed"
	// Rejected means that the request was not a valid review and got an HTTP error.
	Rejected Outcome = "rejected"
	// Shed means that there were too many concurrent reviews and the request got an HTTP error.
	Shed Outcome = "shed"
)

var outcomes = []Outcome{Unhandled, Exempt, Unrecognised, Unchanged, PatchSent, Warned, Refused, Failed, Rejected, Shed}

// Response is the response to one review. It admits the object unless Outcome is Refused.
type Response struct {
	Outcome Outcome
	// Message explains the outcome. The API server shows it only for a denial, but it is also
	// logged and visible to clients that call the webhook directly.
	Message string
	// Patch is an RFC 6902 JSON patch, or empty if there are no changes.
	Patch []byte
	// Warnings are shown to the client that made the API request.
	Warnings []string
	// Annotations are written to the API server's audit log, prefixed with the webhook's name.
	Annotations []Annotation
}

// Annotation is an audit annotation: a category and its comma-separated codes.
type Annotation struct{ Key, Value string }

// Allowed returns a response that admits the object unchanged.
func Allowed(outcome Outcome, message string) Response {
	return Response{Outcome: outcome, Message: message}
}

// Denied returns a response that denies the object. The client sees message as the reason.
func Denied(message string) Response {
	return Response{Outcome: Refused, Message: message}
}

// Patched returns a response that admits the object with a patch, or unchanged if there are no
// operations.
func Patched(operations []jsonpatch.Operation) Response {
	if len(operations) == 0 {
		return Allowed(Unchanged, "nothing to change")
	}
	return Response{Outcome: PatchSent, Message: "patched", Patch: appendPatch(make([]byte, 0, 1024), operations)}
}

// Errored returns a response that admits the object unchanged after an internal error. A missing
// mesh setting can be fixed later, whereas a pod that cannot start is an outage. The cause is only
// logged, because it may quote other objects.
func Errored(uid string) Response {
	return Response{
		Outcome:  Failed,
		Message:  "internal error",
		Warnings: []string{"sluice: internal error; the object was admitted without review (search the webhook's log for " + clip(uid) + ")"},
	}
}

// WithWarnings returns a copy of the response with the given warnings.
func (r Response) WithWarnings(warnings []string) Response {
	r.Warnings = warnings
	return r
}

// WithAnnotations returns a copy of the response with the verdict's codes as audit annotations.
func (r Response) WithAnnotations(v *verdict.Verdict) Response {
	var changes, shadows, skips, findings codes
	for i := range v.Changes {
		if v.Changes[i].Shadow {
			shadows.add(string(v.Changes[i].Reason))
		} else {
			changes.add(string(v.Changes[i].Reason))
		}
	}
	for i := range v.Skips {
		skips.add(string(v.Skips[i].Reason))
	}
	for i := range v.Findings {
		findings.add(v.Findings[i].Rule)
	}
	for _, each := range []struct {
		key  string
		list codes
	}{{"changes", changes}, {"shadow-changes", shadows}, {"skips", skips}, {"findings", findings}} {
		if len(each.list) > 0 {
			r.Annotations = append(r.Annotations, Annotation{each.key, strings.Join(each.list, ",")})
		}
	}
	return r
}

// codes is an insertion-ordered set. Linear search is fine, because the number of distinct codes is
// small.
type codes []string

func (c *codes) add(code string) {
	if !slices.Contains(*c, code) {
		*c = append(*c, code)
	}
}

// appendReview appends the AdmissionReview response for the given API version and UID. It is
// hand-written, because a reflection-based encoder costs several times as much as the rest of the
// response.
func (r Response) appendReview(dst []byte, apiVersion, uid string) []byte {
	dst = appendField(append(dst, `{"kind":"AdmissionReview",`...), "apiVersion", apiVersion)
	dst = appendField(append(dst, `,"response":{`...), "uid", uid)
	if r.Outcome == Refused {
		dst = append(dst, `,"allowed":false,"status":{"code":403,"reason":"Forbidden",`...)
	} else {
		dst = append(dst, `,"allowed":true,"status":{"code":200,`...)
	}
	dst = append(appendField(dst, "message", r.Message), '}')
	if len(r.Patch) > 0 {
		dst = append(dst, `,"patchType":"JSONPatch","patch":"`...)
		dst = append(base64.StdEncoding.AppendEncode(dst, r.Patch), '"')
	}
	if len(r.Annotations) > 0 {
		dst = append(dst, `,"auditAnnotations":{`...)
		for i, annotation := range r.Annotations {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = appendField(dst, annotation.Key, annotation.Value)
		}
		dst = append(dst, '}')
	}
	if len(r.Warnings) > 0 {
		dst = append(dst, `,"warnings":[`...)
		for i, warning := range r.Warnings {
			if i > 0 {
				dst = append(dst, ',')
			}
			dst = appendText(dst, warning)
		}
		dst = append(dst, ']')
	}
	return append(dst, "}}\n"...)
}

// appendPatch appends the operations as an RFC 6902 patch.
func appendPatch(dst []byte, operations []jsonpatch.Operation) []byte {
	for i := range operations {
		operation := &operations[i]
		separator := byte(',')
		if i == 0 {
			separator = '['
		}
		dst = appendField(append(dst, separator, '{'), "op", operation.Operation)
		dst = appendField(append(dst, ','), "path", operation.Path)
		// document.Editor records values as raw JSON. A remove operation has no value.
		if operation.Value != nil {
			dst = append(append(dst, `,"value":`...), operation.Value.(json.RawMessage)...)
		}
		dst = append(dst, '}')
	}
	return append(dst, ']')
}

func appendField(dst []byte, name, value string) []byte {
	return appendText(append(appendText(dst, name), ':'), value)
}

// appendText appends a JSON string, replacing invalid UTF-8 with U+FFFD.
func appendText(dst []byte, text string) []byte {
	dst, _ = jsontext.AppendQuote(dst, text)
	return dst
}
