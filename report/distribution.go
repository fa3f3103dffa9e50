package report

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/workload"
)

// DescribeDistribution describes a catalogue entry as a list of sentences without final periods.
// Literals are in backticks.
func DescribeDistribution(d *catalogue.Distribution) []string {
	var all []string
	if d.Owner != nil {
		all = append(all, owner(d.Owner))
	}
	if d.Product == catalogue.AnyProduct {
		all = append(all, "Detected, if no other entry matches, by the pod annotation "+code(workload.RoleAnnotation)+" or by server-only variables; "+code(workload.WaitForAnnotation)+" alone marks a client")
	} else {
		all = append(all, "Image: "+images(d), "Started by "+starts(d))
	}
	all = append(all,
		"Configured through "+carriers(d))
	if len(d.Configuration) > 0 {
		all = append(all, configuration(d))
	}
	if len(d.Defaults) > 0 {
		all = append(all, "Defaults: "+properties(d.Defaults))
	}
	if d.Owner != nil && d.Owner.Identity != "" {
		all = append(all, "Mesh identity: "+d.Owner.Identity)
	}
	return append(all, "Service link variables"+example(d)+": "+serviceLinks[d.ServiceLinks])
}

// owner describes the operator that manages the pods, and which fields it reconciles.
func owner(o *catalogue.Owner) string {
	text := fmt.Sprintf("Managed by %s, detected by the label %s", o.Operator, strs.Join(o.Labels, " or ", code))
	if len(o.Compares) == 0 {
		return text + ". The operator does not reconcile pod fields"
	}
	return text + ". The operator reconciles the values it set in " + codes(strs.Of(o.Compares, func(path catalogue.FieldPath) string { return strings.Join(path, ".") }))
}

// example names a harmful service link variable, if the entry has one.
func example(d *catalogue.Distribution) string {
	if d.LinkVariable == "" {
		return ""
	}
	return ", such as " + code(d.LinkVariable)
}

func images(d *catalogue.Distribution) string {
	if len(d.Images) == 0 {
		return "any"
	}
	all := make([]string, len(d.Images))
	for i, image := range d.Images {
		all[i] = code(strings.TrimPrefix(image.Repository, "/"))
		if len(image.Tags) > 0 {
			all[i] += " tagged " + codes(image.Tags)
		}
		if len(image.Variables) > 0 {
			all[i] += " with one of the variables " + codes(image.Variables)
		}
		if len(image.Mounts) > 0 {
			all[i] += " with a volume mounted at " + codes(image.Mounts)
		}
	}
	return strings.Join(all, "; ")
}

func starts(d *catalogue.Distribution) string {
	all := make([]string, len(d.Starts))
	for i := range d.Starts {
		start := &d.Starts[i]
		all[i] = code(start.Program + start.Class)
		if len(start.Arguments) > 0 {
			all[i] += " with " + codes(start.Arguments)
		}
		if len(start.Files) > 0 {
			all[i] += " with the file " + codes(start.Files)
		}
		for _, label := range slices.Sorted(maps.Keys(start.Labels)) {
			all[i] += " in a pod with the label " + code(label+": "+start.Labels[label])
		}
	}
	return strings.Join(all, "; ")
}

// maxListedVariables is the number of variables listed by name before the list is abbreviated.
const maxListedVariables = 6

// carriers describes the config mechanisms of a distribution.
func carriers(d *catalogue.Distribution) string {
	all := d.Carriers()
	texts := make([]string, len(all))
	for i, c := range all {
		names := slices.Sorted(maps.Keys(c.Variables))
		switch {
		case c.Kind == catalogue.ByResource:
			texts[i] = fmt.Sprintf("%s in the %s resource", code(c.Through), c.Resource)
		case c.Kind == catalogue.ByArgument && len(names) > 0:
			texts[i] = "the options " + codes(names)
		case c.Kind == catalogue.ByArgument:
			texts[i] = "the argument " + code(c.Through+" property=value")
		case c.Kind == catalogue.ByEnvList:
			texts[i] = fmt.Sprintf("the variable %s, which holds multiple properties", code(c.Through))
		case c.Kind == catalogue.ByScript && c.Through != "":
			texts[i] = "a line appended to the output of " + code(c.Through)
		case c.Kind == catalogue.ByScript:
			texts[i] = "a line appended to the configuration file, if a script in the command writes it"
		case c.Kind == catalogue.ByFile && c.Through != "":
			texts[i] = fmt.Sprintf("the file %s, if mounted", code(c.Through))
		case c.Kind == catalogue.ByFile && len(all) == 1:
			texts[i] = "the configuration file only"
		case c.Kind == catalogue.ByFile:
			texts[i] = "the configuration file"
		case len(names) > maxListedVariables:
			texts[i] = fmt.Sprintf("%d named variables, such as %s", len(names), codes(names[:maxListedVariables]))
		case len(names) == 1:
			texts[i] = "the variable " + code(names[0])
		case len(names) > 0:
			texts[i] = "the variables " + codes(names)
		default:
			texts[i] = "variables " + code(c.Through)
		}
	}
	return strings.Join(texts, "; ")
}

// effects describes how a mounted configuration file interacts with the environment.
var effects = map[catalogue.FileEffect]string{
	catalogue.Replaces:  "the environment is ignored",
	catalogue.Underlies: "the environment overrides it",
}

func configuration(d *catalogue.Distribution) string {
	all := make([]string, len(d.Configuration))
	for i, file := range d.Configuration {
		all[i] = fmt.Sprintf("`%s/%s`: %s", file.Directory, file.File, effects[file.Effect])
	}
	return "With a mounted file " + strings.Join(all, "; ")
}

func properties(values map[string]string) string {
	names := slices.Sorted(maps.Keys(values))
	for i, name := range names {
		names[i] = name + "=" + values[name]
	}
	return codes(names)
}

// serviceLinks describes the effect of service link variables on an image.
var serviceLinks = map[catalogue.ServiceLinks]string{
	catalogue.LinksIgnored:        "ignored",
	catalogue.LinksBecomeSettings: "become unintended settings",
	catalogue.LinksStopStart:      "prevent startup",
}

func code(text string) string { return "`" + text + "`" }

// codes formats texts as a comma-separated list of literals.
func codes(texts []string) string {
	return strs.Join(texts, ", ", code)
}
