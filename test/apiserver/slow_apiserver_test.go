package apiserver

import (
	"net/http"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/audit"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// distant proxies the API server, and delays each ConfigMap beyond the webhook's timeout.
type distant struct{ http.RoundTripper }

func (d distant) RoundTrip(r *http.Request) (*http.Response, error) {
	if strings.Contains(r.URL.Path, "/configmaps/") {
		time.Sleep(2 * surroundings.Moment)
	}
	return d.RoundTripper.RoundTrip(r)
}

func TestAuditWaitsForSlowConfigMaps(t *testing.T) {
	namespace := newNamespace(t, inMesh, nil)
	for _, name := range []string{"first", "second"} {
		object := &corev1.ConfigMap{ObjectMeta: named(namespace, name), Data: map[string]string{"KAFKA_CFG_" + strings.ToUpper(name): "here"}}
		if err := plane.client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
	config := rest.CopyConfig(plane.config)
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return distant{next} })
	cluster, err := audit.Read(t.Context(), config, audit.Names{RootNamespace: meshNamespace})
	if err != nil {
		t.Fatal(err)
	}
	pod, err := document.ParseJSON([]byte(`{"kind": "Pod", "apiVersion": "v1", "metadata": {"name": "kafka-0", "namespace": "` + namespace + `"}, "spec": {"containers": [
		{"name": "kafka", "image": "bitnami/kafka:3.9.0", "envFrom": [{"configMapRef": {"name": "first"}}, {"configMapRef": {"name": "second"}}]}]}}`))
	if err != nil {
		t.Fatal(err)
	}
	process := workload.Recognise(t.Context(), pod, "", cluster).Processes[0]
	for _, name := range []string{"first", "second"} {
		if setting, ok := process.Property(name); !ok || setting.Value != "here" {
			t.Errorf("%s is %+v, %t", name, setting, ok)
		}
	}
}
