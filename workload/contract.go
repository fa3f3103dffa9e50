package workload

import (
	"iter"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/script"
)

// place is where an environment contract sets a property.
type place struct {
	source   *catalogue.Source
	variable script.Variable
	// entry is the table's word on the variable, and turns that on a switch; nil for others.
	entry *catalogue.Variable
	turns *catalogue.Switch
}

// setBy returns the variable that decides a property: of those that are set in the
// open, the one that is applied last.
func (p *Process) setBy(name string) (place, bool) {
	sources := p.contract()
	for i := len(sources) - 1; i >= 0; i-- {
		for candidate := range candidates(&sources[i], name) {
			set, ok := p.environment.Get(candidate.variable.Name)
			if !ok || set.Unset || set.Value == "" && set.Known && sources[i].EmptyIsUnset ||
				candidate.turns != nil && set.Known && !catalogue.IsYes(set.Value) {
				continue
			}
			if list := sources[i].List; list != nil && set.Known {
				if !strings.Contains(set.Value, name) {
					continue
				}
				if _, ok := lastOf(list.Entries(set.Value), name); !ok {
					continue
				}
			}
			candidate.variable = set
			return candidate, true
		}
	}
	return place{}, false
}

func (p *Process) contract() []catalogue.Source {
	if p.Distribution.Environment == nil {
		return nil
	}
	return p.Distribution.Environment.Sources
}

// candidates yields the variables of a source that could set a property.
func candidates(s *catalogue.Source, name string) iter.Seq[place] {
	return func(yield func(place) bool) {
		switch {
		case s.Rule != nil:
			if variableName, ok := s.Rule.Variable(name); ok {
				yield(place{source: s, variable: script.Variable{Name: variableName}})
			}
		case s.List != nil:
			yield(place{source: s, variable: script.Variable{Name: s.List.Variable}})
		default:
			for _, variableName := range s.VariablesOf(name) {
				if !yield(place{source: s, variable: script.Variable{Name: variableName}, entry: s.Variables[variableName], turns: s.Switches[variableName]}) {
					return
				}
			}
		}
	}
}

// propertiesOf returns the properties that a source makes of a variable.
func propertiesOf(s *catalogue.Source, v script.Variable) []string {
	switch {
	case s.Rule != nil:
		if name, ok := s.Rule.Property(v.Name); ok {
			return []string{name}
		}
	case s.List != nil:
		if v.Name != s.List.Variable {
			return nil
		}
		var names []string
		for _, entry := range s.List.Entries(v.Value) {
			if name, _, ok := catalogue.SplitSetting(entry); ok {
				names = append(names, name)
			}
		}
		return names
	case s.Switches != nil:
		if turns, ok := s.Switches[v.Name]; ok {
			return []string{turns.Property}
		}
	default:
		if entry, ok := s.Variables[v.Name]; ok {
			return []string{entry.Property}
		}
	}
	return nil
}

// fromEnvironment reads a property of a process whose image reads the variables.
func (p *Process) fromEnvironment(name string) (Setting, bool) {
	contract := p.Distribution.Environment
	if strings.HasPrefix(name, catalogue.ListenerPrefix) && !p.underlain && len(p.environment.From) == 0 && !p.madeOf().listeners {
		return Setting{}, false // most listeners have no properties of their own, and rules ask each for many
	}
	if contract.Security != nil && name == contract.Security.Property {
		return p.securityProtocol(contract.Security), true
	}
	if at, ok := p.setBy(name); ok {
		return p.settingAt(at, name), true
	}
	if contract.FileSuffix != "" || len(p.environment.From) > 0 {
		if place, ok := p.setOutside(name); ok {
			return Setting{Place: place, Source: script.FromEnv}, true
		}
	}
	if p.underlain {
		return p.fromFile(name)
	}
	if contract.AllOrNothing && !p.hasVariables() {
		value, ok := contract.BuiltIn[name]
		return Setting{Value: value, Known: ok, Source: script.FromDefault}, ok
	}
	return p.byDefault(name)
}

