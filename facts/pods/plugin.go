package pods

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// plugInFacts are the facts about Sluice's plug-in where it counts and limits clients.
var plugInFacts = []facts.Row{
	facts.Text("plug_in_class", nil,
		"the first class by which Sluice's plug-in counts or limits clients that a property names; empty when none does",
		(*process).plugInClass, (*process).plugInPlace),
	facts.Text("plug_in_property", nil,
		"the property that names it",
		(*process).plugInProperty, (*process).plugInPlace),
	facts.Text("plug_in_found", []string{"", "no", "unknown"},
		"whether the image or the pod has that class: no for a published image to which the pod adds nothing; empty without such a class",
		(*process).plugInFound, (*process).plugInPlace),
	facts.Text("plugin_tested", []string{"", "yes", "no", "unknown"},
		"whether that class was tested with the node's Kafka version: unknown if the image tag names no version; empty without such a class",
		(*process).pluginTested, (*process).imagePlace),
	facts.Text("quota_callback_faults", facts.Answers,
		"whether the node has a client quota callback on a Kafka version with KAFKA-20746",
		(*process).quotaCallbackFaults, (*process).imagePlace),
	facts.Text("limits_file", []string{"", "read", "awaited", "missing", "frozen", "unused", "unknown"},
		"what becomes of the file in sluice.clients.limits: awaited where its ConfigMap may be made later, missing where the volume has no such file, frozen where it stays as it was when the pod started, unused without the class that reads it; empty without such a file",
		(*process).limitsFile, (*process).limitsPlace),
}

// findPlugIn returns the first property with such a class.
func (p *process) findPlugIn() (property, class string) {
	if !p.Role.ServesKafka() {
		return "", ""
	}
	for _, property := range []string{identity.QuotaProperty, identity.AuthorizerProperty, identity.SelectorProperty} {
		if class := p.textOf(property); strings.HasPrefix(class, identity.PlugInPackage) {
			return property, class
		}
	}
	return "", ""
}

func (p *process) plugInClass() any {
	_, class := p.findPlugIn()
	return class
}

func (p *process) plugInProperty() any {
	property, _ := p.findPlugIn()
	return property
}

func (p *process) plugInFound() any {
	_, class := p.findPlugIn()
	return p.classFound(class)
}

// awaitsPlugin reports whether the webhook will add the plugin and its labels when the pod is created.
// It does so after sidecar injection, and with its own image unless the settings name one, so a
// template shows neither. identity/requested-but-skipped reports anything that would stop it.
func (p *process) awaitsPlugin() bool {
	if p.Sidecar.Container != nil || p.membership.Answer == mesh.No || p.Pod.At("metadata", "uid") != nil {
		return false
	}
	if p.AwaitsIdentity {
		return true
	}
	annotations := p.Pod.At("metadata", "annotations")
	if request := annotations.Get("sluice.dev/principal-builder"); request != nil {
		return request.Text() == "enforce"
	}
	// An operator's node that only counts or limits clients gets the jar without a request.
	return p.Owner != nil && annotations.Get("sluice.dev/mode") == nil &&
		!slices.ContainsFunc(p.listeners(), func(listener workload.Listener) bool { return p.takesHeader(listener.Name) })
}

func (p *process) pluginTested() any {
	switch _, class := p.findPlugIn(); {
	case class == "":
		return ""
	case p.VersionNumber() == 0:
		return string(mesh.Unknown)
	case catalogue.KafkaIsCounted.Of(p.VersionNumber()):
		return string(mesh.Yes)
	default:
		return string(mesh.No)
	}
}

func (p *process) quotaCallbackFaults() any {
	if !p.Role.ServesKafka() {
		return string(mesh.No)
	}
	switch class, version := p.textOf(identity.QuotaProperty), p.VersionNumber(); {
	case class == "" || version != 0 && !catalogue.KafkaQuotaCallbackFaults.Of(version):
		return string(mesh.No)
	case class == string(mesh.Unknown) || version == 0:
		return string(mesh.Unknown)
	default:
		return string(mesh.Yes)
	}
}

func (p *process) plugInPlace() facts.Place {
	if property, _ := p.findPlugIn(); property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}

// limits is the file with the limits of clients that a process is told of.
type limits struct {
	text    *script.ConfigText
	mounted script.MountedFile
	known   surroundings.Knowledge
	// awaited says that the pod runs without the ConfigMap, and takes it once it is there.
	awaited bool
}

// findLimits looks for the files with limits that the processes of a pod are told of.
func (p *pod) findLimits(ctx context.Context, around surroundings.Surroundings) {
	for _, one := range p.processes {
		setting, _ := one.Property(identity.LimitsProperty)
		if !one.Role.ServesKafka() || !setting.Known || setting.Value == "" {
			continue
		}
		disk := &script.Disk{Pod: p.Pod, See: script.NewSight(ctx, p.Object.Namespace, around)}
		found := &limits{}
		found.text, found.mounted, found.known = disk.TextAt(one.Container, setting.Value)
		disk.Close()
		if source := found.mounted.Volume.Get("configMap"); found.known == surroundings.Absent && found.mounted.Mount.Get("subPath") == nil && source.Get("optional").IsTrue() {
			_, known := around.ConfigMap(ctx, p.Object.Namespace, source.Get("name").Text())
			found.awaited = known == surroundings.Absent
		}
		one.limits = found
	}
}

func (p *process) limitsFile() any {
	if !p.Role.ServesKafka() || p.textOf(identity.LimitsProperty) == "" {
		return ""
	}
	class := p.textOf(identity.QuotaProperty)
	switch {
	case class != identity.QuotaCallback && class != string(mesh.Unknown):
		return "unused"
	case p.limits == nil:
		return string(mesh.Unknown)
	case p.limits.awaited:
		return "awaited"
	case p.limits.known == surroundings.Absent:
		return "missing"
	case p.limits.mounted.Mount.Get("subPath") != nil:
		return "frozen"
	case p.limits.text == nil:
		return string(mesh.Unknown)
	default:
		return "read"
	}
}

func (p *process) limitsPlace() facts.Place { return p.settingPlace(identity.LimitsProperty) }
