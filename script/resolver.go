package script

import (
	"context"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// maxConfigMaps bounds the ConfigMaps of one object that are asked for; those beyond
// are unknown. Charts have up to five.
const maxConfigMaps = 32

// Resolver is what recognition can look up beyond the object. A nil sight sees nothing.
type Resolver struct {
	ask   func(name string) (surroundings.ConfigMap, surroundings.Knowledge)
	asked map[string]*ResolvedConfigMap
	// end ends the time for questions, which the first one begins.
	end context.CancelFunc
}

// ResolvedConfigMap is what was answered. Each text of it is made once, so that places in
// it can be compared.
type ResolvedConfigMap struct {
	surroundings.ConfigMap
	knowledge surroundings.Knowledge
	Texts     map[string]*ConfigText
}

// NewSight looks at ConfigMaps of a namespace from now on.
func NewSight(ctx context.Context, namespace string, around surroundings.Surroundings) *Resolver {
	s := &Resolver{asked: map[string]*ResolvedConfigMap{}}
	limited := sync.OnceValue(func() (limited context.Context) {
		limited, s.end = context.WithTimeout(ctx, around.Patience())
		return limited
	})
	s.ask = func(name string) (surroundings.ConfigMap, surroundings.Knowledge) {
		return around.ConfigMap(limited(), namespace, name)
	}
	return s
}

// Close ends the time for questions.
func (s *Resolver) Close() {
	if s.end != nil {
		s.end()
	}
}

// ConfigMap returns a ConfigMap by its name. One that nothing is known of is empty.
func (s *Resolver) ConfigMap(name string) *ResolvedConfigMap {
	if s == nil || name == "" {
		return &ResolvedConfigMap{}
	}
	if known, ok := s.asked[name]; ok {
		return known
	}
	if len(s.asked) == maxConfigMaps {
		return &ResolvedConfigMap{}
	}
	answer := &ResolvedConfigMap{}
	answer.ConfigMap, answer.knowledge = s.ask(name)
	answer.Texts = make(map[string]*ConfigText, len(answer.Data))
	for key, text := range answer.Data {
		answer.Texts[key] = &ConfigText{Text: text, ConfigMap: name, Key: key}
	}
	s.asked[name] = answer
	return answer
}

// variable returns the text of a key as a variable gets it: nil for one of binaryData, of
// which the kubelet makes only files.
func (s *ResolvedConfigMap) variable(key string) *ConfigText {
	if slices.Contains(s.Binary, key) {
		return nil
	}
	return s.Texts[key]
}

// text returns the text that a configMapKeyRef names. missing is true when there is
// certainly none, and the pod may start without it.
func (s *Resolver) text(ref *document.Node) (text *ConfigText, missing bool) {
	seen := s.ConfigMap(ref.Get("name").Text())
	text = seen.variable(ref.Get("key").Text())
	return text, text == nil && seen.knowledge != surroundings.Unknown && ref.Get("optional").IsTrue()
}
