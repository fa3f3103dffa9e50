// Package ephemeral runs a probe in an ephemeral container of a client's pod.
package ephemeral

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/serializer"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/network/probe"
	"github.com/sluice-dev/sluice/mesh"
)

// pollInterval is how often the container's status is read. Polling needs no watch permission.
const pollInterval = 300 * time.Millisecond

// Request describes a probe.
type Request struct {
	// Container is the client's container in the pod, or empty if it is unknown.
	Namespace, Pod, Container string
	// Address is the bootstrap HOST:PORT. TLS is true if the client is known to use TLS.
	Address string
	TLS     bool
	Image   string
	// Timeout limits the wait for the container.
	Timeout time.Duration
	// Started is called once the container is in the pod's spec.
	Started func(*Result)
}

// Result is a finished probe.
type Result struct {
	// Pod differs from the requested one if only another replica is running.
	Pod, Container string
	User, Group    int64
	// Assumptions are clauses about what the pod does not reveal.
	Assumptions []string
	Report      *probe.Report
}

// Cluster runs probes in one cluster.
type Cluster struct{ api *rest.RESTClient }

// NewCluster returns a Cluster. It does not contact the API server.
func NewCluster(config *rest.Config) (*Cluster, error) {
	config = rest.CopyConfig(config)
	config.APIPath, config.GroupVersion, config.Timeout = "/api", &corev1.SchemeGroupVersion, kube.RequestTimeout
	config.NegotiatedSerializer = serializer.NewCodecFactory(kube.Scheme()).WithoutConversion()
	// Pod Security warnings are about the pod's other containers.
	config.WarningHandler = rest.NoWarnings{}
	api, err := rest.RESTClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("creating a client for the cluster at %s: %w", config.Host, err)
	}
	return &Cluster{api}, nil
}

// Run adds the container, waits until it exits, and reads its report.
func (c *Cluster) Run(ctx context.Context, request *Request) (*Result, error) {
	pod, err := c.runningPod(ctx, request.Namespace, request.Pod)
	if err != nil {
		return nil, err
	}
	if c.logIsForbidden(ctx, pod) {
		return nil, errors.New("you may not read the pod's log, so no container was added; " + permissions(pod.Namespace))
	}
	result := &Result{Pod: pod.Name}
	if err := c.add(ctx, pod, newContainer(pod, request, result)); err != nil {
		return nil, err
	}
	request.Started(result)
	exit, err := c.await(ctx, pod, result.Container, request)
	if err != nil {
		return nil, err
	}
	output, err := c.log(ctx, pod, result.Container)
	switch {
	case exit.Reason == "StartError" || exit.Reason == "ContainerCannotRun":
		return nil, fmt.Errorf("the probe could not start: %s; select Sluice's image with --probe-image", probe.Printable(exit.Message))
	case err != nil:
		return nil, explain(err, "reading the probe's log", pod.Namespace)
	case strings.Contains(string(output), `unknown command "trace"`):
		return nil, fmt.Errorf("image %s is too old to probe; upgrade Sluice, or select this version's image with --probe-image", request.Image)
	case exit.ExitCode != 0:
		return nil, fmt.Errorf("the probe exited with code %d (%s); try again, or select this version's image with --probe-image",
			exit.ExitCode, probe.Printable(exit.Reason+" "+string(output)))
	}
	if result.Report, err = probe.ParseReport(output); err != nil {
		return nil, fmt.Errorf("image %s ran, but %w; select this version's image with --probe-image", request.Image, err)
	}
	return result, nil
}

func permissions(namespace string) string {
	return "--probe needs get on pods and pods/log, and patch on pods/ephemeralcontainers, in namespace " + namespace
}

// explain adds the required permissions to an RBAC error.
func explain(err error, doing, namespace string) error {
	if apierrors.IsForbidden(err) {
		return fmt.Errorf("%s: %w; %s", doing, err, permissions(namespace))
	}
	return fmt.Errorf("%s: %w", doing, err)
}

func onPod(request *rest.Request, namespace, name string) *rest.Request {
	return request.Namespace(namespace).Resource("pods").Name(name)
}

// runningPod returns the named pod or, if that cannot be probed, another pod of its controller.
func (c *Cluster) runningPod(ctx context.Context, namespace, name string) (*corev1.Pod, error) {
	var pod corev1.Pod
	if err := onPod(c.api.Get(), namespace, name).Do(ctx).Into(&pod); err != nil {
		return nil, explain(err, "reading the client's pod", namespace)
	}
	problem := notRunning(&pod)
	if problem == "" {
		return &pod, nil
	}
	var others corev1.PodList
	if owner := metav1.GetControllerOf(&pod); owner != nil && c.api.Get().Namespace(namespace).Resource("pods").Do(ctx).Into(&others) == nil {
		for i := range others.Items {
			other := &others.Items[i]
			if its := metav1.GetControllerOf(other); its != nil && its.UID == owner.UID && notRunning(other) == "" {
				return other, nil
			}
		}
	}
	return nil, fmt.Errorf("the client has no running pod to probe from: pod %s/%s %s; wait until it runs, or omit --probe", namespace, name, problem)
}

