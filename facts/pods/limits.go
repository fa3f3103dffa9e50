package pods

import (
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts"
)

// limitFacts describe per-IP connection limits.
var limitFacts = []facts.Row{
	facts.Text("address_limit", nil,
		"the property that limits connections per IP address, such as max.connections.per.ip; empty if none is set below the server's default",
		(*process).addressLimit, (*process).addressLimitPlace),
	facts.Boolean("address_limit_exceeded",
		"whether that Kafka limit is 0 or lower than the number of other replicas in the workload",
		(*process).addressLimitExceeded, (*process).addressLimitPlace),
}

// addressLimits lists the per-IP limit properties and their defaults: unlimited for Kafka, 60 for
// ZooKeeper.
var addressLimits = []struct {
	property     string
	defaultValue int
	of           func(catalogue.Role) bool
}{
	{"max.connections.per.ip", 1<<31 - 1, catalogue.Role.ServesKafka},
	{"maxClientCnxns", 60, func(r catalogue.Role) bool { return r == catalogue.ZooKeeper }},
}

// addressOverrides is Kafka's property for limits on specific addresses.
const addressOverrides = "max.connections.per.ip.overrides"

func (p *process) addressLimit() any { return first(p.addressLimitsSet()) }

func (p *process) addressLimitsSet() (properties []string) {
	for _, limit := range addressLimits {
		setting, set := p.Property(limit.property)
		if !set || !setting.Known || !limit.of(p.Role) {
			continue
		}
		// For ZooKeeper, 0 means unlimited. For Kafka, it only admits the addresses in the
		// overrides.
		most, err := strconv.Atoi(strings.TrimSpace(setting.Value))
		if err == nil && most < limit.defaultValue && (most > 0 || p.Role.ServesKafka()) {
			properties = append(properties, limit.property)
		}
	}
	if setting, set := p.Property(addressOverrides); set && setting.Known && p.Role.ServesKafka() && strings.TrimSpace(setting.Value) != "" {
		properties = append(properties, addressOverrides)
	}
	return properties
}

// ProxyAddress is the source address of connections from a sidecar to its application.
const ProxyAddress = "127.0.0.6"

// addressLimitExceeded only counts connections that are certain: one per other node, and at least
// one in total.
func (p *process) addressLimitExceeded() any {
	limit, _ := p.Property("max.connections.per.ip")
	overrides, overridden := p.Property(addressOverrides)
	if !p.Role.ServesKafka() || overridden && !overrides.Known {
		return false
	}
	written := limit.Value
	for override := range strings.SplitSeq(overrides.Value, ",") {
		if most, ok := strings.CutPrefix(strings.TrimSpace(override), ProxyAddress+":"); ok {
			written = most
		}
	}
	most, err := strconv.ParseInt(strings.TrimSpace(written), 10, 32)
	return err == nil && most < max(1, p.replicas()-1)
}

func (p *process) addressLimitPlace() facts.Place {
	if property, _ := p.addressLimit().(string); property != "" {
		return p.settingPlace(property)
	}
	return p.container()
}
