package teamstatus

import (
	"encoding/json"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
)

// ACL is an access.Binding whose JSON form is that of Fields.
type ACL access.Binding

// Fields is an ACL in a status and in the audit log.
type Fields struct {
	Principal    string `json:"principal"`
	Operation    string `json:"operation"`
	ResourceType string `json:"resourceType"`
	ResourceName string `json:"resourceName"`
	PatternType  string `json:"patternType"`
	Permission   string `json:"permission"`
	Host         string `json:"host"`
}

// FieldsOf returns the fields of an ACL.
func FieldsOf(b access.Binding) Fields {
	f := Fields{b.Principal, b.Operation.String(), b.Resource.String(), b.Name, "literal", "allow", b.Host}
	if b.Prefixed {
		f.PatternType = "prefixed"
	}
	if b.Deny {
		f.Permission = "deny"
	}
	return f
}

// MarshalJSON implements json.Marshaler.
func (a *ACL) MarshalJSON() ([]byte, error) { return json.Marshal(FieldsOf(access.Binding(*a))) }

// UnmarshalJSON implements json.Unmarshaler.
func (a *ACL) UnmarshalJSON(text []byte) error {
	var f Fields
	if err := json.Unmarshal(text, &f); err != nil {
		return err
	}
	resource, isREST := restapi.Named(f.ResourceType)
	if isREST { // in a request. Kafka's parser does not know these types
		f.ResourceType = access.Group.String()
	}
	b, err := access.BindingText{
		Principal: f.Principal, Host: f.Host, Resource: f.ResourceType, Name: f.ResourceName, Pattern: f.PatternType, Operation: f.Operation, Permission: f.Permission,
	}.Parse()
	if isREST {
		b.Resource = resource
	}
	*a = ACL(b)
	return err
}

// Bindings converts ACLs.
func Bindings(acls []ACL) []access.Binding {
	all := make([]access.Binding, len(acls))
	for i, one := range acls {
		all[i] = access.Binding(one)
	}
	return all
}
