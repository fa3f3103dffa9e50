package catalogue

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"go.yaml.in/yaml/v4"
)

// Limits for custom entries. Every image and every start with Anywhere lengthens the webhook's
// match condition, which has a cost budget.
const (
	maxCustomEntries = 64
	maxCustomImages  = 32
	maxCustomStarts  = 64
	// maxWildcards is the limit per repository pattern.
	maxWildcards = 3
)

// Regular expressions for the fields that become part of the match condition.
const (
	// RepositoryPattern matches the repository of an Image, whose components may contain "*".
	RepositoryPattern = `^/?[A-Za-z0-9._*-]+(/[A-Za-z0-9._*-]+)*$`
	// StartPattern matches the program or class of a Start.
	StartPattern = `^[A-Za-z0-9._/-]{1,128}$`
)

var (
	repositoryRegexp = regexp.MustCompile(RepositoryPattern)
	startRegexp      = regexp.MustCompile(StartPattern)
)

// longestRepository is the maximum length of a repository, in bytes.
const longestRepository = 255

// customWeight makes custom images and starts take precedence over built-in ones.
const customWeight = 1000

// RowError is an error in a catalogue entry, with its position.
type RowError struct {
	Line, Column int
	Err          error
}

func (e *RowError) Error() string { return e.Err.Error() }

// Unwrap returns the error without its position.
func (e *RowError) Unwrap() error { return e.Err }

// ReadRows parses a list of custom entries, each in the format of the files in distributions/. The
// error joins RowErrors.
func ReadRows(sequence *yaml.Node) ([]*Distribution, error) {
	sequence = aliased(sequence)
	if sequence.Kind != yaml.SequenceNode {
		return nil, rowError(sequence, errors.New("distributions must be a list of entries, such as [{name: ours, title: …}]"))
	}
	if len(sequence.Content) > maxCustomEntries {
		return nil, rowError(sequence, fmt.Errorf("too many entries: %d, the limit is %d", len(sequence.Content), maxCustomEntries))
	}
	var own []*Distribution
	var problems []error
	images, starts := 0, 0
	for _, node := range sequence.Content {
		d, err := readCustom(node)
		problems = append(problems, err)
		if d == nil {
			continue
		}
		if wrong := checkNameUnused(d.Name, own); wrong != nil {
			problems = append(problems, rowError(field(node, "name"), wrong))
		}
		own = append(own, d)
		images += len(d.Images)
		starts += len(d.Starts)
	}
	if images > maxCustomImages || starts > maxCustomStarts {
		problems = append(problems, rowError(sequence, fmt.Errorf(
			"the entries may have at most %d images and %d starts in total, because each is matched against every pod in the cluster; found %d and %d", maxCustomImages, maxCustomStarts, images, starts)))
	}
	return own, errors.Join(problems...)
}

// checkNameUnused returns an error if a built-in or earlier entry has the name.
func checkNameUnused(name string, own []*Distribution) error {
	named := func(d *Distribution) bool { return d.Name == name }
	switch {
	case slices.ContainsFunc(BuiltIn().distributions, named):
		return fmt.Errorf("name: %q is a built-in entry; use a different name, and your entry still takes precedence where both match", name)
	case slices.ContainsFunc(own, named):
		return fmt.Errorf("name: %q is already used by an earlier entry", name)
	default:
		return nil
	}
}

// readCustom parses one custom entry. It returns nil if any field is invalid.
func readCustom(node *yaml.Node) (*Distribution, error) {
	d := new(Distribution)
	if err := aliased(node).Load(d, yaml.WithKnownFields()); err != nil {
		return nil, loadError(node, err)
	}
	if err := d.prepare(); err != nil {
		return nil, withPositions(node, err)
	}
	var problems entryErrors
	if d.Product == AnyProduct {
		problems.add("product: %q is reserved for pods that declare their role by annotation", AnyProduct)
	}
	for i := range d.Images {
		if text := d.Images[i].Repository; !repositoryRegexp.MatchString(text) || len(text) > longestRepository {
			problems.add("images[%d].repository: %q is not a repository such as team/our-kafka or team*/kafka", i, text)
		}
		if strings.Count(d.Images[i].Repository, "*") > maxWildcards {
			problems.add("images[%d].repository: at most %d wildcards are allowed; add a second image instead", i, maxWildcards)
		}
		d.Images[i].weight += customWeight
	}
	for i := range d.Starts {
		start := &d.Starts[i]
		start.weight += customWeight
		text := start.Telling()
		switch {
		case !startRegexp.MatchString(text):
			problems.add("starts[%d]: %q is neither a program such as start-broker.sh nor a class", i, start.Program+start.Class)
		case start.Anywhere && !slices.ContainsFunc(Glances(), func(stem string) bool { return strings.Contains(text, stem) }):
			problems.add("starts[%d]: anywhere requires a program whose name contains one of %s, so that the webhook need not inspect every pod; remove anywhere and list images instead",
				i, strings.Join(Glances(), ", "))
		}
	}
	if len(problems) > 0 {
		return nil, withPositions(node, errors.Join(problems...))
	}
	return d, nil
}

// With returns the catalogue extended with custom entries from ReadRows.
func (c *Catalogue) With(own []*Distribution) *Catalogue {
	if len(own) == 0 {
		return c
	}
	more := &Catalogue{distributions: slices.Concat(c.distributions, own), own: own}
	more.index()
	return more
}

// loadError converts YAML decoding errors to RowErrors.
func loadError(node *yaml.Node, err error) error {
	all, ok := errors.AsType[*yaml.LoadErrors](err)
	if !ok {
		return rowError(node, err)
	}
	problems := make([]error, len(all.Errors))
	for i, each := range all.Errors {
		problems[i] = &RowError{each.Mark.Line, each.Mark.Column, errors.New(each.Message)}
	}
	return errors.Join(problems...)
}

// withPositions gives each validation error the position of the field that its message starts with.
func withPositions(node *yaml.Node, err error) error {
	all, ok := err.(interface{ Unwrap() []error })
	if !ok {
		return rowError(node, err)
	}
	var problems []error
	for _, each := range all.Unwrap() {
		path, _, _ := strings.Cut(each.Error(), ": ")
		problems = append(problems, rowError(field(node, path), each))
	}
	return errors.Join(problems...)
}

func rowError(node *yaml.Node, err error) error { return &RowError{node.Line, node.Column, err} }

// field returns the deepest existing node on a path such as starts[0].options.
func field(node *yaml.Node, path string) *yaml.Node {
	for step := range strings.FieldsFuncSeq(path, func(r rune) bool { return r == '.' || r == '[' || r == ']' }) {
		next := child(aliased(node), step)
		if next == nil {
			break
		}
		node = next
	}
	return node
}

// child returns a mapping value by key or a sequence item by index, or nil.
func child(node *yaml.Node, step string) *yaml.Node {
	if node.Kind == yaml.SequenceNode {
		if i, err := strconv.Atoi(step); err == nil && i >= 0 && i < len(node.Content) {
			return node.Content[i]
		}
		return nil
	}
	for i := 0; node.Kind == yaml.MappingNode && i+1 < len(node.Content); i += 2 {
		if node.Content[i].Value == step {
			return node.Content[i+1]
		}
	}
	return nil
}

// aliased resolves a YAML alias.
func aliased(node *yaml.Node) *yaml.Node {
	if node.Kind == yaml.AliasNode && node.Alias != nil {
		return node.Alias
	}
	return node
}
