package e2e

// Proves: mutators/resource_identity.go mutators/resource_identity_strimzi.go mutators/resource_identity_strimzi_support.go mutators/principal_builder_operator.go catalogue/distributions/strimzi-kafka.yaml

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
)

func TestMeshIdentityOnSimulatedStrimzi(t *testing.T) {
	operated{resource: "strimzi-resource.yaml", pods: "strimzi-pods.yaml", port: 9091, configure: asStrimzi, migrate: migrateStrimzi}.proves(t,
		prove(t, identities, "Strimzi (**simulated**): one listener uses mesh identity, and the operator's clients keep their certificates"))
}

// migrateStrimzi runs inject in the documented phases, and leaves the resource in phase moved. No
// User Operator runs here, so only the order of the steps is checked.
func migrateStrimzi(t *testing.T, namespace string, resource *unstructured.Unstructured) *unstructured.Unstructured {
	t.Helper()
	for _, step := range []struct {
		phase             string
		pattern, listener bool
	}{{"moving", false, false}, {"plaintext", true, false}, {"moving", true, true}, {"moved", true, true}} {
		if err := unstructured.SetNestedField(resource.Object, step.phase, "spec", "kafka", "template", "pod", "metadata", "annotations", "sluice.dev/identity-phase"); err != nil {
			t.Fatal(err)
		}
		resource = withIdentity(t, namespace, []*unstructured.Unstructured{resource})[0]
		text := fmt.Sprint(resource.Object)
		if strings.Contains(text, "STRIMZI_IGNORED_USERS_PATTERN") != step.pattern || strings.Contains(text, "ssl.engine.factory.class") != step.listener || strings.Contains(text, "ANONYMOUS") {
			t.Fatalf("in phase %s, inject wrote %s", step.phase, text)
		}
	}
	return resource
}

// asStrimzi simulates the broker config that Strimzi 1.2 generates. Its config provider for Secrets
// reads a directory here.
func asStrimzi(t *testing.T, c *configuration, resource *unstructured.Unstructured) {
	t.Helper()
	c.add("config.providers=strimzienv,strimzisecrets")
	c.add("config.providers.strimzienv.class=org.apache.kafka.common.config.provider.EnvVarConfigProvider")
	c.add("config.providers.strimzienv.param.allowlist.pattern=.*")
	c.add("config.providers.strimzisecrets.class=org.apache.kafka.common.config.provider.DirectoryConfigProvider")
	c.add("sasl.enabled.mechanisms=")
	present := func(listener string) {
		c.add("listener.name.%s.ssl.keystore.certificate.chain=${strimzisecrets:/certificates:pair.pem}", listener)
		c.add("listener.name.%s.ssl.keystore.key=${strimzisecrets:/certificates:pair.pem}", listener)
		c.add("listener.name.%s.ssl.keystore.type=PEM", listener)
	}
	c.listen("controlplane-9090", 9090, "SSL")
	c.listen("replication-9091", 9091, "SSL")
	for _, own := range []string{"controlplane-9090", "replication-9091"} {
		present(own)
		c.add("listener.name.%s.ssl.truststore.certificates=${strimzisecrets:/certificates:ca.pem}", own)
		c.add("listener.name.%s.ssl.truststore.type=PEM", own)
		c.add("listener.name.%s.ssl.client.auth=required", own)
	}
	c.among("controlplane-9090", 9090, "replication-9091")
	described, _, err := unstructured.NestedSlice(resource.Object, "spec", "kafka", "listeners")
	if err != nil || len(described) == 0 {
		t.Fatalf("the resource has no listeners: %v", err)
	}
	for _, one := range described {
		listener := one.(map[string]any)
		port := numberIn(t, listener, "port")
		protocol, name := "PLAINTEXT", fmt.Sprintf("%s-%d", listener["name"], port)
		if listener["tls"] == true {
			protocol = "SSL"
			present(name)
		}
		c.listen(name, port, protocol)
		given, _, _ := unstructured.NestedStringMap(listener, "authentication", "listenerConfig")
		for _, property := range slices.Sorted(maps.Keys(given)) {
			c.add("listener.name.%s.%s=%s", name, property, given[property])
		}
	}
	config, _, _ := unstructured.NestedStringMap(resource.Object, "spec", "kafka", "config")
	for _, property := range slices.Sorted(maps.Keys(config)) {
		c.add("%s=%s", property, config[property])
	}
}
