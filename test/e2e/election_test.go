package e2e

// Proves: companions/envoyfilter.go

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/yaml"
)

// leading is the first class that a ZooKeeper server uses after winning an election. Its
// constructor binds the follower port.
const leading = "org.apache.zookeeper.server.quorum.Leader"

// withVersion sets the Istio version, which a proxy built from source does not report. The
// generated EnvoyFilter applies only from 1.28.
const withVersion = `{"proxyMetadata": {"ISTIO_META_ISTIO_VERSION": "1.31.1"}}`

const (
	followerDials  = `Successfully connected to leader`
	followerCutOff = `(?s)Exception when following the leader.{0,20}java\.io\.EOFException`
)

// Followers connect immediately, but the new leader binds its port a moment later. Without a mesh
// they are refused and retry; in a mesh the sidecar accepts the connection. The test suspends the
// leader to make this race deterministic.
func TestAnElectionOutlastsALateLeader(t *testing.T) {
	claim := prove(t, quorums, "ZooKeeper needs only one election when the leader binds its port after a follower has connected")
	version := zooKeeperVersions(t)[0]
	claim.ran("ZooKeeper " + version)
	claim.half(t, without, "the sidecar accepts and then closes the follower's connection (`Exception when following the leader … EOFException`), and the leader times out: "+
		"`Timeout while waiting for epoch from quorum`", func(t *testing.T, namespace string) {
		leader, _ := electLate(t, namespace, version)
		waitForLog(t, namespace, zooKeepers[0], "zookeeper", followerCutOff)
		if err := leader.release(); err != nil {
			t.Fatal(err)
		}
		waitForLog(t, namespace, zooKeepers[1], "zookeeper", `Timeout while waiting for epoch from quorum`)
		elected(t, namespace, zooKeepers[:2])
	})
	claim.half(t, with, "with the EnvoyFilter from `sluice companions`, the sidecar retries until the leader listens", func(t *testing.T, namespace string) {
		applyCompanions(t, namespace, "zookeeper.yaml", quorumOf(version))
		leader, follower := electLate(t, namespace, version)
		if err := leader.release(); err != nil {
			t.Fatal(err)
		}
		elected(t, namespace, zooKeepers[:2])
		if output := follower.String(); strings.Contains(output, "Exception when following the leader") {
			t.Errorf("the follower was cut off:\n%s", tail(output, 60))
		}
	})
}

func quorumOf(version string) map[string]any {
	return map[string]any{"Version": version, "Replicas": 3, "JVM": debugged, "Proxy": withVersion}
}

// electLate lets two of three servers elect the second, and suspends it before it binds the
// follower port. It returns once the follower has connected.
func electLate(t *testing.T, namespace, version string) (leader *debugger, follower *transcript) {
	t.Helper()
	apply(t, namespace, "zookeeper.yaml", quorumOf(version))
	for _, pod := range zooKeepers[:2] {
		meshed(t, namespace, pod)
	}
	leader = attach(t, namespace, zooKeepers[1], "zookeeper")
	first := attach(t, namespace, zooKeepers[0], "zookeeper")
	follower = follow(t, namespace, zooKeepers[0], "zookeeper")
	if err := errors.Join(leader.holdAt(leading), leader.start(), first.release(), leader.held()); err != nil {
		t.Fatal(err)
	}
	// The sidecar's retries are limited.
	err := wait.PollUntilContextTimeout(t.Context(), 20*time.Millisecond, waitTimeout, true, func(context.Context) (bool, error) {
		return strings.Contains(follower.String(), followerDials), nil
	})
	if err != nil {
		t.Fatalf("the follower has not connected: %v\n%s", err, tail(follower.String(), 60))
	}
	return leader, follower
}

// applyCompanions creates the companion objects for a manifest.
func applyCompanions(t *testing.T, namespace, manifest string, values map[string]any) {
	t.Helper()
	directory := t.TempDir()
	for name, objects := range map[string][]any{
		"manifest.yaml": listOf(render(t, namespace, manifest, values)),
		"mesh.yaml": append(listOf(render(t, namespace, "mesh.yaml", nil)), map[string]any{
			"apiVersion": "v1", "kind": "Namespace", "metadata": map[string]any{"name": namespace, "labels": map[string]any{"istio-injection": "enabled"}},
		}),
	} {
		text, err := yaml.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": objects})
		if err == nil {
			err = os.WriteFile(filepath.Join(directory, name), text, 0o600)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	written, err := sluice(t.Context(), "companions", "--context", filepath.Join(directory, "mesh.yaml"), filepath.Join(directory, "manifest.yaml"))
	if err != nil {
		t.Fatal(err)
	}
	companions := decode(t, namespace, strings.NewReader(written))
	if len(companions) == 0 {
		t.Fatal("Sluice writes nothing")
	}
	for _, object := range companions {
		create(t, object)
	}
}
