package kafkaroles

import (
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// DeclineAnnotation lists, on a Role, the IDs of requests that its namespace declines. It changes no ACL.
const DeclineAnnotation = access.RoleGroup + "/declined"

// AddDeclined records the value of DeclineAnnotation on a Role in a namespace.
func (o *Objects) AddDeclined(namespace, ids string) {
	for id := range strings.FieldsSeq(ids) {
		if o.Declined == nil {
			o.Declined = map[string]map[string]bool{}
		}
		if o.Declined[namespace] == nil {
			o.Declined[namespace] = map[string]bool{}
		}
		o.Declined[namespace][id] = true
	}
}

// DeclineManifest returns the Role with which a namespace declines a request.
func DeclineManifest(namespace, id string) string {
	return fmt.Sprintf("apiVersion: %s/v1\nkind: Role\nmetadata: {name: decline-%s, namespace: %s, annotations: {%s: %q}}\n",
		RoleKind.Group, notInName.ReplaceAllString(id, "-"), scalar(namespace), DeclineAnnotation, id)
}
