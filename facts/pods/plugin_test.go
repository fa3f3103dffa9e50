package pods_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/surroundings"
)

// brokerWithLimits returns a broker that reads limits from a ConfigMap, with extra variables, mount
// fields and container fields.
func brokerWithLimits(variables, mount, container string) string {
	return factstest.PodOf("", fmt.Sprintf(`containers: [{name: kafka, image: "apache/kafka:4.1.0", %s env: [
		{name: KAFKA_SLUICE_CLIENTS_LIMITS, value: /etc/limits/limits.properties}, %s],
		volumeMounts: [{name: limits, mountPath: /etc/limits, %s}]}], volumes: [{name: limits, configMap: {name: limits}}]`, container, variables, mount))
}

const (
	quotas = "{name: KAFKA_CLIENT_QUOTA_CALLBACK_CLASS, value: dev.sluice.kafka.MeshQuotaCallback}"
	limits = "{apiVersion: v1, kind: ConfigMap, metadata: {name: limits}, data: {KEY: \"payments.producer_byte_rate = 5\\n\\npayments/chekout.producer_byte_rate = 5\\nnobody.request_percentage = 5\\npayments = 5\"}}"
	// accounts lists all service accounts of a cluster with two namespaces.
	accounts = `{apiVersion: v1, kind: List, items: [{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: kube-system, uid: a}},
		{apiVersion: v1, kind: ServiceAccount, metadata: {name: default, namespace: payments, uid: b}}, {apiVersion: v1, kind: ServiceAccount, metadata: {name: checkout, namespace: payments, uid: c}}]}`
)

func TestLimitsFileState(t *testing.T) {
	there := strings.Replace(limits, "KEY", "limits.properties", 1)
	for _, test := range []struct{ name, manifest, state, want string }{
		{"file is read", brokerWithLimits(quotas, "", ""), there, "read"},
		{"unknown ConfigMap", brokerWithLimits(quotas, "", ""), "", "unknown"},
		{"the key has another name", brokerWithLimits(quotas, "", ""), strings.Replace(limits, "KEY", "limits", 1), "missing"},
		{"subPath mount", strings.Replace(brokerWithLimits(quotas, "subPath: limits.properties", ""), "mountPath: /etc/limits,", "mountPath: /etc/limits/limits.properties,", 1), there, "frozen"},
		{"built-in quotas", brokerWithLimits("", "", ""), there, "unused"},
		{"third-party quota callback", brokerWithLimits("{name: KAFKA_CLIENT_QUOTA_CALLBACK_CLASS, value: a.B}", "", ""), there, "unused"},
		{"unknown quota callback", brokerWithLimits("{name: KAFKA_CLIENT_QUOTA_CALLBACK_CLASS, valueFrom: {secretKeyRef: {name: a, key: b}}}", "", ""), there, "read"},
		{"no such file", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), there, ""},
	} {
		if got := valuesOf(t, test.manifest, factstest.Described(t, test.state))["limits_file"]; got != test.want {
			t.Errorf("%s: limits_file is %q, want %q", test.name, got, test.want)
		}
	}
}

// noConfigMaps is cluster state without ConfigMaps.
type noConfigMaps struct{ surroundings.Surroundings }

func (noConfigMaps) ConfigMap(context.Context, string, string) (surroundings.ConfigMap, surroundings.Knowledge) {
	return surroundings.ConfigMap{}, surroundings.Absent
}

func TestLimitsConfigMapNotCreatedYet(t *testing.T) {
	state := noConfigMaps{factstest.Described(t, "")}
	optional := strings.Replace(brokerWithLimits(quotas, "", ""), "configMap: {name: limits}", "configMap: {name: limits, optional: true}", 1)
	for manifest, want := range map[string]string{
		optional: "awaited",
		// A subPath mount does not pick up a ConfigMap that is created later.
		strings.Replace(optional, "mountPath: /etc/limits,", "mountPath: /etc/limits, subPath: limits,", 1): "missing",
	} {
		if got := valuesOf(t, manifest, state)["limits_file"]; got != want {
			t.Errorf("limits_file is %q, want %q of %s", got, want, manifest)
		}
	}
}

