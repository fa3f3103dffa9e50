package clientconfig

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// container collects the settings that one process can see.
type container struct {
	*Reader
	// node and process are nil if they are unknown.
	node    *document.Node
	process *workload.Process

	settings  []*setting
	variables map[string]*setting
	// byKey indexes settings for placeholders. It is built on first use.
	byKey map[string]*setting
	texts []string
	// hidden holds the envFrom sources and volumes that cannot be read. partial is true if the
	// process may have further variables for another reason.
	hidden  []hiddenStore
	partial bool
	// profilesUnread is true if the config selects profiles, and it is unknown which.
	profilesUnread bool
	// expanded is the total size of expansions so far, in bytes.
	expanded int
}

// hiddenStore is a ConfigMap or Secret that cannot be read.
type hiddenStore struct {
	*store
	ref *document.Node
	// variables is true for envFrom, whose prefix is prefix.
	variables bool
	prefix    string
}

// read collects the settings of a container in a pod spec.
func (c *container) read(ctx context.Context, spec *document.Node) {
	for _, from := range c.node.Get("envFrom").Items() {
		c.readEnvFrom(ctx, from)
	}
	for _, entry := range c.node.Get("env").Items() {
		c.readVariable(ctx, entry)
	}
	for _, variable := range c.settings { // the appended settings are not visited
		c.settings = append(c.settings, parseVariable(variable)...)
	}
	c.readCommand()
	for _, mount := range c.node.Get("volumeMounts").Items() {
		for _, volume := range spec.Get("volumes").Items() {
			if volume.Get("name").Text() == mount.Get("name").Text() {
				c.readVolume(ctx, volume, mount.Get("subPath").Text())
			}
		}
	}
	for _, field := range c.node.Entries() {
		if !slices.Contains([]string{"env", "command", "args"}, field.Key) {
			c.addTexts(field)
		}
	}
}

// setVariable defines an environment variable, replacing an earlier definition.
func (c *container) setVariable(s *setting) {
	if before := c.variables[s.name]; before != nil {
		*before = *s
		return
	}
	if c.variables == nil {
		c.variables = map[string]*setting{}
	}
	c.variables[s.name], c.settings = s, append(c.settings, s)
}

func (c *container) readEnvFrom(ctx context.Context, from *document.Node) {
	ref, secret := from.Get("configMapRef"), false
	if ref == nil {
		ref, secret = from.Get("secretRef"), true
	}
	found, prefix := c.lookUp(ctx, storeName{secret, ref.Get("name").Text()}), from.Get("prefix").Text()
	if found.known == surroundings.Unknown {
		c.hidden = append(c.hidden, hiddenStore{found, from, true, prefix})
	}
	for _, key := range found.keys() {
		c.setVariable(c.fromStore(prefix+key, found, key, from))
	}
}

// fromStore returns a variable with the value of an entry.
func (c *container) fromStore(name string, from *store, key string, ref *document.Node) *setting {
	s := newSetting(name, "", environment, script.At(ref))
	values := from.entries[key]
	if len(values) == 1 {
		s.value, s.place = values[0].Value, from.place(ref, key, values[0])
	} else {
		s.unread = from.missing(key)
	}
	if s.secret = from.secret; !s.secret {
		for _, text := range values {
			c.addText(text.Value)
		}
	}
	return s
}

func (c *container) readVariable(ctx context.Context, entry *document.Node) {
	name, value, from := entry.Get("name").Text(), entry.Get("value"), entry.Get("valueFrom")
	ref, secret := from.Get("configMapKeyRef"), false
	if ref == nil {
		ref, secret = from.Get("secretKeyRef"), true
	}
	s := newSetting(name, "", environment, script.At(entry))
	switch {
	case ref != nil:
		found, key := c.lookUp(ctx, storeName{secret, ref.Get("name").Text()}), ref.Get("key").Text()
		if found.known != surroundings.Unknown && len(found.entries[key]) == 0 && ref.Get("optional").IsTrue() {
			return // the kubelet skips it
		}
		s = c.fromStore(name, found, key, from)
	case from.At("fieldRef", "fieldPath").Text() == "metadata.namespace" && c.namespace != "":
		s.value = c.namespace
	case len(from.Entries()) > 0:
		s.unread = "is only known in the running pod; " + askDirectly
	case value != nil:
		s.place = script.At(value)
		c.addText(c.expandReferences(s, script.Scalar(value)))
	}
	c.setVariable(s)
}

