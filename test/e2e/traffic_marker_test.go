package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"strconv"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/wait"
)

// A marker is a Service whose port changes after each scenario's objects are written. kube-proxy and
// istiod pass on all changes that they have seen at once, so whatever has the new port also has the
// scenario's objects. Without it, a scenario could pass on the previous one's config.
type marker struct {
	port int
	// admins has a connection to the admin interface of each pod's Envoy.
	admins map[string]*http.Client
}

func startMarker(t *testing.T) *marker {
	t.Helper()
	apply(t, markerNamespace, "traffic-marker.yaml", map[string]any{"Version": kafkaNewest})
	running(t, markerNamespace, "marker", "marker")
	m := &marker{port: 20000, admins: map[string]*http.Client{}}
	t.Cleanup(func() {
		for _, admin := range m.admins {
			admin.CloseIdleConnections()
		}
	})
	return m
}

// propagate waits until the node and the proxies of these pods have all earlier changes.
func (m *marker) propagate(t *testing.T, pods []*corev1.Pod) {
	t.Helper()
	m.port++
	service := object("v1", "Service", markerNamespace, "marker")
	service.SetAnnotations(map[string]string{"networking.istio.io/exportTo": "*"})
	service.Object["spec"] = map[string]any{
		"selector": map[string]any{"app": "marker"},
		// A new name makes the port wait for a new EndpointSlice, like those of the scenario.
		"ports": []any{map[string]any{"name": fmt.Sprintf("tcp-%d", m.port), "port": int64(m.port), "targetPort": int64(7000)}},
	}
	put(t, service)
	address, port := "marker."+markerNamespace+".svc", strconv.Itoa(m.port)
	soon(t, "kube-proxy has the marker", func(ctx context.Context) error {
		_, err := run(ctx, markerNamespace, "marker", "marker", "timeout", "0.3", "nc", "-z", address, port)
		return err
	})
	for _, pod := range pods {
		if !hasProxy(pod) {
			continue
		}
		// Listeners are pushed last, but a gateway has none for a Service.
		page, sign := "listeners", "_"+port+"::"
		if pod.Labels["app"] == gatewayDeployment {
			page, sign = "clusters", "outbound|"+port+"|"
		}
		soon(t, "the proxy of "+pod.Name+" has the marker", func(ctx context.Context) error {
			text, err := m.ask(ctx, pod, page)
			if err == nil && !strings.Contains(text, sign) {
				err = errors.New("not yet")
			}
			return err
		})
	}
}

// ask returns a page of the admin interface of a pod's Envoy.
func (m *marker) ask(ctx context.Context, pod *corev1.Pod, page string) (string, error) {
	if m.admins[pod.Name] == nil {
		m.admins[pod.Name] = &http.Client{Transport: &http.Transport{DialContext: func(_ context.Context, _, address string) (net.Conn, error) {
			return dial(pod.Namespace, pod.Name, pod.Spec.Containers[0].Name, address)
		}}}
	}
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://127.0.0.1:15000/"+page, nil)
	if err != nil {
		return "", err
	}
	response, err := m.admins[pod.Name].Do(request)
	if err != nil {
		return "", err
	}
	defer response.Body.Close()
	text, err := io.ReadAll(response.Body)
	return string(text), err
}

// soon is eventually for what takes a fraction of a second, and is awaited hundreds of times.
func soon(t *testing.T, what string, ask func(ctx context.Context) error) {
	t.Helper()
	var last error
	err := wait.PollUntilContextTimeout(t.Context(), 100*time.Millisecond, 20*time.Second, true, func(ctx context.Context) (bool, error) {
		last = ask(ctx)
		return last == nil, nil
	})
	if err != nil {
		t.Fatalf("%s: %v", what, errors.Join(last, err))
	}
}