// notRunning returns a phrase if the pod's network is not what the client gets. A crashing
// application is no obstacle.
func notRunning(pod *corev1.Pod) string {
	switch proxy := statusOf(pod, mesh.SidecarName); {
	case pod.DeletionTimestamp != nil:
		return "is terminating"
	case pod.Status.Phase != corev1.PodRunning || len(pod.Spec.Containers) == 0:
		return "is " + string(pod.Status.Phase)
	case proxy != nil && !proxy.Ready:
		return "has an istio-proxy that is not ready"
	}
	return ""
}

// logIsForbidden asks beforehand, because a container cannot be removed again.
func (c *Cluster) logIsForbidden(ctx context.Context, pod *corev1.Pod) bool {
	review := authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
		ResourceAttributes: &authorizationv1.ResourceAttributes{Namespace: pod.Namespace, Verb: "get", Resource: "pods", Subresource: "log", Name: pod.Name},
	}}
	body, err := json.Marshal(&review)
	if err == nil {
		body, err = c.api.Post().AbsPath("/apis/authorization.k8s.io/v1/selfsubjectaccessreviews").SetHeader("Content-Type", "application/json").Body(body).DoRaw(ctx)
	}
	return err == nil && json.Unmarshal(body, &review) == nil && !review.Status.Allowed
}

// add adds the container to the pod.
func (c *Cluster) add(ctx context.Context, pod *corev1.Pod, container corev1.EphemeralContainer) error {
	patch, err := json.Marshal(map[string]any{"spec": map[string]any{"ephemeralContainers": []corev1.EphemeralContainer{container}}})
	if err == nil {
		err = onPod(c.api.Patch(types.StrategicMergePatchType), pod.Namespace, pod.Name).SubResource("ephemeralcontainers").Body(patch).Do(ctx).Error()
	}
	doing := fmt.Sprintf("adding an ephemeral container to pod %s/%s", pod.Namespace, pod.Name)
	switch {
	case err == nil:
		return nil
	// Admission also responds with Forbidden; only the authorizer's message has this form.
	case strings.Contains(err.Error(), "cannot patch resource"):
		return explain(err, doing, pod.Namespace)
	case apierrors.IsForbidden(err), apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		return fmt.Errorf("%s: %w; the cluster's admission control checks the whole pod: select an allowed image with --probe-image, ask for an exemption, or omit --probe", doing, err)
	}
	return fmt.Errorf("%s: %w", doing, err)
}

// await returns the container's final state.
func (c *Cluster) await(ctx context.Context, pod *corev1.Pod, container string, request *Request) (exit *corev1.ContainerStateTerminated, err error) {
	state := "has not started"
	err = wait.PollUntilContextTimeout(ctx, pollInterval, request.Timeout, true, func(ctx context.Context) (bool, error) {
		var now corev1.Pod
		switch err := onPod(c.api.Get(), pod.Namespace, pod.Name).Do(ctx).Into(&now); {
		case apierrors.IsNotFound(err), err == nil && (now.UID != pod.UID || now.Status.Phase != corev1.PodRunning):
			return false, fmt.Errorf("pod %s/%s stopped during the probe; try again", pod.Namespace, pod.Name)
		case err != nil:
			return false, nil //nolint:nilerr // the timeout reports a lasting failure
		}
		status := statusOf(&now, container)
		if status == nil {
			return false, nil
		}
		if status.State.Running != nil {
			state = "is still running"
		}
		exit = status.State.Terminated
		return exit != nil, startFailure(status.State.Waiting, request.Image)
	})
	follow := fmt.Sprintf("it exits by itself, and `kubectl logs -n %s %s -c %s` then prints its report", pod.Namespace, pod.Name, container)
	switch {
	case ctx.Err() != nil:
		return nil, &InterruptedError{"the probe was not stopped: " + follow, ctx.Err()}
	case wait.Interrupted(err):
		return nil, fmt.Errorf("the probe %s after %s; %s; to wait longer, raise --probe-timeout", state, request.Timeout, follow)
	}
	return exit, err
}

// InterruptedError means that the context was canceled after the container was added.
type InterruptedError struct {
	message string
	cause   error
}

// Error says what happens to the container.
func (e *InterruptedError) Error() string { return e.message }

// Unwrap returns the context's error.
func (e *InterruptedError) Unwrap() error { return e.cause }

// startFailure returns an error if a container waits for a reason that time will not fix.
func startFailure(waiting *corev1.ContainerStateWaiting, image string) error {
	if waiting == nil {
		return nil
	}
	detail := probe.Printable(waiting.Reason + ": " + waiting.Message)
	switch waiting.Reason {
	case "ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName":
		return fmt.Errorf("the node cannot pull image %s (%s) and keeps trying until the pod is replaced; "+
			"select a copy that the pod's imagePullSecrets can pull with --probe-image", image, detail)
	case "CreateContainerConfigError", "CreateContainerError", "RunContainerError":
		return fmt.Errorf("the probe could not start (%s); see the pod's Events, and check that --probe-image is Sluice's image", detail)
	}
	return nil
}

// log returns the container's output, cut off just beyond the size of a report.
func (c *Cluster) log(ctx context.Context, pod *corev1.Pod, container string) ([]byte, error) {
	stream, err := onPod(c.api.Get(), pod.Namespace, pod.Name).SubResource("log").
		Param("container", container).Param("limitBytes", strconv.Itoa(probe.MaxReport+1)).Stream(ctx)
	if err != nil {
		return nil, err
	}
	defer func() { _ = stream.Close() }()
	return io.ReadAll(io.LimitReader(stream, probe.MaxReport+1))
}
