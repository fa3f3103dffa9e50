package catalogue

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/internal/strs"
)

// RowExpression returns a CEL expression over a variable named container. It yields the name of the
// built-in entry if the container runs the image's default command, which reads the environment,
// and "" otherwise. It is meant for mutating policies, so anything that needs deeper analysis, such
// as a shell script, yields "".
func RowExpression() string {
	var commands, entrypoints, scripts []string
	for _, d := range BuiltIn().distributions {
		if !d.Declares() {
			continue
		}
		commands = append(commands, fmt.Sprintf("'%s': %s", d.Name, Listed(d.Command)))
		if len(d.Entrypoint) > 0 {
			entrypoints = append(entrypoints, d.Name)
		}
		for i := range d.Starts {
			if start := &d.Starts[i]; start.ReadsEnvironment && path.IsAbs(start.Program) && !slices.Contains(d.Command, start.Program) {
				scripts = append(scripts, d.Name+" "+start.Program)
			}
		}
	}
	// Reject unrelated containers first, as cheaply as possible.
	return fmt.Sprintf("!has(container.image) || !(%s) ? '' : [%s].map(row, row != '' && (!(has(container.command) && row in %s) && %s in [[], {%s}[row]] || row + ' ' + %s in %s) ? row : '')[0]",
		ContainsAny("container.image", BuiltIn().images), imageRows(), Listed(entrypoints), CommandWords, strings.Join(commands, ", "), firstWord, Listed(scripts))
}

// StartedExpression returns a CEL expression over a variable named container. It yields the product
// of the first program on the command line, in any image, or "".
func StartedExpression() string {
	var conditions strings.Builder
	for _, product := range products {
		if begins := BuiltIn().startsWithProgram(product); begins != "" {
			fmt.Fprintf(&conditions, "%s ? '%s' : ", begins, product)
		}
	}
	return fmt.Sprintf("[%s ? '' : %s].map(first, %s'')[0]", argsGoToEntrypoint(), firstWord, conditions.String())
}

// argsGoToEntrypoint tests whether a container has only args, which a known image passes to its
// entrypoint instead of executing them.
func argsGoToEntrypoint() string {
	var own []string
	for _, d := range BuiltIn().distributions {
		if len(d.Entrypoint) == 0 || !slices.ContainsFunc(d.Starts, func(start Start) bool {
			return path.Base(d.Entrypoint[len(d.Entrypoint)-1]) == path.Base(start.Program)
		}) {
			continue
		}
		for i := range d.Images {
			own = append(own, d.Images[i].Repository)
		}
	}
	return fmt.Sprintf("!has(container.command) && has(container.image) && (%s)", ContainsAny("container.image", own))
}

// RunningExpression returns a CEL list of the values that RowExpression, StartedExpression and
// DeclaredExpression yield for the given products.
func RunningExpression(some ...Product) string {
	var all []string
	for _, product := range some {
		if product == KafkaProduct {
			all = append(all, string(Broker), string(Controller), Combined)
		}
		all = append(all, string(product))
	}
	for _, d := range BuiltIn().distributions {
		if d.Declares() && slices.Contains(some, d.Product) {
			all = append(all, d.Name)
		}
	}
	return Listed(all)
}

// CommandWords is the CEL expression for a container's command line, and firstWord for its program.
// An image's entrypoint is assumed to execute its arguments.
const (
	CommandWords = "container.?command.orValue([]) + container.?args.orValue([])"
	firstWord    = "container.?command[?0].or(container.?args[?0]).orValue('')"
)

// imageRows selects the entry for a container's image as ByImage does: the most specific image
// wins, and among equals, the one whose entry has an entrypoint or command.
func imageRows() string {
	var images []rowImage
	for _, d := range BuiltIn().distributions {
		for i := range d.Images {
			images = append(images, rowImage{&d.Images[i], d})
		}
	}
	later := func(is bool) int {
		if is {
			return 1
		}
		return 0
	}
	slices.SortStableFunc(images, func(a, b rowImage) int {
		return cmp.Or(cmp.Compare(b.weight, a.weight), later(!a.row.Declares())-later(!b.row.Declares()),
			later(len(a.components[len(a.components)-1]) > 1)-later(len(b.components[len(b.components)-1]) > 1))
	})
	var conditions strings.Builder
	for at := 0; at < len(images); {
		image := images[at]
		names := []string{image.pattern()}
		marks := image.extraConditions()
		for at++; marks == "" && at < len(images) && images[at].row == image.row && images[at].extraConditions() == ""; at++ {
			names = append(names, images[at].pattern())
		}
		name := image.row.Name
		if !image.row.Declares() {
			// This entry matters only if it shadows a later one.
			if !slices.ContainsFunc(images[at:], func(other rowImage) bool { return other.row.Declares() && image.overlaps(other.Image) }) {
				continue
			}
			name = ""
		}
		fmt.Fprintf(&conditions, "container.image.matches('(%s)(@.*)?$')%s ? '%s' : ", strings.Join(names, "|"), marks, name)
	}
	return conditions.String() + "''"
}

