package clientconfig

import (
	"net"
	"slices"
	"strconv"
	"strings"
)

// dropInactive removes and returns the settings of inactive profiles, and those that another source
// overrides.
func (c *container) dropInactive() (dropped []*setting) {
	if !slices.ContainsFunc(c.settings, func(s *setting) bool { return s.source.isApplication() || s.source.profile != "" }) {
		return nil
	}
	drop := func(unused func(*setting) bool) {
		c.settings = slices.DeleteFunc(c.settings, func(s *setting) bool {
			if !unused(s) {
				return false
			}
			dropped = append(dropped, s)
			return true
		})
	}
	active, stated := c.activeProfiles()
	c.profilesUnread = stated && active == nil
	drop(func(s *setting) bool {
		profile := s.source.profile
		if profile == "" {
			return false
		}
		if strings.HasPrefix(profile, "%") && !stated {
			return !slices.Contains(strings.Split(profile[1:], ","), "prod") // the default of Quarkus
		}
		s.source.conditional = active == nil || strings.ContainsAny(profile, "!&|, ")
		return !s.source.conditional && !slices.Contains(active, strings.TrimPrefix(profile, "%"))
	})
	top := map[string]int{}
	for _, s := range c.settings {
		top[s.key] = max(top[s.key], s.source.rank())
	}
	drop(func(s *setting) bool {
		rank := s.source.rank()
		if s.source.mayBeInactive() {
			rank = profileRank
		}
		return s.source.isApplication() && rank < top[s.key]
	})
	c.byKey = nil
	return dropped
}

// activeProfiles returns the active profiles of Spring or Quarkus, or nil if they are unknown. stated
// is true if the config selects any.
func (c *container) activeProfiles() (active []string, stated bool) {
	var deciding *setting
	for _, s := range c.settings {
		switch {
		case strings.HasPrefix(s.key, "springprofilesinclude"), strings.HasPrefix(s.key, "springprofilesgroup"):
			return nil, true
		case s.key != "springprofilesactive" && s.key != "quarkusprofile":
		case deciding == nil || deciding.source.rank() < s.source.rank():
			deciding = s
		}
	}
	if deciding == nil {
		return nil, false
	}
	value, unread := c.resolve(deciding)
	if unread != "" {
		return nil, true
	}
	return strings.Split(strings.ReplaceAll(value, " ", ""), ","), true
}

// mayBeInactive reports whether the source belongs to a profile that is not known to be active.
func (s *source) mayBeInactive() bool { return s.conditional && s.profile != "" }

// overrides reports whether a setting replaces another one whenever its profile is active.
func (s *setting) overrides(other *setting) bool {
	return s.source.mayBeInactive() && s.key == other.key && other.source.profile == "" && other.source.isApplication()
}

// conditionOf returns a predicate that says when a bootstrap setting is used, or "" if it always is.
func (c *container) conditionOf(b *bootstrap, all []*bootstrap) string {
	if b.source.mayBeInactive() {
		return "only if profile " + strings.TrimPrefix(b.source.profile, "%") + " is active"
	}
	for _, other := range all {
		if c.profilesUnread && other.overrides(b.setting) && !slices.Equal(other.addresses, b.addresses) {
			return "only if profile " + strings.TrimPrefix(other.source.profile, "%") + " is not active"
		}
	}
	return ""
}

// reportCondition reports an address that depends on a profile, unless it is used in any case.
func (c *container) reportCondition(b *bootstrap, condition string, all []*bootstrap) {
	address := net.JoinHostPort(b.addresses[0].Host, strconv.Itoa(b.addresses[0].Port))
	if slices.ContainsFunc(c.Unresolved, func(other Unresolved) bool { return other.Setting == address }) ||
		slices.ContainsFunc(all, func(other *bootstrap) bool {
			return slices.Equal(other.addresses, b.addresses) && c.conditionOf(other, all) == ""
		}) {
		return
	}
	variable := "SPRING_PROFILES_ACTIVE"
	if slices.ContainsFunc(all, func(other *bootstrap) bool { return strings.HasPrefix(other.source.profile, "%") }) {
		variable = "QUARKUS_PROFILE"
	}
	c.Unresolved = append(c.Unresolved, Unresolved{
		Setting: address, In: c.in, Node: b.place.Node, InProfile: true,
		Because: b.name + " has this address " + condition + "; set " + variable + " in the manifest, or " + askDirectly,
	})
}

// addDropped adds the addresses that only dropped settings have as alternatives. Otherwise they
// would be found in the text of their files.
func (c *container) addDropped(dropped []*setting) {
	if len(dropped) == 0 {
		return
	}
	used := map[Address]bool{}
	for _, s := range c.settings {
		addresses, _ := Parse(s.value, 0)
		for _, at := range addresses {
			used[at] = true
		}
	}
	for _, s := range dropped {
		use := purposeOf(s.words)
		if use.port == 0 {
			continue
		}
		value, _ := c.resolve(s)
		addresses, _ := Parse(value, use.port)
		if addresses = slices.DeleteFunc(addresses, func(at Address) bool { return used[at] || isLocal(at) }); len(addresses) > 0 && len(c.Alternatives) < maxBootstraps {
			c.Alternatives = append(c.Alternatives, Bootstrap{Addresses: addresses, ZooKeeper: use.port == zooKeeperPort, Container: c.node})
		}
	}
}
