package script

import (
	"path"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// Disk models the content of a pod's volumes: ConfigMap entries, and the files that init container
// scripts write to emptyDir volumes.
type Disk struct {
	Images Images
	Pod    *document.Node
	// See resolves ConfigMaps. If it is nil, all are unknown.
	See *Resolver

	// written holds the files in emptyDir volumes, keyed by volume name and path.
	written map[string]Content
	// ran is the number of init containers interpreted so far.
	ran int
}

// MountedFile is a container path that is on a volume.
type MountedFile struct {
	// Mount is the volumeMounts entry, and Volume is the pod's volume. Volume is nil for a
	// StatefulSet's volume claim template.
	Mount, Volume *document.Node
	// path is the path within the volume. known is false if it depends on a variable.
	path  string
	known bool
}

// Close releases the resolver.
func (d *Disk) Close() {
	if d != nil {
		d.See.Close()
	}
}

// Locate returns the innermost mount that contains a container path. ok is false if the path is in
// the image.
func (d *Disk) Locate(container *document.Node, file string) (found MountedFile, ok bool) {
	if d == nil {
		return MountedFile{}, false
	}
	longest := -1
	for _, mount := range container.Get("volumeMounts").Items() {
		directory := path.Clean(mount.Get("mountPath").Text())
		rest, below := strings.CutPrefix(file, strings.TrimSuffix(directory, "/"))
		if !below || rest != "" && rest[0] != '/' || len(directory) <= longest {
			continue
		}
		longest = len(directory)
		found = MountedFile{Mount: mount, path: path.Join(mount.Get("subPath").Text(), rest), known: mount.Get("subPathExpr") == nil}
	}
	if longest < 0 {
		return MountedFile{}, false
	}
	found.path = strings.TrimPrefix(found.path, "/")
	found.Volume = VolumeOf(d.Pod, found.Mount)
	return found, true
}

// String describes the file for messages, as in "zoo.cfg in ConfigMap zookeeper". It returns ""
// unless the file comes from exactly one ConfigMap or Secret.
func (m MountedFile) String() string {
	if !m.known {
		return ""
	}
	var names []string
	for _, source := range append([]*document.Node{m.Volume}, m.Volume.At("projected", "sources").Items()...) {
		for _, holder := range []struct{ kind, field, name string }{
			{"ConfigMap", "configMap", "name"}, {"Secret", "secret", "secretName"}, {"Secret", "secret", "name"},
		} {
			object := source.Get(holder.field)
			name := object.Get(holder.name).Text()
			if key, ok := projectedKey(object, m.path); ok && name != "" {
				names = append(names, key+" in "+holder.kind+" "+name)
			}
		}
	}
	if len(names) != 1 {
		return ""
	}
	return names[0]
}

// projectedKey returns the key that provides a file in a volume: the key with that name or, if the
// volume lists items, the one with that path.
func projectedKey(source *document.Node, file string) (key string, ok bool) {
	items := source.Get("items").Items()
	if len(items) == 0 {
		return file, true
	}
	i := slices.IndexFunc(items, func(item *document.Node) bool { return path.Clean(item.Get("path").Text()) == file })
	if i < 0 {
		return "", false
	}
	return items[i].Get("key").Text(), true
}

// VolumeOf returns the pod volume that a mount refers to, or nil.
func VolumeOf(pod, mount *document.Node) *document.Node {
	name := mount.Get("name").Text()
	for _, volume := range pod.At("spec", "volumes").Items() {
		if volume.Get("name").Text() == name {
			return volume
		}
	}
	return nil
}

// read returns the content of a file when the container starts. It returns Anything if that is
// unknown, and no lines if the file certainly does not exist.
func (d *Disk) read(container *document.Node, file string) Content {
	if d == nil {
		return Anything(Place{})
	}
	found, ok := d.Locate(container, file)
	if !ok {
		return Anything(Place{})
	}
	text, knowledge := d.text(found)
	switch {
	case text != nil:
		return ContentOf(text, found.Mount)
	case knowledge == surroundings.Absent:
		return Content{}
	case found.Volume.Get("emptyDir") != nil && found.known:
		return d.readEmptyDir(container, found)
	default:
		return Anything(At(found.Mount))
	}
}

// TextAt returns the ConfigMap entry that is mounted at a container path, and its mount. known is
// Absent if the volume certainly has no such file.
func (d *Disk) TextAt(container *document.Node, file string) (text *ConfigText, mounted MountedFile, known surroundings.Knowledge) {
	mounted, ok := d.Locate(container, file)
	if !ok {
		return nil, mounted, surroundings.Unknown
	}
	text, known = d.text(mounted)
	return text, mounted, known
}

// text returns the ConfigMap entry behind a file. It returns Absent if the volume contains only
// ConfigMap entries and none has that name.
func (d *Disk) text(file MountedFile) (*ConfigText, surroundings.Knowledge) {
	if !file.known {
		return nil, surroundings.Unknown
	}
	if source := file.Volume.Get("configMap"); source != nil {
		return d.projection(source, file.path)
	}
	sources := file.Volume.At("projected", "sources").Items()
	if len(sources) == 0 {
		return nil, surroundings.Unknown
	}
	knowledge := surroundings.Absent
	for _, source := range slices.Backward(sources) {
		text, known := d.projection(source.Get("configMap"), file.path)
		if text != nil {
			return text, known
		}
		knowledge = min(knowledge, known)
	}
	return nil, knowledge
}

// projection looks up a file in one ConfigMap source of a volume.
func (d *Disk) projection(source *document.Node, file string) (*ConfigText, surroundings.Knowledge) {
	if source == nil {
		return nil, surroundings.Unknown
	}
	key, ok := projectedKey(source, file)
	if !ok {
		return nil, surroundings.Absent
	}
	seen := d.See.ConfigMap(source.Get("name").Text())
	switch {
	case seen.Texts[key] != nil:
		return seen.Texts[key], surroundings.Found
	case seen.knowledge == surroundings.Found && !slices.Contains(seen.Binary, key),
		seen.knowledge == surroundings.Absent && source.Get("optional").IsTrue():
		return nil, surroundings.Absent
	default:
		return nil, surroundings.Unknown
	}
}

// Named returns the path of the only file with that base name that a container mounts from a
// ConfigMap.
func (d *Disk) Named(container *document.Node, name string) (file string, ok bool) {
	if d == nil {
		return "", false
	}
	for _, mount := range container.Get("volumeMounts").Items() {
		candidate := path.Clean(mount.Get("mountPath").Text())
		if path.Base(candidate) != name {
			candidate = path.Join(candidate, name)
		}
		found, located := d.Locate(container, candidate)
		if !located || found.Mount != mount {
			continue
		}
		if text, _ := d.text(found); text == nil || candidate == file {
			continue
		}
		if ok {
			return "", false
		}
		file, ok = candidate, true
	}
	return file, ok
}

// readEmptyDir returns what the preceding init containers left in a file. If none of them mounts
// the volume, the file does not exist.
func (d *Disk) readEmptyDir(container *document.Node, file MountedFile) Content {
	inits := d.Pod.At("spec", "initContainers").Items()
	before := len(inits)
	if i := slices.Index(inits, container); i >= 0 {
		before = i
	}
	d.run(inits[:before])
	if written, ok := d.written[d.key(file)]; ok {
		return written
	}
	name := file.Volume.Get("name").Text()
	mounts := func(mount *document.Node) bool { return mount.Get("name").Text() == name }
	for _, init := range inits[:before] {
		if slices.ContainsFunc(init.Get("volumeMounts").Items(), mounts) {
			return Anything(At(file.Mount))
		}
	}
	return Content{}
}

// run interprets the init containers that have not been interpreted yet.
func (d *Disk) run(inits []*document.Node) {
	for d.ran < len(inits) {
		init := inits[d.ran]
		d.ran++ // first, because this container may read the files of earlier ones
		r := ReadCommand(d.Images, d.Pod, init, d.Images.Of(init))
		r.LookFurther(d.Pod, d)
		for _, w := range r.Wrote {
			if file, ok := d.Locate(init, w.File); ok && file.known && file.Volume.Get("emptyDir") != nil {
				if d.written == nil {
					d.written = map[string]Content{}
				}
				d.written[d.key(file)] = w.Content
			}
		}
	}
}

func (d *Disk) key(file MountedFile) string { return file.Volume.Get("name").Text() + "/" + file.path }
