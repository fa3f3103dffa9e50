package overlay

import (
	jsonpatch "github.com/evanphx/json-patch/v5"
	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/strategicpatch"

	"github.com/sluice-dev/sluice/document"
)

// schemas gives the merge keys of the built-in kinds whose lists Sluice reads.
var schemas = map[string]any{
	"Deployment": appsv1.Deployment{}, "StatefulSet": appsv1.StatefulSet{}, "DaemonSet": appsv1.DaemonSet{}, "Job": batchv1.Job{}, "CronJob": batchv1.CronJob{},
	"Pod": corev1.Pod{}, "Service": corev1.Service{},
}

// Merge returns an object with a strategic merge patch applied, as JSON. As in kustomize, the patch
// replaces whole lists of a custom resource.
func Merge(object, patch *document.Node) ([]byte, error) {
	if schema, ok := schemas[object.Get("kind").Text()]; ok {
		return strategicpatch.StrategicMergePatch(object.AppendJSON(nil), patch.AppendJSON(nil), schema)
	}
	return jsonpatch.MergePatch(object.AppendJSON(nil), patch.AppendJSON(nil))
}
