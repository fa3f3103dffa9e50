package features

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// Feature is one of the plugin's optional features.
type Feature struct {
	// Name is its value of the label feature in the plugin's metrics.
	Name string
	// Setting and Property request it.
	Setting, Property string
	Changed, Skipped  verdict.Code
	// Off starts a message about a broker without it, and On is the opposite.
	Off, On string
	noun    string
}

// The features.
var (
	OldProducers = &Feature{
		"old-producers", "identity.oldProducers", identity.OldProducersProperty, verdict.PrincipalOldProducers, verdict.PrincipalOldProducersSkipped,
		"old producers are not translated", "old producers are translated", "old producers",
	}
	PartitionACLs = &Feature{
		"partition-acls", "identity.partitionACLs", identity.PartitionACLsProperty, verdict.PrincipalPartitionACLs, verdict.PrincipalPartitionACLsSkipped,
		"partition ACLs are off", "partition ACLs are on", "partition ACLs",
	}
	AuditLog = &Feature{
		"audit-log", "identity.auditLog", "sluice.audit.log", "principal-builder/audit-log", "principal-builder/audit-log-skipped",
		"the audit log is off", "the audit log is on", "the audit log",
	}
)

// AppliesTo reports whether a process needs the feature. Controllers decide the changes that brokers
// forward, so they write the audit log too.
func (f *Feature) AppliesTo(role catalogue.Role) bool {
	return role == catalogue.Broker || f == AuditLog && role.ServesKafka()
}

// Requested returns the features that the settings enable.
func Requested(asked *settings.Identity) (all []*Feature) {
	if len(asked.OldProducers) > 0 {
		all = append(all, OldProducers)
	}
	if asked.PartitionACLs {
		all = append(all, PartitionACLs)
	}
	if asked.AuditLog {
		all = append(all, AuditLog)
	}
	return all
}

// Write is a property to set.
type Write struct{ Property, Value, Message string }

// Plan is how to enable one feature on a broker with mesh identity.
type Plan struct {
	*Feature
	// Writes must be applied together or not at all.
	Writes []Write
	// Skip is why the feature is not, or may not be, as the settings request. Near is zero if no
	// property causes that.
	Skip string
	Near script.Place
}

// ReplacesAuthorizer reports whether the plan makes the broker depend on the plugin's authorizer.
func (p *Plan) ReplacesAuthorizer() bool {
	return slices.ContainsFunc(p.Writes, func(write Write) bool { return write.Property == identity.AuthorizerProperty })
}

// Plans returns a plan for each feature that the settings enable.
//
// If only the version is in the way, the feature's property is still set. It has no effect where the
// plugin does not support the running version, and the plugin then reports that in its log and metrics.
// The authorizer is only replaced on a tested version, because a broker cannot start if it fails to load.
func (b *Broker) Plans(asked *settings.Identity) (plans []Plan) {
	if len(asked.OldProducers) > 0 {
		plans = append(plans, b.planOldProducers(asked.OldProducers))
	}
	if asked.PartitionACLs {
		plans = append(plans, b.PlanSwitch(PartitionACLs))
	}
	if asked.AuditLog {
		plans = append(plans, b.PlanSwitch(AuditLog))
	}
	return plans
}

func (b *Broker) planOldProducers(accounts []string) Plan {
	plan, own := Plan{Feature: OldProducers}, b.OldProducers
	listed := own.List()
	missing := slices.DeleteFunc(slices.Clone(accounts), func(account string) bool { return slices.Contains(listed, account) })
	extra := slices.DeleteFunc(listed, func(account string) bool { return slices.Contains(accounts, account) })
	switch value := strings.Join(accounts, ","); {
	case own.Unknown:
		return plan.unread(identity.OldProducersProperty, own, plan.Property+"="+value)
	case !own.Set:
		plan.Writes = []Write{{identity.OldProducersProperty, value, "requested the translation of old Produce requests from " + strings.Join(accounts, ", ")}}
	case len(missing) > 0 && b.AcceptsOldProducers():
		return plan.skip(own.Place, "%s not added to %s: the broker config sets that property itself; change it to %s before you upgrade to Kafka 4",
			strings.Join(missing, ", "), plan.Property, strings.Join(slices.Concat(accounts, extra), ","))
	case len(missing) > 0:
		return plan.skip(own.Place, "%s for %s: the broker config sets %s itself; change it to %s", plan.Off, strings.Join(missing, ", "), plan.Property, strings.Join(slices.Concat(accounts, extra), ","))
	case len(extra) > 0 && supported(b.Version) != mesh.No:
		return plan.skip(own.Place, "kept %s in %s, although %s does not list it: the broker config sets that property itself", strings.Join(extra, ", "), plan.Property, plan.Setting)
	}
	if supported(b.Version) == mesh.No && !b.AcceptsOldProducers() {
		return plan.skip(script.Place{}, "%s: %s", plan.Off, b.unsupported())
	}
	return plan
}

func (p *Plan) skip(near script.Place, format string, arguments ...any) Plan {
	p.Skip, p.Near = fmt.Sprintf(format, arguments...), near
	return *p
}

func (p *Plan) unread(property string, value broker.Value, needed string) Plan {
	return p.skip(value.Place, "%s was not applied: the value of %s is unknown; make sure that every broker has %s", p.Setting, property, needed)
}

func (b *Broker) unsupported() string {
	return "the plugin does not support this on Kafka " + b.Version
}
