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

// Repair is how that is put right which a rule finds, where it takes no thought. A rule
// declares it as the "fix" of its finding: an object with one or two of the verbs below,
// and with "fact" where it is about another fact than the finding. That a companion is
// missing is set to false by writing it.
type Repair struct {
	at facts.Place
	// in is the document in which the fact is written; nil for the one that was judged.
	in *document.Document
	// set gives the fact a value; null takes it away.
	set *document.Node
	// add puts an entry into the list that the fact is, remove takes one out of it, and both
	// together put one in the place of the other.
	add, remove *document.Node
}

// repair reads the fix of a finding.
func (q *query) repair(s facts.Instance, at facts.Place, said *ast.Term) (*Repair, error) {
	object, ok := said.Value.(ast.Object)
	if !ok {
		return nil, fmt.Errorf("a fix is an object, not %v", said)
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
			return fmt.Errorf("a fix has no %v", key)
		}
		var err error
		*verb, err = nodeOf(value)
		return err
	})
	if err != nil {
		return nil, err
	}
	if (r.set == nil) == (r.add == nil && r.remove == nil) {
		return nil, fmt.Errorf("a fix says either set, or add and remove, not %v", said)
	}
	if fact != "" {
		if r.at, err = q.placeOf(s, fact, nil); err != nil {
			return nil, fmt.Errorf("%v %w", said, err)
		}
		if row, _ := q.class.Row(fact); r.set != nil && termOf(row.Value(s)).Equal(object.Get(ast.StringTerm("set"))) {
			return nil, nil // it is so already
		}
	}
	if missing := r.at.Companion; missing != nil {
		r.in = missing.Behind
	} else {
		r.in = r.at.Object(s.Within()).Document
	}
	return r, nil
}

// nodeOf makes a node of a value of Rego's.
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

// Why a fix is not made.
var (
	errUnwritten  = errors.New("it is written nowhere in the file: add it by hand")
	errNoVariable = errors.New("no variable of the container says it alone: set it by hand")
	errOtherValue = errors.New("the value is written in another way than it is read: change it by hand")
	errNothing    = errors.New("nothing would be left of the list: change it by hand")
)

// In returns the document in which the fact is written, given the one that was judged; nil
// for what came from a cluster.
func (r *Repair) In(judged *document.Document) *document.Document { return cmp.Or(r.in, judged) }

// Edits returns how the bytes of that document change. An error says why that has to be
// done by hand.
func (r *Repair) Edits(doc *document.Document) ([]document.Edit, error) {
	if missing := r.at.Companion; missing != nil {
		return document.Append(doc, missing.Text)
	}
	if text := r.at.Written.Text; text != nil {
		return nil, fmt.Errorf("it is written in %s: change it there", text)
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
	if refused, ok := errors.AsType[*document.SpliceError](err); ok {
		return nil, errors.New(refused.Message)
	}
	return edits, err
}

// apply changes the tree.
func (r *Repair) apply(e *document.Editor, node *document.Node) error {
	if missing := r.at.Missing; len(missing) > 0 {
		value := r.set
		if value == nil && r.remove == nil {
			value = document.NewSequence(r.add)
		}
		if value == nil || value.Kind == document.Null {
			return errUnwritten
		}
		if node.Kind == document.Null { // a key without a value, as templates of charts leave them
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
		return errUnwritten // this is what is nearest to it
	case r.set == nil:
		return r.changeText(e, node)
	case r.set.Kind == document.Null:
		takeOut(e, node)
		return nil
	case r.at.Written.Node != nil && r.at.Written.Offset >= 0:
		return rewrite(e, node, r.at.Written, r.at.Value, r.set.Text())
	default:
		e.Replace(node, r.set)
		return nil
	}
}

// setProperty gives a process a property that nobody has set, by a variable that its image
// reads. container is that of the file, which may say less than the one that was judged.
func (r *Repair) setProperty(e *document.Editor, container *document.Node) error {
	route := r.at.Process.Route(r.at.Unset, r.set.Text())
	entry := document.EnvEntry(container, route.Env)
	from := script.SourceName(entry.Get("valueFrom"))
	if route.From != nil {
		from = route.From.String()
	}
	switch {
	case route.Instead != "": // which names the file and its ConfigMap
		return errors.New(route.Instead)
	case route.Kind != workload.RouteEnv && route.Kind != workload.RouteEnvList:
		return errNoVariable
	case from != "":
		return fmt.Errorf("%s takes its value from %s: make it %s there", route.Env, from, route.Value)
	case entry.Get("valueFrom") != nil:
		return errNoVariable
	}
	e.SetEnv(container, route.Env, route.In(entry.Get("value").Text()))
	return nil
}

// takeOut removes a node, and with it what would be left empty around it.
func takeOut(e *document.Editor, node *document.Node) {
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
			takeOut(e, item)
		}
		return nil
	}
	return errOtherValue
}

// changeText changes a list that is a text with commas or semicolons between the entries.
func (r *Repair) changeText(e *document.Editor, node *document.Node) error {
	if r.add != nil && r.remove != nil {
		return rewrite(e, node, r.at.Written, r.remove.Text(), r.add.Text())
	}
	text, entry := node.Text(), r.remove.Text()
	start := bounded(text, max(r.at.Written.Offset, 0), entry)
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
		return errNothing
	}
	e.Replace(node, document.NewString(text[:start]+text[end:]))
	return nil
}

// rewrite puts another value in the place of one that stands within a text.
func rewrite(e *document.Editor, node *document.Node, at script.Place, old, value string) error {
	text := node.Text()
	start := bounded(text, max(at.Offset, 0), old)
	if start < 0 {
		return errOtherValue
	}
	e.Replace(node, document.NewString(text[:start]+value+text[start+len(old):]))
	return nil
}

// bounded returns where a value stands in the line of a text that begins at from, with
// nothing that belongs to it around it; -1 if it does not.
func bounded(text string, from int, value string) int {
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

// Creates returns the object that the fix writes anew, or nil.
func (r *Repair) Creates() *verdict.Object {
	if r.at.Companion == nil {
		return nil
	}
	return &r.at.Companion.Object
}
