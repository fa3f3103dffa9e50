package workload

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/script"
)

// Toggle is the variable with which an image turns a boolean property on or off, in a form that an
// admission policy can set and the webhook can revert.
type Toggle struct {
	// Row is the name of the catalogue entry, as returned by RowExpression.
	Row string
	// Variable holds On or Off. If it is a list, On is one item, Separator separates the items, and
	// Off is empty.
	Variable, On, Off, Separator string

	// others lists further variables that affect the property. files lists the mount paths that
	// make the image ignore all variables.
	others, files []string
}

// Levers returns the Toggle for a boolean property in each of a product's built-in catalogue
// entries that has one.
func Levers(product catalogue.Product, property string) []Toggle {
	var all []Toggle
	for _, d := range catalogue.BuiltIn().Distributions() {
		if d.Product != product || !d.Declares() || d.Owner != nil {
			continue
		}
		process := &Process{Distribution: d, environment: &script.Environment{}}
		at, ok := process.firstBinding(property)
		if !ok {
			continue
		}
		toggle := Toggle{Row: d.Name, Variable: at.variable.Name, On: "true", Off: "false"}
		switch {
		case at.source.List != nil:
			toggle.On, toggle.Off, toggle.Separator = property+"=true", "", at.source.List.Separator
		case at.entry != nil:
			toggle.On, toggle.Off = at.entry.Spell("true"), at.entry.Spell("false")
		}
		toggle.others = process.relatedVariables(property, toggle.Variable)
		for i := range d.Configuration {
			directory, whole := d.Configuration[i].In("")
			toggle.files = append(toggle.files, directory, directory+"/", whole)
		}
		all = append(all, toggle)
	}
	return all
}

// relatedVariables returns the variables that affect a property, except one.
func (p *Process) relatedVariables(property, except string) []string {
	var all []string
	for i := range p.contract() {
		for candidate := range candidates(&p.contract()[i], property) {
			name := candidate.variable.Name
			if name != except {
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

// Expression returns a CEL expression over a variable named container. It yields the kind of change
// (set, flipped or appended) and the value that enables the property. It yields an empty list if
// the property is already enabled, is unknown, or has another user-defined value.
func (l *Toggle) Expression() string {
	conditions := "!has(container.envFrom)"
	if len(l.others) > 0 {
		conditions += fmt.Sprintf(" && !container.?env.orValue([]).exists(variable, variable.name in %s)", catalogue.Listed(l.others))
	}
	if len(l.files) > 0 {
		conditions += fmt.Sprintf(" && !container.?volumeMounts.orValue([]).exists(mount, mount.mountPath in %s)", catalogue.Listed(l.files))
	}
	// Treat a valueFrom like a value with a variable reference.
	values := fmt.Sprintf("container.?env.orValue([]).filter(variable, variable.name == '%s').map(variable, has(variable.valueFrom) ? '$' : variable.?value.orValue(''))", l.Variable)
	otherwise := fmt.Sprintf("values == ['%s'] ? ['flipped', '%s'] : []", l.Off, l.On)
	if l.Separator != "" {
		name, _, _ := strings.Cut(l.On, "=")
		otherwise = fmt.Sprintf("values.size() == 1 && values[0].matches('^[^$]*[^$\\\\s]$') && !values[0].contains('%s') ? ['appended', values[0] + '%s%s'] : []", name, l.Separator, l.On)
	}
	return fmt.Sprintf("%s ? [%s].map(values, values == [] ? ['set', '%s'] : %s)[0] : []", conditions, values, l.On, otherwise)
}
