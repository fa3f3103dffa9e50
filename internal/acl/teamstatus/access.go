package teamstatus

import (
	"slices"

	"github.com/sluice-dev/sluice/access"
)

// Names is a name or prefix that a namespace owns.
type Names struct {
	ResourceType string `json:"resourceType"`
	ResourceName string `json:"resourceName"`
	Prefixed     bool   `json:"prefixed,omitempty"`
}

// NamesOf converts a pattern.
func NamesOf(p access.Pattern) Names { return Names{p.Resource.String(), p.Name, p.Prefixed} }

// Grants holds the permissions that one namespace has put on the names of an owner.
type Grants struct {
	// Namespace is empty for ACLs that come from no Role.
	Namespace string `json:"namespace,omitempty"`
	ACLs      []ACL  `json:"acls"`
	// Omitted counts those that do not fit.
	Omitted int `json:"omitted,omitempty"`
}

// ShowsAllOn reports whether Access has every ACL that applies to a pattern.
func (c *Cluster) ShowsAllOn(p access.Pattern) bool {
	return !slices.ContainsFunc(c.Access, func(g Grants) bool { return g.Omitted > 0 }) && slices.ContainsFunc(c.Owned, func(n Names) bool {
		return n.ResourceType == p.Resource.String() && access.Pattern{Resource: p.Resource, Name: n.ResourceName, Prefixed: n.Prefixed}.Covers(p)
	})
}
