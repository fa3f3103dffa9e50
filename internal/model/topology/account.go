package topology

import (
	"cmp"

	"github.com/sluice-dev/sluice/document"
)

// DefaultAccount is the service account of a pod that names none.
const DefaultAccount = "default"

// ServiceAccount returns the name of the service account of a pod or pod template.
func ServiceAccount(pod *document.Node) string {
	return cmp.Or(ServiceAccountField(pod).Text(), DefaultAccount)
}

// ServiceAccountField returns the field that names a pod's service account, or nil. Like the API
// server, it falls back to the deprecated alias serviceAccount.
func ServiceAccountField(pod *document.Node) *document.Node {
	name := pod.At("spec", "serviceAccountName")
	if alias := pod.At("spec", "serviceAccount"); name.Text() == "" && alias.Text() != "" {
		return alias
	}
	return name
}
