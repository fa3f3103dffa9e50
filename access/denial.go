package access

import "regexp"

// Patterns for the denials logged by the KRaft authorizer and its ZooKeeper-based predecessor.
var (
	denial  = regexp.MustCompile(`Principal = (.+?) is Denied [Oo]peration = (\w+) from host = \S+(?: via listener \S+)? on resource = (\w+):(?:(?:LITERAL|PREFIXED):)?(.+?)(?: for request = .*| \(kafka\.authorizer.*)?$`)
	matched = regexp.MustCompile(`MatchingAcl\(acl=StandardAcl\(resourceType=(\w+), resourceName=(.*), patternType=(\w+), principal=(.*), host=([^,]*), operation=(\w+), permissionType=DENY\)`)
)

// ReadDenial parses an authorizer log line and returns the missing Allow ACL, or the Deny ACL that
// matched. ok is false for other lines and where an ACL is not the fix: anonymous clients must
// authenticate, and nodes must be super users.
func ReadDenial(line string) (b Binding, ok bool) {
	found := denial.FindStringSubmatch(line)
	if len(found) == 0 || found[1] == "User:ANONYMOUS" {
		return b, false
	}
	b = Binding{Pattern: Pattern{Name: found[4]}, Principal: found[1], Host: Anywhere}
	resource, operation := found[3], found[2]
	if denies := matched.FindStringSubmatch(line); denies != nil {
		b = Binding{Pattern: Pattern{Name: denies[2], Prefixed: denies[3] == "PREFIXED"}, Principal: denies[4], Host: denies[5], Deny: true}
		resource, operation = denies[1], denies[6]
	}
	var unknown, other error
	b.Resource, unknown = ResourceNamed(resource)
	b.Operation, other = OperationNamed(operation)
	return b, unknown == nil && other == nil && b.Operation != ClusterAction && b.Validate() == nil
}
