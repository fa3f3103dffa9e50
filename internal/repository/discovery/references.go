package discovery

import (
	"bytes"
	"cmp"
	"encoding/base64"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// references indexes the objects that declarations refer to. A part is parsed when the next one is looked up.
type references struct {
	objects map[referenceKey][]object
	pending []*Part
}

type referenceKey struct{ kind, name string }

// clusterSecret is the kind under which Argo CD's Secrets for clusters are indexed, without a name.
const clusterSecret = "cluster"

// referredKinds are words in the kinds that can be referred to.
var referredKinds = []string{"ConfigMap", "Secret", "Repository", "Bucket", "HelmChart", "Artifact"}

func mayBeReferred(text []byte) bool {
	return slices.ContainsFunc(referredKinds, func(kind string) bool { return bytes.Contains(text, []byte(kind)) })
}

// keysOf returns the keys under which an object is found. A generator stands for its artifacts.
func keysOf(o object) []referenceKey {
	keys := []referenceKey{{o.kind(), o.name()}}
	if o.kind() == "Secret" && o.At("metadata", "labels", "argocd.argoproj.io/secret-type").Text() == clusterSecret {
		keys = append(keys, referenceKey{kind: clusterSecret})
	}
	if o.kind() == "ArtifactGenerator" {
		keys = nil
		for _, artifact := range o.At("spec", "artifacts").Items() {
			keys = append(keys, referenceKey{o.kind(), artifact.Get("name").Text()})
		}
	}
	return keys
}

// candidatesFor returns the objects with a key in all parts that have been read.
func (d *discovery) candidatesFor(key referenceKey) []object {
	r := &d.references
	for _, p := range r.pending {
		if p.job != nil && p.root == nil || p.indexed > p.version {
			continue // the first is added again once it is rendered
		}
		p.indexed = p.version + 1
		for _, one := range d.objects(p, mayBeReferred) {
			for _, key := range keysOf(one) {
				if mayBeReferred([]byte(one.kind())) {
					r.objects[key] = append(r.objects[key], one)
				}
			}
		}
	}
	r.pending = nil
	r.objects[key] = slices.DeleteFunc(r.objects[key], func(one object) bool { return one.version != one.in.version })
	return r.objects[key]
}

// lookUp returns an object that a declaration refers to, from the part that is closest to it. Its Node is nil if
// there is none. ambiguous is true if another one is as close, and has other data.
func (d *discovery) lookUp(c *declaration, kind, namespace, name string) (found object, ambiguous bool) {
	best := 0
	for _, one := range d.candidatesFor(referenceKey{kind, name}) {
		if one.namespace() != namespace && one.namespace() != "" && namespace != "" {
			continue
		}
		switch rank := d.closeness(c.in, one.in); {
		case rank > best:
			found, best, ambiguous = one, rank, false
		case rank == best && rank > 0:
			ambiguous = ambiguous || !document.Equal(one.Get("data"), found.Get("data")) || !document.Equal(one.Get("stringData"), found.Get("stringData"))
		}
	}
	return found, ambiguous
}

// closeness ranks the parts in which a reference may be resolved. It is 0 for one of another environment.
func (d *discovery) closeness(from, to *Part) int {
	root := cmp.Or(to.root, to)
	switch own, other := d.homeHint(from), d.homeHint(to); {
	case to == from:
		return 6
	case own != "" && other != "" && own != other:
		return 0
	case root == from.root && to.by != nil:
		return 5
	case root == from.root, filepath.Dir(root.path) == filepath.Dir(from.root.path):
		return 4
	case to.dropped, to.root == nil && d.isTaken(to): // as it is written, and not as it is deployed
		return 1
	case own == other:
		return 3
	default:
		return 2
	}
}

// entriesOf returns the data of a ConfigMap or Secret.
func entriesOf(o object) map[string]string {
	data := map[string]string{}
	for _, entry := range o.Get("data").Entries() {
		if data[entry.Key] = entry.Value; o.kind() == "Secret" {
			decoded, _ := base64.StdEncoding.DecodeString(strings.Join(strings.Fields(entry.Value), ""))
			data[entry.Key] = string(decoded)
		}
	}
	for _, entry := range o.Get("stringData").Entries() {
		data[entry.Key] = entry.Value
	}
	return data
}

// data returns the entries of the ConfigMap or Secret that a reference names. known is false if it is not in
// the input, is encrypted, or has two versions.
func (d *discovery) data(c *declaration, reference *document.Node) (data map[string]string, known bool) {
	found, ambiguous := d.lookUp(c, reference.Get("kind").Text(), c.namespace(), reference.Get("name").Text())
	if found.Node == nil || ambiguous || found.Get("sops") != nil {
		return nil, false
	}
	return entriesOf(found), true
}

func describe(reference *document.Node) string {
	return reference.Get("kind").Text() + " " + reference.Get("name").Text()
}
