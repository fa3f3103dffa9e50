package aclsource

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// Removal is one filter of kafka-acls --remove.
type Removal struct {
	// Filter has no principal if all ACLs of the resource are removed.
	Filter      access.Binding
	PatternType string
	// Unsure explains why the removal may not happen, or is nil.
	Unsure error
}

// Matches reports whether the removal deletes an ACL.
func (r *Removal) Matches(b access.Binding) bool {
	f := r.Filter
	if f.Resource != b.Resource || f.Principal != "" && (f.Principal != b.Principal || f.Host != b.Host || f.Operation != b.Operation || f.Deny != b.Deny) {
		return false
	}
	switch {
	case r.PatternType == anyType:
		return f.Name == b.Name
	case r.PatternType != matching:
		return f.Pattern == b.Pattern
	case b.Prefixed:
		return strings.HasPrefix(f.Name, b.Name)
	default:
		return f.Name == b.Name || b.Name == access.Anything
	}
}

func (r *Removal) String() string {
	text := fmt.Sprintf("the ACL that %s", r.Filter)
	if r.Filter.Principal == "" {
		text = fmt.Sprintf("all ACLs of %s", r.Filter.Pattern)
	}
	if r.PatternType == anyType || r.PatternType == matching {
		text += ", with the pattern type " + r.PatternType
	}
	return text
}
