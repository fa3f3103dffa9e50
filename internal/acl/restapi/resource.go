// Package restapi decides what Roles allow on the REST APIs of Kafka Connect and Schema Registry, and
// compiles that into the rules of an AuthorizationPolicy. The CLI and the controller both use it.
package restapi

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// The resource types that a sidecar enforces. Package access has their names and operations, but does not
// parse or list them, so that they never reach a broker.
const (
	Subject   access.Resource = 64
	Connector access.Resource = 65
	// AdminPath is the path of a request that is not for a subject or a connector, on either kind of server.
	AdminPath access.Resource = 66
)

// Resources lists them.
var Resources = []access.Resource{Subject, Connector, AdminPath}

// Is reports whether a permission is for a REST API, and not for Kafka.
func Is(b access.Binding) bool { return slices.Contains(Resources, b.Resource) }

// Asked returns the resource type of a request for a REST API, and otherwise 0.
func Asked(request access.Request) access.Resource {
	if len(request.Needs) > 0 && slices.Contains(Resources, request.Needs[0].Resource) {
		return request.Needs[0].Resource
	}
	return 0
}

// Named parses the singular or plural of a resource type.
func Named(word string) (access.Resource, bool) {
	for _, resource := range Resources {
		if strings.EqualFold(strings.TrimSuffix(strings.ToLower(strings.ReplaceAll(word, "-", "")), "s"), resource.String()) {
			return resource, true
		}
	}
	return 0, false
}

// Product names the server that has a resource type.
func Product(resource access.Resource) string {
	return map[access.Resource]string{Subject: "Schema Registry", Connector: "Kafka Connect", AdminPath: "Kafka Connect or Schema Registry"}[resource]
}

var plainName = regexp.MustCompile(`^[a-zA-Z0-9._/-]+$`)

// CheckName returns an error unless a policy can match a pattern. Other characters have several spellings
// in a URL, or select a context. Subjects may have slashes, as those of Protobuf imports do.
func CheckName(p access.Pattern) error {
	if p.Resource == AdminPath {
		return checkPath(p)
	}
	segments := strings.Split(p.Name, "/")
	if p == everything(p.Resource) || plainName.MatchString(p.Name) && (p.Resource == Subject || len(segments) == 1) &&
		!slices.Contains(segments, ".") && !slices.Contains(segments, "..") {
		return nil
	}
	return fmt.Errorf("Roles cannot grant the %s %.64q; use letters, digits, dots, dashes and underscores, and * only at the end", p.Resource.Word(), p.Name) //nolint:staticcheck // a kind
}

func checkPath(p access.Pattern) error {
	if p == everything(AdminPath) || strings.HasPrefix(p.Name, "/") && plainName.MatchString(p.Name) && !isAmbiguous(p.Name) && (p.Prefixed || !strings.HasSuffix(p.Name, "/")) {
		return nil
	}
	return fmt.Errorf("Roles cannot grant the path %.64q; write it as /metrics or /admin/loggers*, with letters, digits, dots, dashes and underscores, and without a slash at the end", p.Name) //nolint:staticcheck // a kind
}

func everything(resource access.Resource) access.Pattern {
	return access.Pattern{Resource: resource, Name: access.Anything}
}

// including returns the verbs that allow an operation. A serializer looks a schema up before it registers
// it, and changing a connector's config returns it.
func including(operation access.Operations) access.Operations {
	switch operation {
	case access.Describe:
		return access.All | Connector.Operations()
	case access.Read, access.Alter:
		return access.All | operation | access.Write
	default:
		return access.All | operation
	}
}

// Implied returns the operations that a permission on subjects or connectors allows.
func Implied(b access.Binding) (all access.Operations) {
	for operation := range b.Resource.Operations().Each() {
		if b.Operation&including(operation) != 0 {
			all |= operation
		}
	}
	return all
}

// Index returns an index of permissions on subjects and connectors, with the operations that they imply. It
// does not have the subjects of topics; Grants does.
func Index(permissions []access.Binding) *access.Index {
	var all []access.Binding
	for _, b := range permissions {
		for b.Operation = range Implied(b).Each() {
			all = append(all, b)
		}
	}
	return access.New(all, access.Config{})
}

// Compare returns the differences between two sets of permissions on subjects and connectors.
func Compare(before, after []access.Binding) []access.Change {
	return access.Compare(Index(before), Index(after))
}
