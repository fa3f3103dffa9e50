package workload

import (
	"slices"
	"testing"

	"mvdan.cc/sh/v3/syntax"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

func TestEveryEntryMatchesItsOwnImage(t *testing.T) {
	for _, d := range catalogue.BuiltIn().Distributions() {
		if !d.Declares() {
			continue // the image has no default command
		}
		r := &candidate{Reader: script.ReadCommand(By(catalogue.BuiltIn()), document.NewMapping(), document.NewMapping(), imageEntries{d})}
		i := slices.IndexFunc(r.Calls, func(c script.Call) bool { return startOf(d, c, nil) != nil })
		if i < 0 {
			t.Errorf("%s: the image's default command matches none of its starts", d.Name)
			continue
		}
		want := Read
		if d.Environment == nil || d.Environment.OnlyWith != nil {
			want = NoContract
		}
		f := startMatch{distribution: d, start: startOf(d, r.Calls[i], nil), call: r.Calls[i], row: d}
		if p := f.process(document.NewMapping(), document.NewMapping(), r); p.Reading != want {
			t.Errorf("%s: with the default command, the environment use is %s, want %s", d.Name, p.Reading, want)
		}
	}
}

func TestEveryTableVariableSetsItsProperty(t *testing.T) {
	for _, d := range catalogue.BuiltIn().Distributions() {
		if d.Environment == nil {
			continue
		}
		for i := range d.Environment.Sources {
			for name, entry := range d.Environment.Sources[i].Variables {
				checkVariable(t, d, name, entry)
			}
		}
	}
}

func checkVariable(t *testing.T, d *catalogue.Distribution, name string, entry *catalogue.Variable) {
	t.Helper()
	if !syntax.ValidName(name) {
		t.Errorf("%s: %q is not a valid variable name", d.Name, name)
	}
	if entry.Read(entry.Spell("true")) != "true" || entry.Read(entry.Spell("false")) != "false" {
		t.Errorf("%s: %s does not round-trip its values", d.Name, name)
	}
	var properties []string
	for i := range d.Environment.Sources {
		properties = append(properties, propertiesOf(&d.Environment.Sources[i], script.Variable{Name: name})...)
	}
	if !slices.Equal(properties, []string{entry.Property}) {
		t.Errorf("%s: %s becomes %v, want only %s", d.Name, name, properties, entry.Property)
	}
}
