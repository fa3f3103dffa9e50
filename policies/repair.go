package policies

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"strings"

	"github.com/open-policy-agent/opa/v1/ast"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Repair is the automatic fix for a finding. A rule declares it in the finding's "fix" key, as an
// object with "set", or with "add" and/or "remove". An optional "fact" targets a different fact
// than the finding's. Setting a lacks_ fact to false writes the missing companion object.
type Repair struct {
	at facts.Place
	// in is the document that contains the fact, or nil for the document under review.
	in *document.Document
	// set is the fact's new value; null removes it.
	set *document.Node
	// add appends an entry to a list and remove deletes one. Together they replace an entry.
	add, remove *document.Node
}

// repair parses the "fix" of a finding. It returns nil if the fact already has the value to set.
func (q *query) repair(s facts.Instance, at facts.Place, raw *ast.Term) (*Repair, error) {
	object, ok := raw.Value.(ast.Object)
	if !ok {
		return nil, fmt.Errorf("a fix must be an object, got %v", raw)
	}
	r, fact := &Repair{at: at}, ""
	verbs := map[string]**document.Node{"set": &r.set, "add": &r.add, "remove": &r.remove}
	err := object.Iter(func(key, value *ast.Term) error {
		name := textOf(key)
		if name == "fact" {
			fact = textOf(value)
			return nil
		}
		verb, ok := verbs[name]
		if !ok {
			return fmt.Errorf("unknown key %v in a fix", key)
		}
		var err error
		*verb, err = nodeOf(value)
		return err
	})
	if err != nil {
		return nil, err
	}
	if (r.set == nil) == (r.add == nil && r.remove == nil) {
		return nil, fmt.Errorf("a fix must have either set, or add and/or remove, got %v", raw)
	}
	if fact != "" {
		if r.at, err = q.placeOf(s, fact, nil); err != nil {
			return nil, fmt.Errorf("%v %w", raw, err)
		}
		if row, _ := q.class.Row(fact); r.set != nil && termOf(row.Value(s)).Equal(object.Get(ast.StringTerm("set"))) {
			return nil, nil // nothing to change
		}
	}
	if missing := r.at.Companion; missing != nil {
		r.in = missing.Behind
	} else {
		r.in = r.at.Object(s.Within()).Document
	}
	return r, nil
}

// nodeOf converts a Rego value to a document node.
func nodeOf(term *ast.Term) (*document.Node, error) {
	switch value := term.Value.(type) {
	case ast.String:
		return document.NewString(string(value)), nil
	case ast.Boolean:
		return document.NewBool(bool(value)), nil
	}
	value, err := ast.JSON(term.Value)
	if err != nil {
		return nil, err
	}
	text, err := json.Marshal(value)
	if err != nil {
		return nil, err
	}
	node, err := document.ParseJSON(text)
	if err != nil {
		return nil, err
	}
	return node.Clone(), nil
}

// Reasons why a fix cannot be applied automatically.
var (
	errUnwritten  = errors.New("the setting is not in this file; add it manually")
	errNoVariable = errors.New("the setting has no dedicated environment variable; set it manually")
	errOtherValue = errors.New("the text in the file differs from the effective value; change it manually")
	errEmptyList  = errors.New("the list would be empty; change it manually")
)

// In returns the document that the fix edits, which is reviewed unless the fact is in another one.
// It returns nil if neither is backed by a file.
func (r *Repair) In(reviewed *document.Document) *document.Document { return cmp.Or(r.in, reviewed) }

// Edits returns the byte edits that apply the fix to doc. An error explains why the fix must be
// made manually.
func (r *Repair) Edits(doc *document.Document) ([]document.Edit, error) {
	if missing := r.at.Companion; missing != nil {
		if missing.Refused != "" {
			return nil, errors.New(missing.Refused)
		}
		return document.Append(doc, missing.Text)
	}
	if text := r.at.Written.Text; text != nil {
		return nil, fmt.Errorf("the setting is in %s; change it there", text)
	}
	doc, err := doc.Pristine(r.at.Node)
	if err != nil {
		return nil, err
	}
	node := doc.Find(r.at.Node)
	if node == nil || r.at.Node.Source.Replaced {
		return nil, errUnwritten
	}
	if err := r.apply(document.NewEditor(doc.Root), node); err != nil {
		return nil, err
	}
	edits, err := document.Edits(doc)
	if spliceErr, ok := errors.AsType[*document.SpliceError](err); ok {
		return nil, errors.New(spliceErr.Message)
	}
	return edits, err
}

