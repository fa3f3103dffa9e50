package strimzi

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
)

// ErrUnreadableACL explains why an ACL must not exist where a User Operator manages ACLs.
var ErrUnreadableACL = errors.New("the User Operator of Strimzi cannot read ACLs on delegation tokens, users or two-phase commits, and a single one stops it from reconciling any KafkaUser")

// CheckACL returns ErrUnreadableACL for an ACL that a KafkaUser cannot express. The operator's cache
// converts the ACLs of all User principals, also of those that it is told to ignore (AclCache).
func CheckACL(b access.Binding) error {
	if !strings.HasPrefix(b.Principal, "User:") {
		return nil
	}
	// Only the resource type and the operation matter.
	b.Name, b.Prefixed, b.Host = access.ClusterName, false, access.Anywhere
	if _, err := access.UserRule(b); err != nil {
		return ErrUnreadableACL
	}
	return nil
}

// UnreadableACLs summarizes the ACLs of a cluster that CheckACL rejects.
type UnreadableACLs struct {
	Count int `json:"count"`
	// First holds up to three of them, quoted.
	First []string `json:"first"`
}

// FindUnreadable returns the zero value if the operator can read all of the ACLs.
func FindUnreadable(acls []access.Binding) (found UnreadableACLs) {
	const listed = 3
	acls = slices.DeleteFunc(slices.Clone(acls), func(b access.Binding) bool { return CheckACL(b) == nil })
	slices.SortFunc(acls, access.Binding.Compare)
	for _, b := range acls[:min(len(acls), listed)] {
		found.First = append(found.First, fmt.Sprintf("%.300q", b))
	}
	found.Count = len(acls)
	return found
}

// LacksACLCache reports whether a KafkaUser's status shows that the operator could not load the ACLs
// (AbstractCache).
func LacksACLCache(user *document.Node) bool {
	return slices.ContainsFunc(user.At("status", "conditions").Items(), func(condition *document.Node) bool {
		return strings.Contains(condition.Get("message").Text(), "AclCache is not ready")
	})
}

// ReplicationListener is the inter-broker listener of every Strimzi cluster.
const ReplicationListener = "REPLICATION-9091"

// ClusterAt returns the Kafka resource whose bootstrap or broker Service a host or HOST:PORT names, or "".
func ClusterAt(address string) string {
	for label := range strings.SplitSeq(strings.ReplaceAll(address, ":", "."), ".") {
		for _, suffix := range []string{bootstrapSuffix, headlessSuffix} {
			if name, ok := strings.CutSuffix(label, suffix); ok {
				return name
			}
		}
	}
	return ""
}
