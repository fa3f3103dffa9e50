package offline

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"slices"

	jsonpatch "github.com/evanphx/json-patch/v5"
	admissionv1 "k8s.io/api/admission/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/uuid"

	"github.com/sluice-dev/sluice/internal/webhook"
	"github.com/sluice-dev/sluice/mesh"
)

// apiServer stands in for the admission chain of an API server with Istio.
type apiServer struct {
	webhook string
	client  *http.Client
}

// admitted is what admission made of a pod.
type admitted struct {
	before, after *corev1.Pod
	// patch holds the operations of all responses of /mutate.
	patch jsonpatch.Patch
	// denial is the message of /validate, or empty if it allowed the pod.
	denial   string
	warnings []string
}

// admit calls /mutate before and after sidecar injection, as reinvocationPolicy IfNeeded does, and
// then /validate.
func (s *apiServer) admit(ctx context.Context, pod *corev1.Pod) (*admitted, error) {
	result := &admitted{before: pod, after: pod.DeepCopy()}
	if err := s.mutate(ctx, result); err != nil {
		return nil, err
	}
	result.after.Spec.InitContainers = slices.Insert(result.after.Spec.InitContainers, 0, corev1.Container{
		Name: mesh.SidecarName, Image: "istio/proxyv2", Args: []string{"proxy", "sidecar"}, RestartPolicy: new(corev1.ContainerRestartPolicyAlways),
	})
	if err := s.mutate(ctx, result); err != nil {
		return nil, err
	}
	response, _, err := s.review(ctx, webhook.ValidatePath, result.after)
	if err != nil {
		return nil, err
	}
	if result.warnings = response.Warnings; !response.Allowed {
		result.denial = response.Result.Message
	}
	return result, nil
}

func (s *apiServer) mutate(ctx context.Context, result *admitted) error {
	response, object, err := s.review(ctx, webhook.MutatePath, result.after)
	if err != nil || len(response.Patch) == 0 {
		return err
	}
	patch, err := jsonpatch.DecodePatch(response.Patch)
	if err == nil {
		object, err = patch.Apply(object)
	}
	if err != nil {
		return fmt.Errorf("applying the patch for pod %s: %w", result.before.Name, err)
	}
	result.patch, result.after = append(result.patch, patch...), &corev1.Pod{}
	return json.Unmarshal(object, result.after)
}

// review sends the creation of a pod to one endpoint. It also returns the JSON that a patch refers to.
func (s *apiServer) review(ctx context.Context, path string, pod *corev1.Pod) (_ *admissionv1.AdmissionResponse, object []byte, err error) {
	if object, err = json.Marshal(pod); err != nil {
		return nil, nil, err
	}
	body, err := json.Marshal(admissionv1.AdmissionReview{
		TypeMeta: metav1.TypeMeta{APIVersion: admissionv1.SchemeGroupVersion.String(), Kind: "AdmissionReview"},
		Request: &admissionv1.AdmissionRequest{
			UID: uuid.NewUUID(), Operation: admissionv1.Create, Namespace: pod.Namespace, Name: pod.Name, Object: runtime.RawExtension{Raw: object},
			Kind: metav1.GroupVersionKind{Version: "v1", Kind: "Pod"}, Resource: metav1.GroupVersionResource{Version: "v1", Resource: "pods"},
		},
	})
	if err != nil {
		return nil, nil, err
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, s.webhook+path, bytes.NewReader(body))
	if err != nil {
		return nil, nil, err
	}
	request.Header.Set("Content-Type", "application/json")
	response, err := s.client.Do(request)
	if err != nil {
		return nil, nil, err
	}
	defer func() { _ = response.Body.Close() }()
	var review admissionv1.AdmissionReview
	if err := json.NewDecoder(response.Body).Decode(&review); err != nil || review.Response == nil {
		return nil, nil, fmt.Errorf("%s returned %s and no AdmissionReview for pod %s", path, response.Status, pod.Name)
	}
	return review.Response, object, nil
}
