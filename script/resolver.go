package script

import (
	"context"
	"slices"
	"sync"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// maxConfigMaps limits the ConfigMap lookups per object. Further ones are unknown. Charts use up to
// five.
const maxConfigMaps = 32

// Resolver looks up and caches the ConfigMaps that an object refers to. A nil Resolver finds none.
type Resolver struct {
	fetch func(name string) (surroundings.ConfigMap, surroundings.Knowledge)
	cache map[string]*ResolvedConfigMap
	// cancel releases the lookup deadline, which starts with the first lookup.
	cancel context.CancelFunc
}

// ResolvedConfigMap is the result of a lookup. Each ConfigText is created once, so that places in
// it are comparable.
type ResolvedConfigMap struct {
	surroundings.ConfigMap
	knowledge surroundings.Knowledge
	Texts     map[string]*ConfigText
}

// NewSight returns a Resolver for the ConfigMaps in a namespace. The caller must close it.
func NewSight(ctx context.Context, namespace string, state surroundings.Surroundings) *Resolver {
	s := &Resolver{cache: map[string]*ResolvedConfigMap{}}
	limited := sync.OnceValue(func() (limited context.Context) {
		limited, s.cancel = context.WithTimeout(ctx, state.Patience())
		return limited
	})
	s.fetch = func(name string) (surroundings.ConfigMap, surroundings.Knowledge) {
		return state.ConfigMap(limited(), namespace, name)
	}
	return s
}

// Close releases the Resolver's deadline.
func (s *Resolver) Close() {
	if s.cancel != nil {
		s.cancel()
	}
}

// ConfigMap returns the named ConfigMap. The result is empty if it is unknown.
func (s *Resolver) ConfigMap(name string) *ResolvedConfigMap {
	if s == nil || name == "" {
		return &ResolvedConfigMap{}
	}
	if known, ok := s.cache[name]; ok {
		return known
	}
	if len(s.cache) == maxConfigMaps {
		return &ResolvedConfigMap{}
	}
	answer := &ResolvedConfigMap{}
	answer.ConfigMap, answer.knowledge = s.fetch(name)
	answer.Texts = make(map[string]*ConfigText, len(answer.Data))
	for key, text := range answer.Data {
		answer.Texts[key] = &ConfigText{Text: text, ConfigMap: name, Key: key}
	}
	s.cache[name] = answer
	return answer
}

// variable returns the entry for use as an environment variable. It returns nil for binaryData,
// which the kubelet only mounts as files.
func (s *ResolvedConfigMap) variable(key string) *ConfigText {
	if slices.Contains(s.Binary, key) {
		return nil
	}
	return s.Texts[key]
}

// text returns the entry that a configMapKeyRef refers to. missing is true if it is optional and
// certainly does not exist.
func (s *Resolver) text(ref *document.Node) (text *ConfigText, missing bool) {
	seen := s.ConfigMap(ref.Get("name").Text())
	text = seen.variable(ref.Get("key").Text())
	return text, text == nil && seen.knowledge != surroundings.Unknown && ref.Get("optional").IsTrue()
}
