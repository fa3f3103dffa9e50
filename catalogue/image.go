package catalogue

import (
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
)

// Reference is a parsed image reference.
type Reference struct {
	// Repository is the path within the registry, such as "bitnami/kafka".
	Repository string
	// Tag is empty if the reference has none.
	Tag string
}

// ParseReference parses [registry/]repository[:tag][@digest].
func ParseReference(image string) Reference {
	image, _, _ = strings.Cut(image, "@")
	var tag string
	if colon := strings.LastIndexByte(image, ':'); colon > strings.LastIndexByte(image, '/') {
		image, tag = image[:colon], image[colon+1:]
	}
	if first, rest, ok := strings.Cut(image, "/"); ok && isRegistry(first) {
		image = rest
	}
	return Reference{Repository: image, Tag: tag}
}

// isRegistry reports whether the first component of a reference is a registry host. Like container
// runtimes, it looks for a dot, a port, localhost or an uppercase letter.
func isRegistry(component string) bool {
	return strings.ContainsAny(component, ".:") || component == "localhost" || component != strings.ToLower(component)
}

// matches reports whether a container's image matches i.
func (i *Image) matches(ref Reference, container *document.Node) bool {
	return i.matchesRepository(ref.Repository) &&
		(len(i.tags) == 0 || matchesAny(i.tags, ref.Tag)) &&
		(len(i.Variables) == 0 || SetsAny(container, i.Variables)) &&
		(len(i.Mounts) == 0 || mountsAny(container, i.Mounts))
}

// matchesRepository compares components from last to first, which rejects most images immediately.
func (i *Image) matchesRepository(repository string) bool {
	for _, component := range slices.Backward(i.components) {
		if repository == "" {
			return false
		}
		slash := strings.LastIndexByte(repository, '/')
		if !component.Matches(repository[slash+1:]) {
			return false
		}
		repository = repository[:max(slash, 0)]
	}
	return !i.whole || repository == ""
}

// Pattern is a wildcard pattern, stored as the literal parts between the wildcards.
type Pattern []string

// NewPattern parses a pattern in which "*" matches any text, including none.
func NewPattern(text string) Pattern { return strings.Split(text, "*") }

// Matches reports whether the whole text matches the pattern.
func (p Pattern) Matches(text string) bool {
	first, last := p[0], p[len(p)-1]
	if len(p) == 1 {
		return text == first
	}
	if len(text) < len(first)+len(last) || !strings.HasPrefix(text, first) || !strings.HasSuffix(text, last) {
		return false
	}
	text = text[len(first) : len(text)-len(last)]
	for _, part := range p[1 : len(p)-1] {
		at := strings.Index(text, part)
		if at < 0 {
			return false
		}
		text = text[at+len(part):]
	}
	return true
}

func matchesAny(patterns []Pattern, text string) bool {
	for _, p := range patterns {
		if p.Matches(text) {
			return true
		}
	}
	return false
}

// SetsAny reports whether a container sets any of the named variables.
func SetsAny(container *document.Node, names []string) bool {
	for _, entry := range container.Get("env").Items() {
		if slices.Contains(names, entry.Get("name").Text()) {
			return true
		}
	}
	return false
}

func mountsAny(container *document.Node, paths []string) bool {
	for _, mount := range container.Get("volumeMounts").Items() {
		mounted := mount.Get("mountPath").Text()
		for _, wanted := range paths {
			if rest, ok := strings.CutPrefix(mounted, wanted); ok && (rest == "" || rest[0] == '/') {
				return true
			}
		}
	}
	return false
}

// Of returns the product version in an image tag, or "".
func (v *Version) Of(tag string) string {
	if tag == "" {
		return ""
	}
	for _, pattern := range v.compiled {
		found := pattern.FindStringSubmatch(tag)
		if found == nil {
			continue
		}
		if v.Releases == nil {
			return found[1]
		}
		major, rest, _ := strings.Cut(found[1], ".")
		minor, _, _ := strings.Cut(rest, ".")
		return v.Releases[major+"."+minor]
	}
	return ""
}

// VersionNumber converts "3.8.4" to 30804. It returns 0 for a version with fewer parts, such as a
// floating tag.
func VersionNumber(version string) int {
	parts := strings.Split(version, ".")
	if len(parts) != 3 {
		return 0
	}
	number := 0
	for _, part := range parts {
		value, err := strconv.Atoi(part)
		if err != nil || value < 0 || value > 99 {
			return 0
		}
		number = number*100 + value
	}
	return number
}
