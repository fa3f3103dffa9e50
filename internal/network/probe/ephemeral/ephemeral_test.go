package ephemeral

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"
)

func podOf(t *testing.T, text string) *corev1.Pod {
	t.Helper()
	var pod corev1.Pod
	if err := yaml.UnmarshalStrict([]byte(text), &pod); err != nil {
		t.Fatal(err)
	}
	return &pod
}

func TestProbeRunsAsTheClientsUser(t *testing.T) {
	for _, test := range []struct{ pod, container, want, assumed string }{
		{`spec: {securityContext: {runAsUser: 5, runAsGroup: 6}, containers: [{name: app, securityContext: {runAsUser: 1337}}]}`, "", "1337:6", ""},
		{`{spec: {containers: [{name: app}]}, status: {containerStatuses: [{name: app, user: {linux: {uid: 0, gid: 1337}}}]}}`, "", "0:1337", ""},
		{`spec: {containers: [{name: istio-proxy, securityContext: {runAsUser: 1337}}, {name: app}]}`, "", "65532:65532", "container app does not run as user 1337"},
		{`spec: {initContainers: [{name: istio-proxy}], containers: [{name: app, securityContext: {runAsUser: 7}}]}`, "", "7:65532", "does not run as group 1337"},
		{`{metadata: {annotations: {ambient.istio.io/redirection: enabled}}, spec: {containers: [{name: app}]}}`, "", "65532:65532", ""},
		{`spec: {securityContext: {runAsUser: 5, runAsGroup: 6}, containers: [{name: a}, {name: b, securityContext: {runAsUser: 8}}]}`, "b", "8:6", ""},
		{`spec: {securityContext: {runAsUser: 5, runAsGroup: 6}, containers: [{name: a}, {name: b, securityContext: {runAsUser: 8}}]}`, "", "5:6", "runs in container a"},
	} {
		var result Result
		container := newContainer(podOf(t, test.pod), &Request{Container: test.container}, &result)
		security, assumed := container.SecurityContext, strings.Join(result.Assumptions, "; ")
		if got := fmt.Sprint(*security.RunAsUser, ":", *security.RunAsGroup); got != test.want || !strings.Contains(assumed, test.assumed) || (assumed == "") != (test.assumed == "") {
			t.Errorf("%s: runs as %s and assumes %q, want %s and %q", test.pod, got, assumed, test.want, test.assumed)
		}
		if *security.RunAsNonRoot != (*security.RunAsUser != 0) || container.VolumeMounts != nil || container.Env != nil || container.TargetContainerName != "" {
			t.Errorf("%s: the container is %+v", test.pod, container)
		}
	}
}

func TestProbeHasASeccompProfileThatTheSCCAllows(t *testing.T) {
	const onOpenShift = `metadata: {annotations: {openshift.io/scc: some}}, `
	for pod, want := range map[string]corev1.SeccompProfileType{
		`spec: {containers: [{name: app}]}`:                                                                     corev1.SeccompProfileTypeRuntimeDefault,
		onOpenShift + `spec: {containers: [{name: app}]}`:                                                       "",
		onOpenShift + `spec: {containers: [{name: app, securityContext: {seccompProfile: {type: Localhost}}}]}`: corev1.SeccompProfileTypeLocalhost,
	} {
		profile := newContainer(podOf(t, "{"+pod+"}"), &Request{}, &Result{}).SecurityContext.SeccompProfile
		if got := cmp.Or(profile, &corev1.SeccompProfile{}).Type; got != want {
			t.Errorf("%s: got %q, want %q", pod, got, want)
		}
	}
}

// fakeAPI serves the pod shop/cart-1 and its replica cart-2.
type fakeAPI struct {
	phase, replicaPhase corev1.PodPhase
	// denial is the message with which the patch is forbidden.
	denial       string
	logForbidden bool
	state        corev1.ContainerState
	log          string

	added *corev1.EphemeralContainer
}

func (f *fakeAPI) pod(t *testing.T, name string) *corev1.Pod {
	t.Helper()
	pod := podOf(t, `{apiVersion: v1, kind: Pod, metadata: {namespace: shop, ownerReferences: [{uid: set, controller: true}]}, spec: {containers: [{name: app}]}}`)
	pod.Name, pod.Status.Phase = name, cmp.Or(f.phase, corev1.PodRunning)
	if name == "cart-2" {
		pod.Status.Phase = f.replicaPhase
	}
	if f.added != nil {
		pod.Status.EphemeralContainerStatuses = []corev1.ContainerStatus{{Name: f.added.Name, State: f.state}}
	}
	return pod
}

