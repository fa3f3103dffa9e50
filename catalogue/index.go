package catalogue

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
)

// Catalogue is an immutable set of entries, indexed so that the cost of recognizing a container
// does not grow with their number.
type Catalogue struct {
	distributions []*Distribution
	// own holds the custom entries.
	own []*Distribution
	// configures lists the programs that generate config from the environment. generates is the
	// subset that writes a file and returns.
	configures, generates []string
	// images lists substrings, one of which occurs in every image that an entry can match.
	images []string
	// words lists substrings, one of which occurs in every command line that identifies a
	// distribution in any image.
	words []string
	// named indexes images by the last component of their repository. patterns holds those in which
	// that component has a wildcard.
	named    map[string][]rowImage
	patterns []rowImage
	// programs and classes index the starts that have Anywhere set.
	programs, classes map[string][]RowStart
	// declared is the entry for pods with a declared role.
	declared *Distribution
	// setters indexes the Setters by program.
	setters map[string]*Setter
}

// rowImage is an Image with its entry.
type rowImage struct {
	*Image
	row *Distribution
}

// RowStart is a Start with its entry.
type RowStart struct {
	*Start
	Row *Distribution
}

// Weight returns how specific a start is. Among several matches, the highest wins.
func (s *Start) Weight() int { return s.weight }

// index computes the lookup tables.
func (c *Catalogue) index() {
	slices.SortFunc(c.distributions, func(a, b *Distribution) int { return cmp.Compare(a.Name, b.Name) })
	c.named, c.programs, c.classes = make(map[string][]rowImage), make(map[string][]RowStart), make(map[string][]RowStart)
	c.setters = make(map[string]*Setter)
	for _, d := range c.distributions {
		c.configures = append(c.configures, d.Configures...)
		for i := range d.Configuration {
			if program := d.Configuration[i].WrittenBy; program != "" {
				c.generates = append(c.generates, program)
			}
		}
		if d.Product == AnyProduct {
			c.declared = d
		}
		for i := range d.Setters {
			c.setters[d.Setters[i].Program] = &d.Setters[i]
		}
		for i := range d.Images {
			image := rowImage{&d.Images[i], d}
			c.images = append(c.images, image.substring())
			if last := image.components[len(image.components)-1]; len(last) == 1 {
				c.named[last[0]] = append(c.named[last[0]], image)
				continue
			}
			c.patterns = append(c.patterns, image)
		}
		for i := range d.Starts {
			start := RowStart{&d.Starts[i], d}
			switch {
			case !start.Anywhere:
				continue
			case start.Class != "":
				c.classes[start.Class] = append(c.classes[start.Class], start)
			default:
				c.programs[start.Program] = append(c.programs[start.Program], start)
			}
			c.words = append(c.words, start.Telling())
		}
	}
	c.images, c.words = Shortest(c.images), Shortest(c.words)
}

// ByImage returns the entries that match a container's image most specifically. There are several
// if the image contains several products or is started in several ways. An entry with the image's
// entrypoint or command comes first.
func (c *Catalogue) ByImage(ref Reference, container *document.Node) []*Distribution {
	if !slices.ContainsFunc(c.images, func(text string) bool { return strings.Contains(ref.Repository, text) }) {
		return nil
	}
	var best []*Distribution
	weight := 0
	consider := func(images []rowImage) {
		for _, image := range images {
			if image.weight < weight || !image.matches(ref, container) {
				continue
			}
			if image.weight > weight {
				best, weight = best[:0], image.weight
			}
			if !slices.Contains(best, image.row) {
				best = append(best, image.row)
			}
		}
	}
	consider(c.named[ref.Repository[strings.LastIndexByte(ref.Repository, '/')+1:]])
	consider(c.patterns)
	if i := slices.IndexFunc(best, (*Distribution).Declares); i > 0 {
		best[0], best[i] = best[i], best[0]
	}
	return best
}

// Declares reports whether the entry specifies the image's entrypoint or command.
func (d *Distribution) Declares() bool { return len(d.Entrypoint)+len(d.Command) > 0 }

// Declaring returns the entry in a ByImage result that specifies the entrypoint or command, or nil.
func Declaring(rows []*Distribution) *Distribution {
	if len(rows) == 0 || !rows[0].Declares() {
		return nil
	}
	return rows[0]
}

// substring returns a text that every matching repository contains: the longest literal in the last
// component, extended by the preceding components while they have no wildcards.
func (i *Image) substring() string {
	last := len(i.components) - 1
	text := slices.MaxFunc(i.components[last], func(a, b string) int { return cmp.Compare(len(a), len(b)) })
	for len(i.components[last]) == 1 && last > 0 && len(i.components[last-1]) == 1 {
		last--
		text = i.components[last][0] + "/" + text
	}
	return text
}

// Telling returns a substring that occurs in the raw command line whenever the start matches. It
// omits ".sh", because Confluent's packages do.
func (s *Start) Telling() string { return strings.TrimSuffix(s.Program+s.Class, ".sh") }

// Shortest returns the texts that do not contain any of the others, sorted. Searching for these is
// equivalent to searching for all.
func Shortest(texts []string) []string {
	var kept []string
	for _, text := range texts {
		if !slices.ContainsFunc(texts, func(other string) bool { return other != text && strings.Contains(text, other) }) {
			kept = append(kept, text)
		}
	}
	slices.Sort(kept)
	return slices.Compact(kept)
}

// Images returns substrings, one of which occurs in every image that an entry can match.
func (c *Catalogue) Images() []string { return c.images }

// Words returns substrings, one of which occurs in every command line that identifies a
// distribution in any image.
func (c *Catalogue) Words() []string { return c.words }

// Own returns the custom entries.
func (c *Catalogue) Own() []*Distribution { return c.own }

// StartsBy returns the starts for a program or Java class that have Anywhere set.
func (c *Catalogue) StartsBy(program, class string) []RowStart {
	if class != "" {
		return c.classes[class]
	}
	return c.programs[program]
}

// Declared returns the entry for pods with a declared role.
func (c *Catalogue) Declared() *Distribution { return c.declared }

// Configures reports whether a program generates the config from the environment. makes is true if
// it writes a file and returns, rather than running its remaining arguments.
func (c *Catalogue) Configures(program string) (configures, makes bool) {
	return slices.Contains(c.configures, program), slices.Contains(c.generates, program)
}

// Sets returns the variable that names the file that a Setter program edits. ok is false for other
// programs.
func (c *Catalogue) Sets(program string) (fileVariable string, ok bool) {
	setter, ok := c.setters[program]
	if !ok {
		return "", false
	}
	return setter.FileVariable, true
}

// ListensOn reports whether port is one of the server's ports.
func (d *Distribution) ListensOn(port int) bool {
	for _, own := range d.Ports {
		if own == port {
			return true
		}
	}
	return false
}

// stems are short substrings shared by the catalogue's words. The match expression's cost on a
// large pod grows with the number of prefilters, and seven exceed its budget. A start that contains
// no stem should be matched by its image as well.
var stems = []string{"kafka", "zookeeper", "connect", "cruise"}

// Glances returns the prefilters for Words: short substrings, one of which occurs in every word.
func Glances() []string {
	return Shortest(strs.Of(BuiltIn().words, prefilter))
}

// prefilter returns a short substring of text, which is cheap to search for in CEL.
func prefilter(text string) string {
	for _, stem := range stems {
		if strings.Contains(text, stem) {
			return stem
		}
	}
	return text[:min(len(text), 10)]
}
