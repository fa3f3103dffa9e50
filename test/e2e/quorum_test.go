package e2e

// Proves: mutators/quorum_*.go

import (
	"context"
	"testing"
)

// If sidecars forward to localhost, ZooKeeper's peers cannot reach the election port, which is
// bound to the pod IP.
func TestZooKeeperElectsALeaderWhereTheProxyDeliversToLocalhost(t *testing.T) {
	claim := prove(t, quorums, "ZooKeeper elects a leader when sidecars forward to localhost (`inboundTrafficPolicy: LOCALHOST`)")
	for _, version := range zooKeeperVersions(t) {
		t.Run(version, func(t *testing.T) {
			deliverToLocalhost(t)
			claim.ran("ZooKeeper " + version)

			claim.half(t, without, "no quorum: `EOFException` at `QuorumCnxManager$RecvWorker`, and nothing listens on `127.0.0.1:3888`", func(t *testing.T, namespace string) {
				zooKeeperQuorum(t, namespace, version, true)
				// The server with the lowest ID waits for the others to connect. Its sidecar
				// accepts their connections but cannot deliver them.
				waitForLog(t, namespace, zooKeepers[0], "zookeeper", `Have smaller server identifier, so dropping the connection`)
				for _, pod := range zooKeepers[1:] {
					waitForLog(t, namespace, pod, "zookeeper", `(?s)Connection broken for id \d.*java\.io\.EOFException.*RecvWorker\.run`)
				}
				for _, pod := range zooKeepers {
					if mode, err := mode(t.Context(), namespace, pod); err != nil || mode != "" {
						t.Errorf("%s is %q, %v", pod, mode, err)
					}
				}
			})
			claim.half(t, with, "a leader and two followers", func(t *testing.T, namespace string) {
				zooKeeperQuorum(t, namespace, version, true)
				elected(t, namespace, zooKeepers)
				boundToAll(t, namespace)
			})
		})
	}
}

// If sidecars forward to the pod IP, binding to all addresses is unnecessary and must be harmless.
func TestZooKeeperElectsALeaderWhereTheProxyDeliversToThePod(t *testing.T) {
	claim := prove(t, quorums, "The patch is harmless when sidecars forward to the pod IP")
	for _, version := range zooKeeperVersions(t) {
		t.Run(version, func(t *testing.T) {
			claim.ran("ZooKeeper " + version)
			claim.half(t, without, "a leader and two followers", func(t *testing.T, namespace string) {
				zooKeeperQuorum(t, namespace, version, false)
				elected(t, namespace, zooKeepers)
			})
			claim.half(t, with, "a leader and two followers, with the election port bound to all addresses", func(t *testing.T, namespace string) {
				zooKeeperQuorum(t, namespace, version, false)
				elected(t, namespace, zooKeepers)
				boundToAll(t, namespace)
			})
		})
	}
}

// zooKeeperQuorum starts three servers, and waits until their sidecars are ready and forward as
// configured.
func zooKeeperQuorum(t *testing.T, namespace, version string, localhost bool) {
	t.Helper()
	apply(t, namespace, "zookeeper.yaml", map[string]any{"Version": version, "Replicas": 3})
	for _, pod := range zooKeepers {
		meshed(t, namespace, pod)
		delivering(t, namespace, pod, 3888, localhost)
	}
}

func boundToAll(t *testing.T, namespace string) {
	t.Helper()
	for _, pod := range zooKeepers {
		eventually(t, "the election port of "+pod, func(ctx context.Context) error {
			all, err := listensOnAll(ctx, namespace, pod, "zookeeper", electionPort)
			if err == nil && !all {
				t.Fatalf("the election port of %s is bound to one address", pod)
			}
			return err
		})
	}
}
