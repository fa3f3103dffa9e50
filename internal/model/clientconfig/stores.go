package clientconfig

import (
	"context"
	"encoding/base64"
	"maps"
	"slices"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// storeName identifies a ConfigMap or a Secret.
type storeName struct {
	secret bool
	name   string
}

func (n storeName) String() string {
	if n.secret {
		return "Secret " + n.name
	}
	return "ConfigMap " + n.name
}

// store is the content of a ConfigMap or a Secret.
type store struct {
	storeName
	known surroundings.Knowledge
	// entries holds the different values of each key. Only conflicting definitions give several.
	entries map[string][]document.Text
	// gap explains conflicting definitions, or a failure to read the object.
	gap string
}

// maxStores limits the lookups for one object.
const maxStores = 64

// lookUp returns a ConfigMap or a Secret. Only manifests have Secrets.
func (r *Reader) lookUp(ctx context.Context, name storeName) *store {
	if known, ok := r.stores[name]; ok {
		return known
	}
	s := &store{storeName: name, entries: map[string][]document.Text{}}
	switch {
	case name.name == "" || len(r.stores) == maxStores:
		return s
	case name.secret:
		s.readSecret(ctx, r)
	case name.name == "kube-root-ca.crt" || name.name == "istio-ca-root-cert": // in every pod
		s.known = surroundings.Found
	default:
		r.ConfigMaps = append(r.ConfigMaps, name.name)
		s.readConfigMap(ctx, r)
	}
	if r.stores == nil {
		r.stores = map[storeName]*store{}
	}
	r.stores[name] = s
	return s
}

func (s *store) readSecret(ctx context.Context, r *Reader) {
	secret, known := r.state.Object(ctx, surroundings.Secret, r.namespace, s.name)
	if known != surroundings.Found {
		return
	}
	s.known = known
	for _, entry := range secret.Root.Get("data").Entries() {
		if text, err := base64.StdEncoding.DecodeString(entry.Text()); err == nil {
			s.entries[entry.Key] = []document.Text{{Value: string(text)}}
		}
	}
	for _, entry := range secret.Root.Get("stringData").Entries() {
		s.entries[entry.Key] = []document.Text{{Value: entry.Value}}
	}
}

func (s *store) readConfigMap(ctx context.Context, r *Reader) {
	var found surroundings.ConfigMap
	found, s.known = r.state.ConfigMap(ctx, r.namespace, s.name)
	s.add(found)
	if s.known != surroundings.Unknown {
		return
	}
	for _, gap := range surroundings.Gaps(ctx, r.state, surroundings.ConfigMapKind, r.namespace) {
		if gap.Partial || gap.Name != "" && gap.Name != s.name {
			continue
		}
		s.gap = gap.Message
		for _, version := range gap.Versions {
			found, s.known = surroundings.Substituting(r.state, version, r.namespace).ConfigMap(ctx, r.namespace, s.name)
			s.add(found)
		}
	}
}

func (s *store) add(found surroundings.ConfigMap) {
	for key, text := range found.Data {
		if !slices.ContainsFunc(s.entries[key], func(other document.Text) bool { return other.Value == text.Value }) {
			s.entries[key] = append(s.entries[key], text)
		}
	}
}

func (s *store) keys() []string { return slices.Sorted(maps.Keys(s.entries)) }

// place returns the position of an entry that ref refers to. Reports quote the line at a position,
// so it is never inside a Secret.
func (s *store) place(ref *document.Node, key string, text document.Text) script.Place {
	place := script.At(ref)
	if !s.secret {
		place.Text = &script.ConfigText{Text: text, ConfigMap: s.name, Key: key}
	}
	return place
}

// askDirectly is what settles any address that cannot be read.
const askDirectly = "pass the address to sluice can-connect"

// missing explains why an entry cannot be read. key is empty for the whole object.
func (s *store) missing(key string) string {
	from := "comes from " + s.String()
	if key != "" {
		from = "comes from key " + key + " of " + s.String()
	}
	switch {
	case s.gap != "":
		return from + ", and " + s.gap
	case s.known == surroundings.Found:
		return from + ", which has no such key; add the key"
	case s.known == surroundings.Absent:
		return from + ", which does not exist; create it"
	case s.secret:
		return from + ", which Sluice reads only from manifests; add it to them, or " + askDirectly
	default:
		return from + ", which is not in the manifests; add it with --context-file"
	}
}
