package strimzi

import (
	"errors"
	"strings"

	"github.com/sluice-dev/sluice/access"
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
