package workload

import (
	"iter"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
)

// envBinding is an environment variable through which an image sets a property.
type envBinding struct {
	source   *catalogue.Source
	variable script.Variable
	// entry is set for a variable from the source's table, and toggle for a switch. Both are nil
	// otherwise.
	entry  *catalogue.Variable
	toggle *catalogue.Switch
}

// setBy returns the variable that determines a property: the last one applied among those that are
// set explicitly.
func (p *Process) setBy(name string) (envBinding, bool) {
	sources := p.contract()
	for i := len(sources) - 1; i >= 0; i-- {
		for candidate := range candidates(&sources[i], name) {
			set, ok := p.environment.Get(candidate.variable.Name)
			if !ok || set.Unset || set.Value == "" && set.Known && sources[i].EmptyIsUnset ||
				candidate.toggle != nil && set.Known && !catalogue.IsYes(set.Value) {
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
	return envBinding{}, false
}

func (p *Process) contract() []catalogue.Source {
	if p.Distribution.Environment == nil {
		return nil
	}
	return p.Distribution.Environment.Sources
}

// candidates yields the variables through which a source could set a property.
func candidates(s *catalogue.Source, name string) iter.Seq[envBinding] {
	return func(yield func(envBinding) bool) {
		switch {
		case s.Rule != nil:
			if variableName, ok := s.Rule.Variable(name); ok {
				yield(envBinding{source: s, variable: script.Variable{Name: variableName}})
			}
		case s.List != nil:
			yield(envBinding{source: s, variable: script.Variable{Name: s.List.Variable}})
		default:
			for _, variableName := range s.VariablesOf(name) {
				if !yield(envBinding{source: s, variable: script.Variable{Name: variableName}, entry: s.Variables[variableName], toggle: s.Switches[variableName]}) {
					return
				}
			}
		}
	}
}

// propertiesOf returns the properties that a source derives from a variable.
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

// fromEnvironment resolves a property for an image that reads its environment.
func (p *Process) fromEnvironment(name string) (Setting, bool) {
	contract := p.Distribution.Environment
	if strings.HasPrefix(name, catalogue.ListenerPrefix) && !p.underlain && len(p.environment.From) == 0 && !p.summarizeEnv().listeners {
		return Setting{}, false // fast path: rules look up many per-listener properties, and few are set
	}
	if contract.Security != nil && name == contract.Security.Property {
		return p.securityProtocol(contract.Security), true
	}
	at, bound := p.setBy(name)
	if command := contract.Commands[name]; command != "" && (!bound || at.variable.Known && at.variable.Value == "") {
		if setting, ok := p.Variable(command); ok && p.setsVariable(command) != mesh.No {
			return Setting{Place: setting.Place, Source: script.FromEnv, doubtful: p.setsVariable(command) == mesh.Unknown}, true
		} else if node := p.environment.Bringer(command); !ok && node != nil {
			return Setting{Place: script.At(node), Source: script.FromEnv, doubtful: true}, true
		}
	}
	if bound {
		return p.settingAt(at, name), true
	}
	if contract.FileSuffix != "" || len(p.environment.From) > 0 {
		if setting, ok := p.setIndirectly(name); ok {
			return setting, true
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

// setIndirectly returns the source that may set a property to an unknown value: a file that the
// image reads the variable from, or envFrom.
func (p *Process) setIndirectly(name string) (Setting, bool) {
	sources := p.contract()
	for i := range sources {
		for candidate := range candidates(&sources[i], name) {
			if place, ok := p.variableFile(candidate.variable.Name); ok {
				return Setting{Place: place, Source: script.FromEnv, doubtful: sources[i].List != nil}, true
			}
			if _, set := p.environment.Get(candidate.variable.Name); set {
				continue // empty, or unset by the command
			}
			if node := p.environment.Bringer(candidate.variable.Name); node != nil {
				return Setting{Place: script.At(node), Source: script.FromEnv, doubtful: true}, true
			}
		}
	}
	return Setting{}, false
}

// settingAt returns the value that a variable gives a property.
func (p *Process) settingAt(at envBinding, name string) Setting {
	setting := Setting{Value: at.variable.Value, Known: at.variable.Known, Place: at.variable.Place, Source: script.FromEnv}
	if place, ok := p.variableFile(at.variable.Name); ok {
		return Setting{Place: place, Source: script.FromEnv}
	}
	if !setting.Known {
		setting.doubtful = at.source.List != nil || at.toggle != nil || isOptional(&at.variable)
		if at.entry == nil && at.toggle == nil && at.source.List == nil {
			setting.Shape = at.variable.Shape
		}
		return setting
	}
	switch {
	case at.toggle != nil:
		setting.Value = at.toggle.Value
		if from, ok := p.environment.Get(at.toggle.ValueFrom); ok && !from.Unset && (!from.Known || from.Value != "") {
			setting.Value, setting.Known, setting.Place = from.Value, from.Known, from.Place
		}
	case at.entry != nil:
		setting.Value = at.entry.Read(setting.Value)
	case at.source.List != nil:
		setting.Value, _ = lastOf(at.source.List.Entries(setting.Value), name)
	}
	return setting
}

// variableFile returns the location of the variable that names a file to read name from, such as
// NAME_FILE. ok is false if it is not set.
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

// lastOf returns the value of the last entry for a property, which takes precedence.
func lastOf(entries []string, name string) (value string, ok bool) {
	for _, entry := range entries {
		if key, v, split := catalogue.SplitSetting(entry); split && key == name {
			value, ok = v, true
		}
	}
	return value, ok
}

// envSummary caches the result of one scan over a process's variables.
type envSummary struct {
	once sync.Once
	// any is true if any variable becomes a property, and listeners if one becomes a per-listener
	// property.
	any, listeners bool
}

func (p *Process) summarizeEnv() *envSummary {
	p.envSummary.once.Do(func() {
		for v := range p.environment.All {
			for i := range p.contract() {
				source := &p.contract()[i]
				if source.Rule != nil && !source.Rule.MayBeListener(v.Name) {
					p.envSummary.any = p.envSummary.any || source.Rule.Takes(v.Name)
					continue
				}
				for _, name := range propertiesOf(source, v) {
					p.envSummary.any = true
					p.envSummary.listeners = p.envSummary.listeners || strings.HasPrefix(name, catalogue.ListenerPrefix)
				}
			}
		}
	})
	return p.envSummary
}

// hasVariables reports whether the image converts any variable into a property.
func (p *Process) hasVariables() bool { return p.summarizeEnv().any }

// byDefault returns the derived or default value of a property that is not set.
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
			// Usually only the host is unknown, and it is replaced here anyway.
			value = withHost(at.variable.Shape, derived.Host)
			from.Known = value != "" && !strings.ContainsAny(value, "$`")
		}
		if !from.Known {
			// One computed port leaves the other listeners known.
			return Setting{Shape: value, Source: script.FromDefault}, true
		}
		return Setting{Value: value, Known: true, Source: script.FromDefault}, true
	}
	value, ok := p.Distribution.Defaults[name]
	return Setting{Value: value, Known: ok, Source: script.FromDefault}, ok
}

// withHost replaces the host in each entry of a listeners value.
func withHost(listeners, host string) string {
	entries := strings.Split(listeners, ",")
	for i, entry := range entries {
		if name, _, port, ok := splitListener(entry); ok {
			entries[i] = name + "://" + host + ":" + port
		}
	}
	return strings.Join(entries, ",")
}