// apply makes the change in the document tree.
func (r *Repair) apply(e *document.Editor, node *document.Node) error {
	if missing := r.at.Missing; len(missing) > 0 {
		value := r.set
		if value == nil && r.remove == nil {
			value = document.NewSequence(r.add)
		}
		if value == nil || value.Kind == document.Null {
			return errUnwritten
		}
		if node.Kind == document.Null { // chart templates often leave a key without a value
			e.Replace(node, document.NewMapping())
		}
		last := len(missing) - 1
		for _, key := range missing[:last] {
			node = e.Ensure(node, key, document.Mapping)
		}
		e.Set(node, missing[last], value)
		return nil
	}
	switch {
	case r.at.Unset != "" && r.set != nil && r.set.Kind == document.String:
		return r.setProperty(e, node)
	case r.set == nil && node.Kind == document.Sequence:
		return r.changeList(e, node)
	case node.Kind == document.Mapping || node.Kind == document.Sequence:
		return errUnwritten // node is only the nearest ancestor
	case r.set == nil:
		return r.changeText(e, node)
	case r.set.Kind == document.Null:
		removeAndPrune(e, node)
		return nil
	case r.at.Written.Node != nil && r.at.Written.Offset >= 0:
		return rewrite(e, node, r.at.Written, r.at.Value, r.set.Text())
	default:
		e.Replace(node, r.set)
		return nil
	}
}

// setProperty sets an unset property through a variable that the image reads. container is the node
// in the original file, which lacks any changes that mutators made.
func (r *Repair) setProperty(e *document.Editor, container *document.Node) error {
	route := r.at.Process.Route(r.at.Unset, r.set.Text())
	entry := document.EnvEntry(container, route.Env)
	from := script.SourceName(entry.Get("valueFrom"))
	if route.From != nil {
		from = route.From.String()
	}
	switch {
	case route.Instead != "": // the text names the file and its ConfigMap
		return errors.New(route.Instead)
	case route.Kind != workload.RouteEnv && route.Kind != workload.RouteEnvList:
		return errNoVariable
	case from != "":
		return fmt.Errorf("%s comes from %s; set it to %s there", route.Env, from, route.Value)
	case entry.Get("valueFrom") != nil:
		return errNoVariable
	}
	e.SetEnv(container, route.Env, route.In(entry.Get("value").Text()))
	return nil
}

// removeAndPrune removes a node and any ancestors that would be left empty.
func removeAndPrune(e *document.Editor, node *document.Node) {
	for holder := node.Parent(); len(holder.Children) == 1 && holder.Parent() != nil; holder = holder.Parent() {
		node = holder
	}
	e.Remove(node)
}

func (r *Repair) changeList(e *document.Editor, list *document.Node) error {
	if r.remove == nil {
		e.Append(list, r.add)
		return nil
	}
	for _, item := range list.Items() {
		if !document.Equal(item, r.remove) {
			continue
		}
		if r.add != nil {
			e.Replace(item, r.add)
		} else {
			removeAndPrune(e, item)
		}
		return nil
	}
	return errOtherValue
}

// changeText edits a comma- or semicolon-separated list in a string.
func (r *Repair) changeText(e *document.Editor, node *document.Node) error {
	if r.add != nil && r.remove != nil {
		return rewrite(e, node, r.at.Written, r.remove.Text(), r.add.Text())
	}
	text, entry := node.Text(), r.remove.Text()
	start := indexToken(text, max(r.at.Written.Offset, 0), entry)
	if start < 0 {
		return errOtherValue
	}
	end := start + len(entry)
	switch {
	case end < len(text) && strings.IndexByte(",;", text[end]) >= 0:
		end++
	case start > 0 && strings.IndexByte(",;", text[start-1]) >= 0:
		start--
	default:
		return errEmptyList
	}
	e.Replace(node, document.NewString(text[:start]+text[end:]))
	return nil
}

// rewrite replaces a value inside a string.
func rewrite(e *document.Editor, node *document.Node, at script.Place, old, value string) error {
	text := node.Text()
	start := indexToken(text, max(at.Offset, 0), old)
	if start < 0 {
		return errOtherValue
	}
	e.Replace(node, document.NewString(text[:start]+value+text[start+len(old):]))
	return nil
}

// indexToken returns the offset of value as a whole token in the line of text that starts at from,
// or -1.
func indexToken(text string, from int, value string) int {
	line, _, _ := strings.Cut(text[min(from, len(text)):], "\n")
	for at := 0; value != ""; at++ {
		next := strings.Index(line[at:], value)
		if next < 0 {
			break
		}
		at += next
		end := at + len(value)
		if (at == 0 || strings.IndexByte("=:,; \t\"'", line[at-1]) >= 0) && (end == len(line) || strings.IndexByte(",; \t\r\"'", line[end]) >= 0) {
			return from + at
		}
	}
	return -1
}

// Creates returns the object that the fix adds, or nil.
func (r *Repair) Creates() *verdict.Object {
	if r.at.Companion == nil || r.at.Companion.Refused != "" {
		return nil
	}
	return &r.at.Companion.Object
}