// setOutside returns what may set a variable of a property whose value cannot be seen: a file that the image reads
// it from, or envFrom.
func (p *Process) setOutside(name string) (script.Place, bool) {
	sources := p.contract()
	for i := range sources {
		for candidate := range candidates(&sources[i], name) {
			if place, ok := p.variableFile(candidate.variable.Name); ok {
				return place, true
			}
			if _, set := p.environment.Get(candidate.variable.Name); set {
				continue // set to nothing, or unset by the command
			}
			if node := p.environment.Bringer(candidate.variable.Name); node != nil {
				return script.At(node), true
			}
		}
	}
	return script.Place{}, false
}

// settingAt reads what a variable says of a property.
func (p *Process) settingAt(at place, name string) Setting {
	setting := Setting{Value: at.variable.Value, Known: at.variable.Known, Place: at.variable.Place, Source: script.FromEnv}
	if place, ok := p.variableFile(at.variable.Name); ok {
		return Setting{Place: place, Source: script.FromEnv}
	}
	if !setting.Known {
		if at.entry == nil && at.turns == nil && at.source.List == nil {
			setting.Shape = at.variable.Shape
		}
		return setting
	}
	switch {
	case at.turns != nil:
		setting.Value = at.turns.Value
		if from, ok := p.environment.Get(at.turns.ValueFrom); ok && !from.Unset && (!from.Known || from.Value != "") {
			setting.Value, setting.Known, setting.Place = from.Value, from.Known, from.Place
		}
	case at.entry != nil:
		setting.Value = at.entry.Read(setting.Value)
	case at.source.List != nil:
		setting.Value, _ = lastOf(at.source.List.Entries(setting.Value), name)
	}
	return setting
}

// variableFile returns what names the file from which the image reads a variable; ok
// is false when nothing does.
func (p *Process) variableFile(name string) (place script.Place, ok bool) {
	suffix := p.Distribution.Environment.FileSuffix
	if suffix == "" {
		return script.Place{}, false
	}
	file, ok := p.environment.Get(name + suffix)
	if !ok || file.Unset || file.Known && file.Value == "" {
		return script.Place{}, false
	}
	return file.Place, true
}

// lastOf finds the last property=value of a property, which is the one that counts.
func lastOf(entries []string, name string) (value string, ok bool) {
	for _, entry := range entries {
		if key, v, split := catalogue.SplitSetting(entry); split && key == name {
			value, ok = v, true
		}
	}
	return value, ok
}

// madeOfVariables is what can be said of all variables of a process, which are looked through once.
type madeOfVariables struct {
	once sync.Once
	// any says that the image makes a property of one, and listeners that it makes one for a single listener.
	any, listeners bool
}

func (p *Process) madeOf() *madeOfVariables {
	p.made.once.Do(func() {
		for v := range p.environment.All {
			for i := range p.contract() {
				source := &p.contract()[i]
				if source.Rule != nil && !source.Rule.MayBeListener(v.Name) {
					p.made.any = p.made.any || source.Rule.Takes(v.Name)
					continue
				}
				for _, name := range propertiesOf(source, v) {
					p.made.any = true
					p.made.listeners = p.made.listeners || strings.HasPrefix(name, catalogue.ListenerPrefix)
				}
			}
		}
	})
	return p.made
}

// hasVariables reports whether the image finds a variable to make a property of.
func (p *Process) hasVariables() bool { return p.madeOf().any }

// byDefault returns what holds when nothing sets a property.
func (p *Process) byDefault(name string) (Setting, bool) {
	for _, derived := range p.Distribution.Derived {
		if derived.Property != name {
			continue
		}
		from, ok := p.Property(derived.From)
		if !ok || from.Known && from.Value == "" {
			continue
		}
		value := withHost(from.Value, derived.Host)
		if at, ok := p.setBy(derived.From); ok && !from.Known {
			// The host is what mostly cannot be seen, and it does not matter here.
			value = withHost(at.variable.Shape, derived.Host)
			from.Known = value != "" && !strings.ContainsAny(value, "$`")
		}
		if !from.Known {
			value = ""
		}
		return Setting{Value: value, Known: from.Known, Source: script.FromDefault}, true
	}
	value, ok := p.Distribution.Defaults[name]
	return Setting{Value: value, Known: ok, Source: script.FromDefault}, ok
}

// withHost puts another host into each entry of a listeners value.
func withHost(listeners, host string) string {
	entries := strings.Split(listeners, ",")
	for i, entry := range entries {
		if name, _, port, ok := splitListener(entry); ok {
			entries[i] = name + "://" + host + ":" + port
		}
	}
	return strings.Join(entries, ",")
}
