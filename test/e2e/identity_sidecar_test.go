package e2e

// Proves: internal/meshid/proxyheader internal/network/sidecarscope links/header.go

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"

	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A Sidecar takes effect on a running broker, and so does its fix, so one start of one node shows both.
func TestSidecarIngressStopsTheIdentityHeader(t *testing.T) {
	namespace := newNamespace(t, with)
	g := layout{brokers: 1, accounts: []string{nodes}}.apply(t, namespace)
	g.ready(t)
	const reason = "principal-builder/sidecar-ingress"
	canConnect, audit := "can-connect -n "+namespace+" "+nodes+"-client "+g.bootstrap[0], "audit --fail-on never -n "+namespace

	// Only the super user may create a topic, so this shows that the identity arrives.
	works := func(topic string) {
		t.Helper()
		eventually(t, "creating topic "+topic, func(ctx context.Context) error {
			c := g.client(t, nodes)
			defer c.Close()
			created, err := kadm.NewClient(c).CreateTopic(ctx, 1, 1, nil, topic)
			if errors.Is(created.Err, kerr.TopicAlreadyExists) {
				return nil
			}
			return errors.Join(err, created.Err)
		})
		if _, err := liveCommand(t.Context(), t, canConnect, 0, g.principal(nodes)); err != nil {
			t.Error(err)
		}
		if report, err := liveCommand(t.Context(), t, audit, 0); err != nil || strings.Contains(report, reason) {
			t.Errorf("the audit reports a Sidecar, or fails: %v", err)
		}
	}
	works("before")

	listeners := []string{`{"port": {"number": 9404, "protocol": "HTTP", "name": "http-metrics"}, "defaultEndpoint": "127.0.0.1:9404"}`}
	sidecar := decode(t, namespace, strings.NewReader(`{"apiVersion": "networking.istio.io/v1", "kind": "Sidecar", "metadata": {"name": "metrics"},
		"spec": {"workloadSelector": {"labels": {"app": "kafka"}}, "ingress": [`+listeners[0]+`]}}`))[0]
	create(t, sidecar)
	broker := &attackTarget{securedCluster: g}
	eventually(t, "the broker rejects a new connection", func(context.Context) error { return not(broker.attempt(g, nodes, 9092, request())) })
	waitForLog(t, namespace, g.pods[0], "kafka", `Refused a connection from 127\.0\.0\.6: no-header`)
	const advice = "{port: {number: 9092, protocol: TCP, name: tcp-9092}}"
	if _, err := liveCommand(t.Context(), t, canConnect, 1, "Sidecar "+namespace+"/metrics", advice); err != nil {
		t.Error(err)
	}
	if _, err := liveCommand(t.Context(), t, audit, 0, "Sidecar "+namespace+"/metrics", reason); err != nil {
		t.Error(err)
	}

	for _, port := range identityPorts {
		listeners = append(listeners, fmt.Sprintf(`{"port": {"number": %d, "protocol": "TCP", "name": "tcp-%[1]d"}}`, port))
	}
	fix := `{"spec": {"ingress": [` + strings.Join(listeners, ", ") + `]}}`
	if err := testCluster.Patch(t.Context(), sidecar, client.RawPatch(types.MergePatchType, []byte(fix))); err != nil {
		t.Fatal(err)
	}
	works("after")
	if n := restarts(t, namespace, g.pods[0]); n > 0 {
		t.Errorf("the broker restarted %d times", n)
	}
}
