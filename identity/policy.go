package identity

import (
	_ "embed"
	"strings"
)

//go:embed policy.yaml
var policy string

// Policy returns the YAML of the ValidatingAdmissionPolicies and bindings that protect mesh
// identity. They deny removing the port labels from running pods, editing the EnvoyFilters, and
// deleting the header Secret. They protect availability rather than security: without them, the
// broker still rejects connections that have no header.
func Policy() string { return strings.TrimSuffix(policy, "\n") + "\n" }
