package restapi

import (
	"net/http"

	"github.com/sluice-dev/sluice/access"
)

// scope is the names on which a client needs the operations of a route.
type scope uint8

const (
	// named is the name in the first {*} of the path.
	named scope = iota
	anyName
	allNames
)

// segment matches one segment in a path of an AuthorizationPolicy.
const segment = "{*}"

// route is a set of requests that need the same permission. No request matches two routes.
type route struct {
	method string
	needs  access.Operations
	on     scope
	paths  []string
}

const administer = access.Read | access.Write | access.Delete

// routes lists all requests that a permission on subjects or connectors can allow. Any other needs an AdminPath.
//
// Sources: rest/resources in confluentinc/schema-registry, and in connect/runtime of apache/kafka.
var routes = map[access.Resource][]route{
	Subject: {
		{http.MethodGet, access.Read, named, []string{
			"/subjects/{*}/versions", "/subjects/{*}/versions/{*}", "/subjects/{*}/versions/{*}/schema", "/subjects/{*}/versions/{*}/referencedby",
			"/subjects/{*}/metadata", "/config/{*}",
		}},
		// These look a schema up or test it. Confluent's client ends one of them with a slash.
		{http.MethodPost, access.Read, named, []string{
			"/subjects/{*}", "/compatibility/subjects/{*}/versions", "/compatibility/subjects/{*}/versions/", "/compatibility/subjects/{*}/versions/{*}",
		}},
		{http.MethodPost, access.Write, named, []string{"/subjects/{*}/versions"}},
		{http.MethodDelete, access.Delete, named, []string{"/subjects/{*}", "/subjects/{*}/versions/{*}"}},
		// Serializers need these, and they name no subject.
		{http.MethodGet, access.Read, anyName, []string{
			"/", "/config", "/schemas/types", "/schemas/ids/{*}", "/schemas/ids/{*}/schema", "/schemas/ids/{*}/subjects", "/schemas/ids/{*}/versions",
			"/schemas/guids/{*}", "/associations/resources/{*}/{*}",
		}},
		{http.MethodGet, access.Read, allNames, []string{"/subjects", "/schemas"}},
		// A subject's config can have an alias, which redirects its requests to any other subject.
		{http.MethodPut, administer, allNames, []string{"/config", "/config/{*}"}},
		{http.MethodDelete, administer, allNames, []string{"/config", "/config/{*}"}},
	},
	Connector: {
		{http.MethodGet, access.Describe, named, []string{"/connectors/{*}/status", "/connectors/{*}/tasks/{*}/status", "/connectors/{*}/topics"}},
		{http.MethodGet, access.Read, named, []string{"/connectors/{*}", "/connectors/{*}/config", "/connectors/{*}/tasks", "/connectors/{*}/offsets"}},
		{http.MethodPut, access.Write, named, []string{"/connectors/{*}/config", "/connectors/{*}/topics/reset"}},
		{http.MethodPatch, access.Write, named, []string{"/connectors/{*}/config", "/connectors/{*}/offsets"}},
		{http.MethodDelete, access.Write, named, []string{"/connectors/{*}/offsets"}},
		{http.MethodPut, access.Alter, named, []string{"/connectors/{*}/pause", "/connectors/{*}/resume", "/connectors/{*}/stop"}},
		{http.MethodPost, access.Alter, named, []string{"/connectors/{*}/restart", "/connectors/{*}/tasks/{*}/restart"}},
		{http.MethodDelete, access.Delete, named, []string{"/connectors/{*}"}},
		{http.MethodGet, access.Describe, anyName, []string{"/", "/health", "/connector-plugins", "/connector-plugins/{*}/config"}},
		// Validation runs the connector's code and the worker's config providers.
		{http.MethodPut, access.Write, anyName, []string{"/connector-plugins/{*}/config/validate"}},
		// With ?expand=info this returns all configs, and a policy does not see the query.
		{http.MethodGet, access.Read, allNames, []string{"/connectors"}},
		// The name is in the body.
		{http.MethodPost, access.Write, allNames, []string{"/connectors"}},
	},
}