// readCommand reads the flags and assignments on the command line.
func (c *container) readCommand() {
	image := c.node.Get("image").Text()
	p := parser{source: &source{command: true}, kcat: strings.Contains(image, "kcat") || strings.Contains(image, "kafkacat")}
	for _, item := range slices.Concat(c.node.Get("command").Items(), c.node.Get("args").Items()) {
		word := &setting{}
		c.addText(c.expandReferences(word, script.Scalar(item)))
		before := len(p.settings)
		p.place = func(*document.Node, int) script.Place { return script.At(item) }
		p.words(word.value)
		for _, s := range p.settings[before:] {
			s.secret = word.secret
		}
	}
	c.settings = append(c.settings, p.settings...)
}

// readVolume reads the files in a volume. only is the one file that is mounted, or empty.
func (c *container) readVolume(ctx context.Context, volume *document.Node, only string) {
	for _, from := range append([]*document.Node{volume}, volume.At("projected", "sources").Items()...) {
		ref, secret := from.Get("configMap"), false
		if ref == nil {
			ref, secret = from.Get("secret"), true
		}
		if ref == nil {
			continue
		}
		found := c.lookUp(ctx, storeName{secret, ref.Get("name").Text() + ref.Get("secretName").Text()})
		if found.known == surroundings.Unknown {
			c.hidden = append(c.hidden, hiddenStore{store: found, ref: ref})
		}
		for _, key := range found.keys() {
			if path := pathOf(ref, key); path != "" && (only == "" || path == only || strings.HasPrefix(path, only+"/")) {
				c.readFile(found, key, path, ref)
			}
		}
	}
}

// pathOf returns the path of a key in a volume, or "" if the volume leaves it out.
func pathOf(ref *document.Node, key string) string {
	items := ref.Get("items").Items()
	if len(items) == 0 {
		return key
	}
	for _, item := range items {
		if item.Get("key").Text() == key {
			return item.Get("path").Text()
		}
	}
	return ""
}

// readFile reads a mounted entry. A setting on which conflicting definitions disagree is unknown.
func (c *container) readFile(from *store, key, path string, ref *document.Node) {
	earlier := map[string]*setting{}
	for _, text := range from.entries[key] {
		if !from.secret {
			c.addText(text.Value)
		}
		var added []*setting
		for _, s := range parseFile(path, text.Value, from.place(ref, key, text)) {
			switch other := earlier[s.source.profile+" "+s.name]; {
			case other == nil:
				s.secret, added = from.secret, append(added, s)
			case other.value != s.value:
				other.unread = from.missing(key)
			}
		}
		if c.settings = append(c.settings, added...); len(from.entries[key]) > 1 {
			for _, s := range added {
				earlier[s.source.profile+" "+s.name] = s
			}
		}
	}
}

func (c *container) addText(text string) {
	if text != "" {
		c.texts = append(c.texts, text)
	}
}

// addTexts adds every string under node, except images, which the kubelet pulls.
func (c *container) addTexts(node *document.Node) {
	if node == nil || node.Key == "image" {
		return
	}
	if text := node.Text(); strings.ContainsAny(text, ":=") {
		c.addText(text)
	}
	for _, child := range node.Children {
		c.addTexts(child)
	}
}

// hidesVariable returns the unreadable source that may set a variable, or nil.
func (c *container) hidesVariable(name string) *hiddenStore {
	at := slices.IndexFunc(c.hidden, func(h hiddenStore) bool { return h.variables && strings.HasPrefix(name, h.prefix) })
	if at < 0 {
		return nil
	}
	return &c.hidden[at]
}

// mayHaveOtherVariables reports whether variables that are not visible may override a file.
func (c *container) mayHaveOtherVariables() bool {
	return c.partial || slices.ContainsFunc(c.hidden, func(h hiddenStore) bool { return h.variables })
}