func TestMissingPluginClass(t *testing.T) {
	const authorizer = "{name: KAFKA_AUTHORIZER_CLASS_NAME, value: dev.sluice.kafka.CountingAuthorizer}"
	for _, test := range []struct{ name, manifest, property, found string }{
		{"a published image", brokerWithLimits(quotas+", "+authorizer, "", ""), "client.quota.callback.class", "no"},
		{"jar on the classpath", brokerWithLimits(authorizer+", {name: CLASSPATH, value: /opt/sluice/sluice-principal.jar}", "", ""), "authorizer.class.name", "unknown"},
		{"built-in class", factstest.PodOf("", "containers: ["+factstest.Kafka+"]"), "", ""},
	} {
		values := valuesOf(t, test.manifest, factstest.Modern)
		if values["plug_in_property"] != test.property || values["plug_in_found"] != test.found {
			t.Errorf("%s: plug_in_property is %q, plug_in_found is %q", test.name, values["plug_in_property"], values["plug_in_found"])
		}
	}
	if got := valuesOf(t, brokerWithLimits(authorizer, "", ""), factstest.Modern)["authorizer"]; got != "org.apache.kafka.metadata.authorizer.StandardAuthorizer" {
		t.Errorf("authorizer is %q", got)
	}
}

func TestClientLimitFacts(t *testing.T) {
	w, _ := factstest.Recognised(t, brokerWithLimits(quotas, "", ""))
	state := factstest.Described(t, strings.Replace(limits, "KEY", "limits.properties", 1)+"\n---\n"+accounts)
	var got []string
	for _, sheet := range policies.Facts(t.Context(), w, state) {
		if sheet.Subject == facts.ClientLimit {
			values := factstest.Named(sheet)
			got = append(got, fmt.Sprintf("%v %v %v %s", values["mistaken"], values["client"], values["client_exists"], sheet.Facts[0].Place.Within()))
		}
	}
	const file = " of limits.properties in ConfigMap limits"
	want := []string{"true  unknown line 5" + file, "false payments yes line 1" + file, "false payments/chekout no line 3" + file, "false nobody no line 4" + file}
	if strings.Join(got, "\n") != strings.Join(want, "\n") {
		t.Errorf("got\n%s", strings.Join(got, "\n"))
	}
}

func TestPluginFactsFollowTheKafkaVersion(t *testing.T) {
	for _, test := range []struct{ tag, variables, tested, faults string }{
		{"4.3.1", quotas, "yes", "yes"},
		{"4.4.0", quotas, "yes", "no"},
		{"4.99.0", quotas, "no", "no"},
		{"3.8.1", quotas, "no", "no"},
		{"latest", quotas, "unknown", "unknown"},
		{"4.3.1", "", "", "no"},
		{"4.3.1", "{name: KAFKA_CLIENT_QUOTA_CALLBACK_CLASS, value: a.B}", "", "yes"},
		{"4.3.1", "{name: KAFKA_CLIENT_QUOTA_CALLBACK_CLASS, valueFrom: {secretKeyRef: {name: a, key: b}}}", "", "unknown"},
	} {
		values := valuesOf(t, strings.Replace(brokerWithLimits(test.variables, "", ""), "4.1.0", test.tag, 1), factstest.Modern)
		if values["plugin_tested"] != test.tested || values["quota_callback_faults"] != test.faults {
			t.Errorf("%+v: tested %q, faults %q", test, values["plugin_tested"], values["quota_callback_faults"])
		}
	}
}

func TestAConsumerLimitStallsBelowOneBatchPerQuotaWindow(t *testing.T) {
	for _, test := range []struct{ limit, variables, want string }{
		{"consumer_byte_rate = 104858", "", "true 104859"},
		{"consumer_byte_rate = 104859", "", "false 104859"},
		{"producer_byte_rate = 5", "", "false 104859"},
		{"consumer_byte_rate = 500000", "{name: KAFKA_MESSAGE_MAX_BYTES, value: '10000000'}", "true 1000000"},
		{"consumer_byte_rate = 51200", "{name: KAFKA_QUOTA_WINDOW_SIZE_SECONDS, value: '10'}", "false 10486"},
		{"consumer_byte_rate = 51200", "{name: KAFKA_QUOTA_WINDOW_NUM, value: '1'}", "true 1048588"},
	} {
		w, _ := factstest.Recognised(t, brokerWithLimits(quotas+", "+test.variables, "", ""))
		state := factstest.Described(t, "{apiVersion: v1, kind: ConfigMap, metadata: {name: limits}, data: {limits.properties: shop."+test.limit+"}}")
		var got string
		for _, sheet := range policies.Facts(t.Context(), w, state) {
			if values := factstest.Named(sheet); sheet.Subject == facts.ClientLimit {
				got = fmt.Sprint(values["stalls_consumers"], values["minimum_consumer_rate"])
			}
		}
		if got != test.want {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}