// startsWithProgram tests whether a command line starts with a program that identifies the product
// in any image.
func (c *Catalogue) startsWithProgram(product Product) string {
	var whole, names, conditions []string
	for _, d := range c.distributions {
		for i := range d.Starts {
			start := &d.Starts[i]
			switch {
			case d.Product != product || !start.Anywhere || start.Class != "" || len(start.Files)+len(start.Labels) > 0:
			case len(start.Arguments) > 0:
				conditions = append(conditions, fmt.Sprintf("first.matches('(^|/)%s$') && (%s).exists(word, word in %s)", quoteCELRegexp(start.Program), CommandWords, Listed(start.Arguments)))
			case path.IsAbs(start.Program):
				whole = append(whole, start.Program)
			default:
				names = append(names, quoteCELRegexp(start.Program))
			}
		}
	}
	if len(whole) > 0 {
		conditions = append(conditions, "first in "+Listed(whole))
	}
	if len(names) > 0 {
		conditions = append(conditions, fmt.Sprintf("first.matches('(^|/)(%s)$')", strings.Join(names, "|")))
	}
	return strings.Join(conditions, " || ")
}

// pattern returns a regular expression for the image reference without its digest.
func (i *Image) pattern() string {
	repository, tag := strings.ReplaceAll(quoteCELRegexp(strings.TrimPrefix(i.Repository, "/")), "*", "[^/]*"), "(:[^/@]*)?"
	if len(i.Tags) > 0 {
		tag = ":(" + strings.ReplaceAll(quoteCELRegexp(strings.Join(i.Tags, "|")), "*", "[^/@]*") + ")"
	}
	if i.whole {
		return "^(([^/]*[.:A-Z][^/]*|localhost)/)?" + repository + tag
	}
	return "(^|/)" + repository + tag
}

// extraConditions tests for the variables or mounts that identify an image with an ambiguous name.
func (i *Image) extraConditions() string {
	var conditions []string
	if len(i.Variables) > 0 {
		conditions = append(conditions, fmt.Sprintf("container.?env.orValue([]).exists(variable, variable.name in %s)", Listed(i.Variables)))
	}
	for _, mount := range i.Mounts {
		conditions = append(conditions, fmt.Sprintf("container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + '/').startsWith('%s/'))", mount))
	}
	if len(conditions) == 0 {
		return ""
	}
	return " && (" + strings.Join(conditions, " || ") + ")"
}

// overlaps reports whether a repository that matches other can match i too.
func (i *Image) overlaps(other *Image) bool {
	return i.matchesRepository(strings.ReplaceAll(strings.TrimPrefix(other.Repository, "/"), "*", ""))
}

// quoteCELRegexp escapes text for a regular expression inside a CEL string literal. It leaves "*"
// and "|" unescaped.
func quoteCELRegexp(text string) string {
	return strings.NewReplacer(`\*`, "*", `\|`, "|", `\`, `\\`).Replace(regexp.QuoteMeta(text))
}

// Listed formats strings as a CEL list.
func Listed(texts []string) string { return "['" + strings.Join(texts, "', '") + "']" }

// Question returns a CEL alternative, starting with "||", that tests whether an image contains all
// literal parts of the repository pattern.
func (i *Image) Question() string {
	texts, err := json.Marshal(strings.Split(strings.TrimPrefix(i.Repository, "/"), "*"))
	if err != nil {
		return " || true"
	}
	return " || " + string(texts) + ".all(text, container.image.contains(text))"
}

// Question returns a CEL alternative, starting with "||", that tests whether a word contains the
// program or class. It returns "" unless Anywhere is set.
func (s *Start) Question() string {
	if !s.Anywhere {
		return ""
	}
	return " || word.contains(" + strconv.Quote(s.Telling()) + ")"
}

// Asked returns a CEL expression that tests whether a container has this image. It returns "" if
// the match depends on tags or variables.
func (i *Image) Asked() string {
	if len(i.Tags)+len(i.Variables) > 0 {
		return ""
	}
	pattern := strings.ReplaceAll(regexp.QuoteMeta(i.Repository), `\*`, `[^/]*`)
	conditions := fmt.Sprintf(`has(container.image) && container.image.matches('(^|/)%s([:@].*)?$')`, pattern)
	if len(i.Mounts) == 0 {
		return conditions
	}
	mounts := make([]string, len(i.Mounts))
	for at, path := range i.Mounts {
		mounts[at] = fmt.Sprintf("mount.mountPath.startsWith('%s')", path)
	}
	return conditions + " && container.?volumeMounts.orValue([]).exists(mount, " + strings.Join(mounts, " || ") + ")"
}

// ContainsAny returns a CEL expression that tests whether subject contains any of the texts.
func ContainsAny(subject string, texts []string) string {
	return strs.Join(texts, " || ", func(text string) string { return subject + ".contains(" + strconv.Quote(text) + ")" })
}
