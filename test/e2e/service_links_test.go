package e2e

// Proves: mutators/service_links.go workload/servicelinks.go

import (
	"strings"
	"testing"
)

// For a Service named kafka, the kubelet sets KAFKA_PORT and similar variables. The official image
// reads them as broker config, and then ignores its default config.
func TestServiceLinksDoNotBreakBrokers(t *testing.T) {
	claim := prove(t, settings, "A broker from the official image starts alongside a Service named `kafka`")
	for _, version := range versions(t, kafkaNewest, kafkaOnZooKeeper) {
		t.Run(version, func(t *testing.T) {
			claim.ran("Kafka " + version)
			values := map[string]any{"Version": version}
			claim.half(t, without, "it exits with 1: `KAFKA_PORT` and similar variables replace the image's default config", func(t *testing.T, namespace string) {
				apply(t, namespace, "kafka-defaults.yaml", values)
				meshed(t, namespace, "kafka")
				waitForLog(t, namespace, "kafka", "kafka", `ConfigException: Missing required configuration`)
				exited(t, namespace, "kafka", "kafka", 1)
			})
			claim.half(t, with, "it starts with the image's default config", func(t *testing.T, namespace string) {
				apply(t, namespace, "kafka-defaults.yaml", values)
				meshed(t, namespace, "kafka")
				waitForLog(t, namespace, "kafka", "kafka", kraftStarted)
				environment, err := run(t.Context(), namespace, "kafka", "kafka", "cat", "/proc/1/environ")
				if err != nil || strings.Contains(environment, "KAFKA_PORT=") {
					t.Errorf("the broker's environment, %v: %q", err, environment)
				}
			})
		})
	}
}
