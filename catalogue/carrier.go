package catalogue

import (
	"maps"
	"slices"
	"strings"
)

// Carrier is a config mechanism: one way to pass properties to a distribution's processes.
// Process.Route selects one for a given process and property.
type Carrier struct {
	Kind CarrierKind `json:"kind"`
	// Through names the mechanism: a variable, in which "*" matches any text, an option, the path
	// of a file or script, or a resource field. It is empty if Variables is set, and for a file
	// that is named on the command line.
	Through string `json:"through,omitempty"`
	// Variables maps dedicated variables or options to their properties. Carriers without it accept
	// any property.
	Variables map[string]string `json:"variables,omitempty"`
	// Resource is the custom resource kind, for ByResource.
	Resource string `json:"resource,omitempty"`
}

// CarrierKind is the type of a config mechanism. Sluice can edit some of them, and the user must
// edit the others.
type CarrierKind string

// The values of CarrierKind.
const (
	ByEnv      CarrierKind = "env"
	ByEnvList  CarrierKind = "env-list"
	ByArgument CarrierKind = "argument"
	// ByScript means that the container's script appends to a file that is generated at each start.
	ByScript CarrierKind = "script"
	// ByFile means that properties can only be set in a config file outside the pod spec.
	ByFile CarrierKind = "file"
	// ByResource means that properties are set in an operator's custom resource.
	ByResource CarrierKind = "resource"
)

// Carriers returns the distribution's config mechanisms in the order in which Sluice tries them.
// The result is never empty.
func (d *Distribution) Carriers() []Carrier {
	if d.Owner != nil {
		return []Carrier{{Kind: ByResource, Through: d.Owner.Properties, Resource: d.Owner.Resource}}
	}
	var all []Carrier
	if d.Environment != nil {
		for i := range d.Environment.Sources {
			all = append(all, d.Environment.Sources[i].carrier())
		}
	}
	for i := range d.Starts {
		option := Carrier{Kind: ByArgument, Through: d.Starts[i].Override}
		if option.Through != "" && !slices.ContainsFunc(all, func(c Carrier) bool { return c.Through == option.Through }) {
			all = append(all, option)
		}
		if options := d.Starts[i].Options; options != nil {
			all = append(all, Carrier{Kind: ByArgument, Variables: options})
		}
	}
	if d.Rewrite != nil {
		all = append(all, Carrier{Kind: ByScript, Through: d.Rewrite.Script})
	}
	for i := range d.Configuration {
		file := &d.Configuration[i]
		if file.WrittenBy != "" {
			all = append(all, Carrier{Kind: ByScript, Through: file.WrittenBy})
		}
		if file.Effect == Replaces {
			all = append(all, Carrier{Kind: ByFile, Through: file.whole})
		}
	}
	if all == nil {
		all = []Carrier{{Kind: ByFile}}
		if d.Generic {
			all = append(all, Carrier{Kind: ByScript})
		}
	}
	return all
}

func (s *Source) carrier() Carrier {
	switch {
	case s.Rule != nil:
		return Carrier{Kind: ByEnv, Through: s.Rule.Prefix + "*"}
	case s.List != nil:
		return Carrier{Kind: ByEnvList, Through: s.List.Variable}
	default:
		variables := make(map[string]string, len(s.Variables)+len(s.Switches))
		for name, variable := range s.Variables {
			variables[name] = variable.Property
		}
		for name, toggle := range s.Switches {
			variables[name] = toggle.Property
		}
		return Carrier{Kind: ByEnv, Variables: variables}
	}
}

// Roles returns the roles that the product's processes can have.
func (p Product) Roles() []Role {
	switch p {
	case KafkaProduct:
		return []Role{Broker, Controller}
	case AnyProduct:
		return Roles()
	default:
		return []Role{Role(p)}
	}
}

// OptionOf returns the dedicated command-line option for a property.
func (s *Start) OptionOf(property string) (option string, ok bool) {
	for _, option := range slices.Sorted(maps.Keys(s.Options)) {
		if s.Options[option] == property {
			return option, true
		}
	}
	return "", false
}

// CommandLine returns the image's default command line.
func (d *Distribution) CommandLine() string {
	return strings.Join(slices.Concat(d.Entrypoint, d.Command), " ")
}
