package workload

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/script"
)

// Toggle is the one variable by which the image of a row turns a property on or off, in words
// that a policy can write and compare, and that can be taken back.
type Toggle struct {
	// Row is the name of the row, as RowExpression tells it.
	Row string
	// Variable holds On or Off, or a list of which On is an item: then Separator parts the
	// items, and Off is empty.
	Variable, On, Off, Separator string

	// others are variables that have a say as well, and files those that the image reads in
	// place of all variables.
	others, files []string
}

// Levers are those of the rows of a product for a property that is true or false.
func Levers(product catalogue.Product, property string) []Toggle {
	var all []Toggle
	for _, d := range catalogue.BuiltIn().Distributions() {
		if d.Product != product || !d.Declares() || d.Owner != nil {
			continue
		}
		process := &Process{Distribution: d, environment: &script.Environment{}}
		at, ok := process.freshPlace(property)
		if !ok {
			continue
		}
		lever := Toggle{Row: d.Name, Variable: at.variable.Name, On: "true", Off: "false"}
		switch {
		case at.source.List != nil:
			lever.On, lever.Off, lever.Separator = property+"=true", "", at.source.List.Separator
		case at.entry != nil:
			lever.On, lever.Off = at.entry.Spell("true"), at.entry.Spell("false")
		}
		lever.others = process.deciding(property, lever.Variable)
		for i := range d.Configuration {
			directory, whole := d.Configuration[i].In("")
			lever.files = append(lever.files, directory, directory+"/", whole)
		}
		all = append(all, lever)
	}
	return all
}

// deciding lists the variables that have a say about a property, but for one.
func (p *Process) deciding(property, but string) []string {
	var all []string
	for i := range p.contract() {
		for candidate := range candidates(&p.contract()[i], property) {
			name := candidate.variable.Name
			if name != but {
				all = append(all, name)
			}
			if suffix := p.Distribution.Environment.FileSuffix; suffix != "" {
				all = append(all, name+suffix)
			}
		}
	}
	for _, file := range p.Distribution.Configuration {
		if file.DirectoryVariable != "" {
			all = append(all, file.DirectoryVariable)
		}
	}
	return all
}

// Expression returns a CEL expression over a container, called container, of the row: set, flipped
// or appended, and what the variable has to hold for the property to be true. It is an empty list
// where the property is, where nobody can tell, and where a person has written something else.
func (l *Toggle) Expression() string {
	asked := "!has(container.envFrom)"
	if len(l.others) > 0 {
		asked += fmt.Sprintf(" && !container.?env.orValue([]).exists(variable, variable.name in %s)", catalogue.Listed(l.others))
	}
	if len(l.files) > 0 {
		asked += fmt.Sprintf(" && !container.?volumeMounts.orValue([]).exists(mount, mount.mountPath in %s)", catalogue.Listed(l.files))
	}
	// What comes from elsewhere counts as a value with a dollar.
	values := fmt.Sprintf("container.?env.orValue([]).filter(variable, variable.name == '%s').map(variable, has(variable.valueFrom) ? '$' : variable.?value.orValue(''))", l.Variable)
	otherwise := fmt.Sprintf("values == ['%s'] ? ['flipped', '%s'] : []", l.Off, l.On)
	if l.Separator != "" {
		name, _, _ := strings.Cut(l.On, "=")
		otherwise = fmt.Sprintf("values.size() == 1 && values[0].matches('^[^$]*[^$\\\\s]$') && !values[0].contains('%s') ? ['appended', values[0] + '%s%s'] : []", name, l.Separator, l.On)
	}
	return fmt.Sprintf("%s ? [%s].map(values, values == [] ? ['set', '%s'] : %s)[0] : []", asked, values, l.On, otherwise)
}
