package pods

import (
	"context"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// pluginFacts describe the plugin's client metrics and limits.
var pluginFacts = []facts.Row{
	facts.Text("plug_in_class", nil,
		"the first plugin class for client metrics or limits that the config names; empty if there is none",
		(*process).pluginClass, (*process).pluginPlace),
	facts.Text("plug_in_property", nil,
		"the property that names it",
		(*process).pluginProperty, (*process).pluginPlace),
	facts.Text("plug_in_found", []string{"", "no", "unknown"},
		"whether the image or pod provides that class: no for a published image that the pod adds nothing to; empty without such a class",
		(*process).pluginFound, (*process).pluginPlace),
	facts.Text("plugin_tested", []string{"", "yes", "no", "unknown"},
		"whether that class was tested with the node's Kafka version: unknown if the image tag names no version; empty without such a class",
		(*process).pluginTested, (*process).imagePlace),
	facts.Text("quota_callback_faults", facts.Answers,
		"whether the node has a client quota callback on a Kafka version with KAFKA-20746",
		(*process).quotaCallbackFaults, (*process).imagePlace),
	facts.Text("limits_file", []string{"", "read", "awaited", "missing", "frozen", "unused", "unknown"},
		"the state of the file in sluice.clients.limits: awaited if its optional ConfigMap does not exist yet, missing if the volume has no such file, frozen if it is never updated after the pod starts, unused if the class that reads it is not configured; empty if no file is configured",
		(*process).limitsFile, (*process).limitsPlace),
}

// findPlugin returns the first property that names a plugin class, and that class.
func (p *process) findPlugin() (property, class string) {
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

func (p *process) pluginClass() any {
	_, class := p.findPlugin()
	return class
}

func (p *process) pluginProperty() any {
	property, _ := p.findPlugin()
	return property
}

func (p *process) pluginFound() any {
	_, class := p.findPlugin()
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
	if request := broker.ReadIdentityRequest(annotations, p.namespace, ""); request.Mode != "" {
		return request.Enforced()
	}
	// An operator's node that only counts or limits clients gets the jar without a request.
	return p.Owner != nil && annotations.Get("sluice.dev/mode") == nil && !p.brokerConfig().HasMeshIdentity()
}

func (p *process) pluginTested() any {
	switch _, class := p.findPlugin(); {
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

func (p *process) pluginPlace() facts.Place {
	if property, _ := p.findPlugin(); property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}

// limits is the client limits file that a process is configured with.
type limits struct {
	text    *script.ConfigText
	mounted script.MountedFile
	known   surroundings.Knowledge
	// awaited is true if the ConfigMap is optional and does not exist yet.
	awaited bool
}

// findLimits loads the client limits file of each process that has one.
func (p *pod) findLimits(ctx context.Context, state surroundings.Surroundings) {
	for _, one := range p.processes {
		setting, _ := one.Property(identity.LimitsProperty)
		if !one.Role.ServesKafka() || !setting.Known || setting.Value == "" {
			continue
		}
		disk := &script.Disk{Pod: p.Pod, See: script.NewSight(ctx, p.Object.Namespace, state)}
		found := &limits{}
		found.text, found.mounted, found.known = disk.TextAt(one.Container, setting.Value)
		disk.Close()
		if source := found.mounted.Volume.Get("configMap"); found.known == surroundings.Absent && found.mounted.Mount.Get("subPath") == nil && source.Get("optional").IsTrue() {
			_, known := state.ConfigMap(ctx, p.Object.Namespace, source.Get("name").Text())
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
