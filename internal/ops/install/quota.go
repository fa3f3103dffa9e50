package install

import (
	"context"
	"fmt"
	"regexp"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// unspecified matches one resource in the API server's "must specify limits.cpu for: a,b; ...".
var unspecified = regexp.MustCompile(`(?:(requests|limits)\.)?(cpu|memory) for: ([a-z0-9,-]+)`)

// uncoveredScope starts the API server's message for a priority class that needs a quota. It is not
// a Forbidden error.
const uncoveredScope = "insufficient quota to match these scopes"

// resourceValues maps the chart's containers to the values that hold their resources.
var resourceValues = map[string]string{"sluice": "resources", "rbac-sync": "rbacSync.resources", "reviewer": "reviewer.resources"}

// checkQuotas creates a pod of a Deployment as a dry run, because the API server accepts a
// Deployment whose pods it will reject. It returns an error if no such pod can ever pass the quotas,
// and the API server's message if a quota is only used up. Other denials are ignored: they may be
// about the caller, or about objects that are not applied yet.
func (i *Installer) checkQuotas(ctx context.Context, object *unstructured.Unstructured) (full string, err error) {
	if object.GetKind() != "Deployment" {
		return "", nil
	}
	var deployment appsv1.Deployment
	if runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, &deployment) != nil {
		return "", nil //nolint:nilerr // the dry run of the Deployment reports invalid fields
	}
	pod := &corev1.Pod{ObjectMeta: deployment.Spec.Template.ObjectMeta, Spec: deployment.Spec.Template.Spec}
	pod.Namespace, pod.GenerateName = deployment.Namespace, deployment.Name+"-"
	pod.Spec.ServiceAccountName = "" // it may not exist yet
	err = i.client.Create(ctx, pod, client.DryRunAll)
	if !apierrors.IsForbidden(err) && !strings.Contains(fmt.Sprint(err), uncoveredScope) {
		return "", nil
	}
	message := err.Error()
	if _, reason, ok := strings.Cut(message, "is forbidden: "); ok {
		message = reason
	}
	switch {
	case strings.HasPrefix(message, "failed quota"):
		return "", fmt.Errorf("a ResourceQuota would reject its pods: %s; %s", message, quotaFix(message))
	case strings.Contains(message, uncoveredScope):
		return "", fmt.Errorf("its pods would be rejected: %s; create a ResourceQuota for that scope, or clear priorityClassName", message)
	case strings.HasPrefix(message, "exceeded quota"):
		return message, nil
	}
	return "", nil
}

// quotaFix returns the flags that set the resources which a quota's message asks for.
func quotaFix(message string) string {
	var flags []string
	for _, match := range unspecified.FindAllStringSubmatch(message, -1) {
		kind, resource, amount := match[1], match[2], "500m"
		if kind == "" {
			kind = "requests"
		}
		if resource == "memory" {
			amount = "384Mi"
		}
		for container := range strings.SplitSeq(match[3], ",") {
			value, ours := resourceValues[container]
			if !ours {
				return "add a LimitRange with defaults, which also covers container " + container
			}
			flags = append(flags, fmt.Sprintf("--set %s.%s.%s=%s", value, kind, resource, amount))
		}
	}
	if len(flags) == 0 {
		return "add a LimitRange with defaults"
	}
	return "add " + strings.Join(flags, " ")
}
