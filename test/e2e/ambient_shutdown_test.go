package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

const (
	// The log lines of a terminating pilot-agent, which counts connections once a second.
	proxyWaits = "There are still 1 active connections"
	proxyExits = "There are no more active connections"
	// waitingRounds is more counts than a sidecar with the filter needs to close a tunnel.
	waitingRounds = 20

	idleTunnelRule = "mesh/proxy-waits-for-idle-tunnel"
)

// idleTunnelSteps run in this order on a broker without mesh identity that opts out of the chart's filter.
var idleTunnelSteps = []hboneStep{
	{"Delete a broker that has opted out of closing idle tunnels", (*securedCluster).waitsForIdleTunnel,
		"the webhook warns with `" + idleTunnelRule + "`; after the broker's exit, the sidecar runs until the client closes the tunnel"},
	{"The same with `shutdownOrder.closeIdleTunnels`", (*securedCluster).chartClosesIdleTunnels,
		"no warning; the tunnel is closed, and the sidecar exits by itself"},
	{"The same with the filter from `sluice companions`", (*securedCluster).companionClosesIdleTunnels, "the same"},
}

// warnsOfIdleTunnels reports whether the webhook warns about a copy of the broker's pod.
func (g *securedCluster) warnsOfIdleTunnels(ctx context.Context) (bool, error) {
	set := &appsv1.StatefulSet{}
	if err := testCluster.Get(ctx, client.ObjectKey{Namespace: g.namespace, Name: "kafka"}, set); err != nil {
		return false, err
	}
	pod := &corev1.Pod{ObjectMeta: set.Spec.Template.ObjectMeta, Spec: set.Spec.Template.Spec}
	pod.Namespace, pod.Name = g.namespace, "kafka-1"
	warned.take()
	err := testCluster.Create(ctx, pod, client.DryRunAll)
	return strings.Contains(strings.Join(warned.take(), "\n"), idleTunnelRule), err
}

func (g *securedCluster) expectWarning(t *testing.T, want bool) {
	t.Helper()
	eventually(t, "the webhook's warnings", func(ctx context.Context) error {
		got, err := g.warnsOfIdleTunnels(ctx)
		if err == nil && got != want {
			err = fmt.Errorf("%s is reported: %t", idleTunnelRule, got)
		}
		return err
	})
}

// stopBroker deletes the broker's pod, waits for a clean shutdown, and returns the sidecar's log.
func (g *securedCluster) stopBroker(t *testing.T) *transcript {
	t.Helper()
	broker, sidecar := follow(t, g.namespace, g.pods[0], "kafka"), follow(t, g.namespace, g.pods[0], proxy)
	if err := testCluster.Delete(t.Context(), object("v1", "Pod", g.namespace, g.pods[0])); err != nil {
		t.Fatal(err)
	}
	broker.endsWith(t, "shut down completed")
	return sidecar
}

// endsWith waits for the container to exit, and checks that it logged a text.
func (f *transcript) endsWith(t *testing.T, text string) {
	t.Helper()
	select {
	case <-f.ended:
		if !strings.Contains(f.String(), text) {
			t.Fatalf("the container did not log %q:\n%s", text, tail(f.String(), 10))
		}
	case <-time.After(waitTimeout):
		t.Fatalf("the container is still running:\n%s", tail(f.String(), 10))
	}
}

// replaced waits for the sidecar to exit by itself, and for the next broker to start.
func (g *securedCluster) replaced(t *testing.T, sidecar *transcript) {
	t.Helper()
	sidecar.endsWith(t, proxyExits)
	eventually(t, "a new pod", func(ctx context.Context) error {
		pod, err := getPod(ctx, g.namespace, g.pods[0])
		if err == nil && pod.DeletionTimestamp != nil {
			err = errors.New("the old one is terminating")
		}
		return err
	})
	g.ready(t)
}

func (g *securedCluster) waitsForIdleTunnel(t *testing.T) {
	g.expectWarning(t, true)
	ambient := g.overHBONE(t)
	ambient.tunnels[bob].Close()
	ambient.open(t, alice, filtered).Close()
	sidecar := g.stopBroker(t)
	before := strings.Count(sidecar.String(), proxyWaits)
	eventually(t, "the sidecar keeps waiting", func(context.Context) error {
		if rounds := strings.Count(sidecar.String(), proxyWaits) - before; rounds < waitingRounds {
			return fmt.Errorf("it has counted the tunnel %d times:\n%s", rounds, tail(sidecar.String(), 5))
		}
		return nil
	})
	ambient.tunnels[alice].Close()
	g.replaced(t, sidecar)
}

func (g *securedCluster) chartClosesIdleTunnels(t *testing.T) {
	t.Cleanup(func() {
		if _, err := sluice(context.Background(), installation()...); err != nil {
			t.Error(err)
		}
	})
	if _, err := sluice(t.Context(), append(installation(), "--set", "shutdownOrder.closeIdleTunnels=true")...); err != nil {
		t.Fatal(err)
	}
	g.closesIdleTunnels(t)
}

func (g *securedCluster) companionClosesIdleTunnels(t *testing.T) {
	g.expectWarning(t, true)
	manifests, err := json.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": append(listOf(g.brokerObjects(t, false)),
		map[string]any{"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": g.namespace, "labels": map[string]any{"istio-injection": "enabled"}}})})
	file := filepath.Join(t.TempDir(), "kafka.json")
	if err := errors.Join(err, os.WriteFile(file, manifests, 0o600)); err != nil {
		t.Fatal(err)
	}
	generated, err := sluice(t.Context(), "companions", file)
	if err != nil {
		t.Fatal(err)
	}
	for _, each := range decode(t, g.namespace, strings.NewReader(generated)) {
		if each.GetKind() == "EnvoyFilter" {
			create(t, each)
		}
	}
	g.closesIdleTunnels(t)
}

func (g *securedCluster) closesIdleTunnels(t *testing.T) {
	g.expectWarning(t, false)
	g.proxyHas(t, "config_dump?resource=dynamic_listeners", `"idle_timeout": "5s"`)
	ambient := g.overHBONE(t)
	silent := ambient.open(t, alice, filtered)
	// This tunnel becomes idle after the other connection has become silent.
	ambient.open(t, bob, filtered).Close()
	eventually(t, "the sidecar closes the idle tunnel", func(context.Context) error {
		if ambient.tunnels[bob].Err() == nil {
			return errors.New("it is open")
		}
		return nil
	})
	if err := exchange(silent, request()); err != nil {
		t.Fatalf("the silent connection: %v", err)
	}
	g.replaced(t, g.stopBroker(t))
}