func (f *fakeAPI) start(t *testing.T) *Cluster {
	t.Helper()
	mux := http.NewServeMux()
	handle := func(pattern string, respond func(http.ResponseWriter, *http.Request) any) {
		mux.HandleFunc(pattern, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("Content-Type", "application/json")
			body := respond(w, r)
			if text, ok := body.(string); ok {
				_, _ = io.WriteString(w, text)
			} else if err := json.NewEncoder(w).Encode(body); err != nil {
				t.Error(err)
			}
		})
	}
	const pods = "/api/v1/namespaces/shop/pods"
	handle("GET "+pods, func(http.ResponseWriter, *http.Request) any {
		return corev1.PodList{Items: []corev1.Pod{*f.pod(t, "cart-1"), *f.pod(t, "cart-2")}}
	})
	handle("GET "+pods+"/{name}", func(_ http.ResponseWriter, r *http.Request) any { return f.pod(t, r.PathValue("name")) })
	handle("GET "+pods+"/{name}/log", func(http.ResponseWriter, *http.Request) any { return f.log })
	handle("PATCH "+pods+"/{name}/ephemeralcontainers", func(w http.ResponseWriter, r *http.Request) any {
		var patch corev1.Pod
		if f.denial != "" || json.NewDecoder(r.Body).Decode(&patch) != nil {
			w.WriteHeader(http.StatusForbidden)
			return fmt.Sprintf(`{"apiVersion": "v1", "kind": "Status", "status": "Failure", "reason": "Forbidden", "code": 403, "message": %q}`, f.denial)
		}
		f.added = &patch.Spec.EphemeralContainers[0]
		return f.pod(t, r.PathValue("name"))
	})
	handle("POST /apis/authorization.k8s.io/v1/selfsubjectaccessreviews", func(http.ResponseWriter, *http.Request) any {
		return fmt.Sprintf(`{"status": {"allowed": %t}}`, !f.logForbidden)
	})
	handle("GET /apis/admissionregistration.k8s.io/v1/mutatingwebhookconfigurations/installed", func(http.ResponseWriter, *http.Request) any {
		return `{"apiVersion": "admissionregistration.k8s.io/v1", "kind": "MutatingWebhookConfiguration", "webhooks": [{"clientConfig": {"service": {"namespace": "tools", "name": "hook"}}}]}`
	})
	handle("GET /apis/apps/v1/namespaces/tools/deployments/hook", func(http.ResponseWriter, *http.Request) any {
		return `{"apiVersion": "apps/v1", "kind": "Deployment", "spec": {"template": {"spec": {"containers": [{"image": "sluice:installed"}]}}}}`
	})
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	cluster, err := NewCluster(&rest.Config{Host: server.URL, QPS: -1})
	if err != nil {
		t.Fatal(err)
	}
	return cluster
}

func request() *Request {
	return &Request{Namespace: "shop", Pod: "cart-1", Address: "bus:9092", TLS: true, Image: "sluice:test", Timeout: time.Minute, Started: func(*Result) {}}
}

func exited(code int32, reason string) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: code, Reason: reason}}
}

func TestRunUsesARunningReplica(t *testing.T) {
	api := &fakeAPI{phase: corev1.PodPending, replicaPhase: corev1.PodRunning, state: exited(0, ""), log: `{"format": 1, "bootstrap": {"address": "bus:9092"}}`}
	result, err := api.start(t).Run(t.Context(), request())
	if err != nil {
		t.Fatal(err)
	}
	if result.Pod != "cart-2" || result.Report.Bootstrap.Address != "bus:9092" || !slices.Equal(api.added.Command, []string{"/sluice-wait", "trace", "--tls", "--", "bus:9092"}) {
		t.Errorf("got %+v from %q", result, api.added.Command)
	}
}

func TestErrorsSayWhatToDo(t *testing.T) {
	for _, test := range []struct {
		api   fakeAPI
		added bool
		want  string
	}{
		{fakeAPI{phase: corev1.PodPending}, false, "pod shop/cart-1 is Pending; wait until it runs"},
		{fakeAPI{logForbidden: true}, false, "no container was added; --probe needs get on pods and pods/log"},
		{fakeAPI{denial: `User "ann" cannot patch resource "pods/ephemeralcontainers"`}, false, "patch on pods/ephemeralcontainers, in namespace shop"},
		{fakeAPI{denial: "violates PodSecurity"}, false, "violates PodSecurity; the cluster's admission control"},
		{fakeAPI{state: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ErrImagePull"}}}, true, "cannot pull image sluice:test"},
		{fakeAPI{state: exited(128, "StartError")}, true, "select Sluice's image with --probe-image"},
		{fakeAPI{state: exited(2, "Error"), log: `sluice-wait: unknown command "trace"`}, true, "image sluice:test is too old"},
		{fakeAPI{state: exited(137, "OOMKilled"), log: "\x1b[2J"}, true, "exited with code 137 (OOMKilled ?[2J)"},
		{fakeAPI{state: exited(0, ""), log: "hello"}, true, "not a report"},
	} {
		_, err := test.api.start(t).Run(t.Context(), request())
		if err == nil || !strings.Contains(err.Error(), test.want) || (test.api.added != nil) != test.added {
			t.Errorf("got %v and container %v, want %q", err, test.api.added, test.want)
		}
	}
}

func TestAnAbandonedProbeNamesItsLog(t *testing.T) {
	impatient := request()
	impatient.Timeout = time.Millisecond
	if _, err := new(fakeAPI).start(t).Run(t.Context(), impatient); err == nil || !strings.Contains(err.Error(), "raise --probe-timeout") {
		t.Errorf("after the timeout: %v", err)
	}
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	interrupted := request()
	interrupted.Started = func(*Result) { cancel() }
	_, err := new(fakeAPI).start(t).Run(ctx, interrupted)
	if !errors.Is(err, context.Canceled) || !strings.Contains(err.Error(), "kubectl logs -n shop cart-1 -c sluice-probe-") {
		t.Errorf("after Ctrl-C: %v", err)
	}
}

func TestWebhookImageIsEmptyWithoutAnInstallation(t *testing.T) {
	cluster := new(fakeAPI).start(t)
	for configuration, want := range map[string]string{"installed": "sluice:installed", "absent": ""} {
		if got := cluster.WebhookImage(t.Context(), configuration); got != want {
			t.Errorf("%s: got %q, want %q", configuration, got, want)
		}
	}
}
