package strimzi

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
)

// CanRead reports whether the User Operator can load an ACL, which needs a KafkaUser form. Its cache
// converts the ACLs of all User principals, also of those that it is told to ignore (AclCache).
func CanRead(b access.Binding) bool {
	if !strings.HasPrefix(b.Principal, "User:") {
		return true
	}
	// Only the resource type and the operation matter.
	b.Name, b.Prefixed, b.Host = access.ClusterName, false, access.Anywhere
	_, err := access.UserRule(b)
	return err == nil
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
