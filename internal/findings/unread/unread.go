// Package unread holds the list of what a run did not read or could not decide. Every command and report
// takes it from here, and asks here which answers an item could change.
package unread

import (
	"cmp"
	"errors"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/internal/strs"
)

// Item is an input that was not read, or a question that was not decided.
type Item struct {
	File string `json:"file"`
	Line int    `json:"line,omitempty"`
	// Message says what is missing, and Remedy which file or flag would settle it.
	Message string `json:"message"`
	Remedy  string `json:"remedy"`
	// Environments is empty if the item concerns all of them.
	Environments []string `json:"environments,omitempty"`
	Scope        `json:"-"`
	// Skipped is true if File is an entry that a directory walk left out.
	Skipped bool `json:"-"`
	settled bool
}

// At returns an item for a position.
func At(at document.Position, message, remedy string, scope Scope) Item {
	return Item{File: at.File, Line: at.Line, Message: message, Remedy: remedy, Scope: scope}
}

// Text returns the item without its position.
func (i *Item) Text() string { return strs.Printable(i.Message+"; "+i.Remedy, '?') }

// String returns the item as one line.
func (i *Item) String() string {
	return strs.Printable(document.Position{File: i.File, Line: i.Line}.String(), '?') + ": " + i.Text()
}

// List collects the items of a run. Add is safe for concurrent use.
type List struct {
	mutex sync.Mutex
	items map[key]*Item
	// environments counts those of the run.
	environments int
	// taken is true once the list has been shown.
	taken bool
}

type key struct {
	file, message string
	line          int
}

// SetEnvironments sets the number of environments, so that an item common to all of them names none.
func (l *List) SetEnvironments(count int) { l.environments = count }

// Add records items for an environment, or for all if that is "". An item is listed once.
func (l *List) Add(environment string, items ...Item) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, item := range items {
		k := key{item.File, item.Message, item.Line}
		known := l.items[k]
		if known == nil {
			if l.items == nil {
				l.items = map[key]*Item{}
			}
			known, item.Environments = &item, nil
			l.items[k] = known
		} else {
			known.Scope = known.Join(item.Scope)
		}
		if !slices.Contains(known.Environments, environment) {
			known.Environments = append(known.Environments, environment)
		}
	}
}

// Settle removes the items about skipped directories and archives from which files have been read after all.
func (l *List) Settle(read []string) {
	for _, item := range l.items {
		if item.Skipped && slices.ContainsFunc(read, func(name string) bool { return input.IsWithin(name, item.File) }) {
			item.settled = true
		}
	}
}

// All returns the items by position. Those that could change an answer come first.
func (l *List) All() (all []Item) {
	l.mutex.Lock()
	defer l.mutex.Unlock()
	for _, known := range l.items {
		item := *known
		if item.settled {
			continue
		}
		if slices.Contains(item.Environments, "") || len(item.Environments) >= l.environments {
			item.Environments = nil
		}
		all = append(all, item)
	}
	rank := map[bool]int{false: 1}
	slices.SortFunc(all, func(a, b Item) int {
		return cmp.Or(rank[a.Matters()]-rank[b.Matters()], strings.Compare(a.File, b.File), a.Line-b.Line, strings.Compare(a.Message, b.Message))
	})
	return all
}

// In returns the items of one environment.
func (l *List) In(environment string) []Item {
	return slices.DeleteFunc(l.All(), func(item Item) bool {
		return environment != "" && item.Environments != nil && !slices.Contains(item.Environments, environment)
	})
}

// First returns the first item with a property, or nil.
func First(items []Item, has func(*Scope) bool) *Item {
	for i := range items {
		if has(&items[i].Scope) {
			return &items[i]
		}
	}
	return nil
}

// Take returns all items for a report that the user sees, so that they are not printed again.
func (l *List) Take() []Item {
	l.taken = true
	return l.All()
}

// Pending returns the lines of a list that has not been taken.
func (l *List) Pending() []string {
	if l.taken {
		return nil
	}
	return Lines(l.Take(), Shown)
}

// Shown is the number of items that a report for people shows.
const Shown = 10

// Lines formats at most limit items, and counts the others.
func Lines(items []Item, limit int) (lines []string) {
	for i := range items[:min(limit, len(items))] {
		line := items[i].String()
		if names := items[i].Environments; len(names) > 3 {
			line += " (in " + strconv.Itoa(len(names)) + " environments)"
		} else if names != nil {
			line += " (in " + strings.Join(slices.Sorted(slices.Values(names)), ", ") + ")"
		}
		lines = append(lines, strs.Printable(line, '?'))
	}
	if more := len(items) - limit; more > 0 {
		lines = append(lines, strconv.Itoa(more)+" more, which sluice environments and sluice check -o json list")
	}
	return lines
}

// Heading introduces the list in a report.
const Heading = "Not read or not decided"

// Section returns lines below their heading, or "" if there are none.
func Section(lines []string) string {
	if len(lines) == 0 {
		return ""
	}
	return Heading + ":\n  " + strings.Join(lines, "\n  ") + "\n"
}

// OfRepeated returns an item for a document with a top-level key twice. That is what two objects without a
// separator look like, of which only the last would be read.
func OfRepeated(doc *document.Document, namespace string) (item Item, ok bool) {
	for _, err := range doc.Repeated {
		if repeated, isSyntax := errors.AsType[*document.SyntaxError](err); isSyntax && repeated.Position.Column == 1 {
			scope := OfText(doc.File.Data[doc.Start:doc.End], namespace)
			return At(repeated.Position, repeated.Message+", so the first one was not read", "separate the objects with ---, or remove one of the keys", scope), true
		}
	}
	return Item{}, false
}
