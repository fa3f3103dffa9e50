package broker

import (
	"cmp"
	"slices"

	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
)

// Anonymous is the principal of a client that does not authenticate.
const Anonymous = "User:ANONYMOUS"

// countingAuthorizers maps the plugin's authorizers to the Kafka authorizers that they delegate to.
var countingAuthorizers = map[string]string{
	identity.CountingAuthorizer:    identity.StandardAuthorizer,
	identity.CountingACLAuthorizer: identity.ACLAuthorizer,
}

// Authorizer returns authorizer.class.name, or the class that Sluice's plugin delegates to.
func (c *Config) Authorizer() Value {
	class := c.Value(identity.AuthorizerProperty)
	class.Text = cmp.Or(countingAuthorizers[class.Text], class.Text)
	return class
}

// SuperUsers returns the entries of super.users that are known.
func (c *Config) SuperUsers() []string { return SuperUsers(c.Value(SuperUsersProperty).Text) }

// IsSuperUser reports whether super.users lists a principal.
func (c *Config) IsSuperUser(principal string) mesh.Answer {
	switch value := c.Value(SuperUsersProperty); {
	case slices.Contains(SuperUsers(value.Text), principal):
		return mesh.Yes
	case value.Unknown:
		return mesh.Unknown
	default:
		return mesh.No
	}
}

// SuperUsers splits a value of super.users. Kafka uses semicolons, because a DN contains commas.
func SuperUsers(value string) []string { return split(value, ";") }

// AllowsEveryone returns allow.everyone.if.no.acl.found.
func (c *Config) AllowsEveryone() mesh.Answer {
	value := c.Value(AllowEveryoneProperty)
	if value.Unknown {
		return mesh.Unknown
	}
	return mesh.AnswerOf(value.IsTrue())
}
