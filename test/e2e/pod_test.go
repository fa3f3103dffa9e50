package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// getPod returns the current state of a pod.
func getPod(ctx context.Context, namespace, name string) (*corev1.Pod, error) {
	pod := &corev1.Pod{}
	return pod, testCluster.Get(ctx, client.ObjectKey{Namespace: namespace, Name: name}, pod)
}

// statuses returns the statuses of all containers, init containers first.
func statuses(pod *corev1.Pod) []corev1.ContainerStatus {
	return slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)
}

// status returns a container's status, or the zero value if the kubelet has not reported one.
func status(pod *corev1.Pod, container string) corev1.ContainerStatus {
	all := statuses(pod)
	if i := slices.IndexFunc(all, func(s corev1.ContainerStatus) bool { return s.Name == container }); i >= 0 {
		return all[i]
	}
	return corev1.ContainerStatus{}
}

// logs returns a container's log, preceded by that of its previous run.
func logs(ctx context.Context, namespace, pod, container string) (string, error) {
	var text strings.Builder
	for _, previous := range []bool{true, false} {
		options := &corev1.PodLogOptions{Container: container, Previous: previous}
		raw, err := testCluster.clientset.CoreV1().Pods(namespace).GetLogs(pod, options).DoRaw(ctx)
		if err != nil && !previous {
			return text.String(), err
		}
		if err == nil {
			text.Write(raw)
		}
	}
	return text.String(), nil
}

// waitForLog waits until a container logs a matching line.
func waitForLog(t *testing.T, namespace, pod, container, pattern string) {
	t.Helper()
	line := regexp.MustCompile(pattern)
	eventually(t, fmt.Sprintf("container %s of %s/%s says %q", container, namespace, pod, pattern), func(ctx context.Context) error {
		text, err := logs(ctx, namespace, pod, container)
		if err == nil && !line.MatchString(text) {
			err = errors.New("it has not said so")
		}
		return err
	})
}

// run executes a command in a container and returns its output.
func run(ctx context.Context, namespace, pod, container string, command ...string) (string, error) {
	return runWithInput(ctx, namespace, pod, container, nil, command...)
}

// upload writes a file in a container.
func upload(t *testing.T, namespace, pod, container, path string, content []byte) {
	t.Helper()
	if _, err := runWithInput(t.Context(), namespace, pod, container, bytes.NewReader(content), "sh", "-c", `cat >"$0"`, path); err != nil {
		t.Fatal(err)
	}
}

func runWithInput(ctx context.Context, namespace, pod, container string, input io.Reader, command ...string) (string, error) {
	request := testCluster.clientset.CoreV1().RESTClient().Post().Resource("pods").Namespace(namespace).Name(pod).SubResource("exec").
		VersionedParams(&corev1.PodExecOptions{Container: container, Command: command, Stdin: input != nil, Stdout: true, Stderr: true}, scheme.ParameterCodec)
	executor, err := remotecommand.NewSPDYExecutor(testCluster.config, "POST", request.URL())
	if err != nil {
		return "", err
	}
	var out, complaints bytes.Buffer
	if err := executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: input, Stdout: &out, Stderr: &complaints}); err != nil {
		return out.String(), fmt.Errorf("%s in %s/%s: %w: %s", strings.Join(command, " "), namespace, pod, err, complaints.String())
	}
	return out.String(), nil
}

// running waits until a container runs and is ready.
func running(t *testing.T, namespace, pod, container string) {
	t.Helper()
	eventually(t, fmt.Sprintf("container %s of %s/%s runs", container, namespace, pod), func(ctx context.Context) error {
		p, err := getPod(ctx, namespace, pod)
		if err != nil {
			return err
		}
		if s := status(p, container); s.State.Running == nil || !s.Ready {
			return fmt.Errorf("it is %+v", s.State)
		}
		return nil
	})
}

// restarts returns the total restart count of a pod's containers.
func restarts(t *testing.T, namespace, pod string) int32 {
	t.Helper()
	p, err := getPod(t.Context(), namespace, pod)
	if err != nil {
		t.Fatal(err)
	}
	var sum int32
	for _, s := range statuses(p) {
		sum += s.RestartCount
	}
	return sum
}

// listensOnAll reports whether a port, written as in /proc/net/tcp, is bound to all addresses in a
// pod. It returns an error if the port is not bound.
func listensOnAll(ctx context.Context, namespace, pod, container, port string) (bool, error) {
	const listening = "0A" // TCP_LISTEN
	table, err := run(ctx, namespace, pod, container, "cat", "/proc/net/tcp", "/proc/net/tcp6")
	if err != nil {
		return false, err
	}
	for line := range strings.Lines(table) {
		fields := strings.Fields(line)
		if len(fields) < 4 || fields[3] != listening {
			continue
		}
		if address, ok := strings.CutSuffix(fields[1], port); ok {
			return strings.Trim(address, "0") == "", nil
		}
	}
	return false, errors.New("the port is not bound")
}

// A transcript streams a container's log, which would be lost when the pod is deleted.
type transcript struct {
	mutex sync.Mutex
	text  strings.Builder
	ended chan struct{}
}

// follow starts a transcript.
func follow(t *testing.T, namespace, pod, container string) *transcript {
	t.Helper()
	stream, err := testCluster.clientset.CoreV1().Pods(namespace).GetLogs(pod, &corev1.PodLogOptions{Container: container, Follow: true}).Stream(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	followed := &transcript{ended: make(chan struct{})}
	go func() {
		defer close(followed.ended)
		defer stream.Close()
		_, _ = io.Copy(followed, stream) // ends when the container does
	}()
	return followed
}

// Write appends to the transcript.
func (f *transcript) Write(p []byte) (int, error) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.text.Write(p)
}

// String returns the log so far.
func (f *transcript) String() string {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.text.String()
}
