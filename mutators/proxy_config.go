package mutators

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// proxySetting is one key of the proxy.istio.io/config annotation, which Istio merges over the
// mesh-wide proxy config during injection.
type proxySetting struct {
	// config is the current content of the annotation.
	config *mesh.ProxyConfig
	// keys is the path of the value from the root of the config.
	keys  []string
	value *document.Node
	// message describes the setting's effect in the change report.
	message string
	// Reason codes for the three outcomes.
	set, merged, malformed verdict.Code
}

// apply adds the setting to the annotation, preserving the user's other keys, their order and
// comments.
func (s proxySetting) apply(review *Review) {
	name := mesh.ProxyConfigAnnotation
	current, near := review.annotation(name)
	if owner := review.Workload.ComparedBy(current); owner != nil {
		review.skip(verdict.OperatorOwned, near, fmt.Sprintf(
			"annotation %s not changed: %s reconciles it with the %s; add %s to the annotation in %s of that resource",
			name, owner.Operator, owner.Resource, strings.Join(s.keys, "."), owner.Annotations))
		return
	}
	reason, text := s.set, ""
	switch {
	case s.config.Root == nil:
		text = string(s.standalone().AppendJSON(nil))
	case !near.Source.Written: // an earlier mutator generated it as JSON
		s.merge(s.config.Root, document.NewEditor(s.config.Root))
		text = string(s.config.Root.AppendJSON(nil))
	default:
		var err error
		if text, err = document.EditText(current.Text(), s.merge); err != nil {
			review.skip(s.malformed, near, fmt.Sprintf("annotation %s not changed: %v", name, err))
			return
		}
		reason = s.merged
	}
	review.change(reason, near, review.annotationPath(name), s.message,
		func(e *document.Editor) { e.SetAnnotation(review.pod(), name, text) })
}

// standalone returns a config that contains only this setting.
func (s proxySetting) standalone() *document.Node {
	node := s.value.Clone()
	for _, key := range slices.Backward(s.keys) {
		node = document.NewMapping(node.WithKey(key))
	}
	return node
}

// merge adds the setting to an existing config. It reuses a field's protobuf name if the config has
// it, because Istio rejects a field that appears under both names.
func (s proxySetting) merge(root *document.Node, e *document.Editor) {
	last := len(s.keys) - 1
	for _, key := range s.keys[:last] {
		if field := s.config.Field(key); field != nil {
			key = field.Key
		}
		root = e.Ensure(root, key, document.Mapping)
	}
	e.Set(root, s.keys[last], s.value.Clone())
}
