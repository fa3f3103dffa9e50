package workload_test

import (
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/workload"
)

func TestRouteFrom(t *testing.T) {
	for _, test := range []struct {
		name, fields string
		kind         workload.RouteKind
		env, text    string
	}{
		{"a variable of the image", confluentKafka, workload.RouteEnv, "KAFKA_BROKER_RACK", "$(ZONE)"},
		{"the single option that Bitnami's image passes on", bitnamiKafka + `, volumeMounts: [{name: c, mountPath: /opt/bitnami/kafka/config/server.properties}]`, workload.RouteEnv, "KAFKA_EXTRA_FLAGS", "--override=broker.rack=$(ZONE)"},
		{"that option is already in use", bitnamiKafka + `, volumeMounts: [{name: c, mountPath: /opt/bitnami/kafka/config/server.properties}], env: [{name: KAFKA_EXTRA_FLAGS, value: "--override=a=b"}]`, workload.RouteNone, "", ""},
		{"a command line, for the kubelet", `image: x, command: [kafka-server-start.sh, s.properties]`, workload.RouteArgument, "", "--override broker.rack=$(ZONE)"},
		{"a script, for its shell", `image: x, command: [sh, -c, "exec kafka-server-start.sh s.properties > /log"]`, workload.RouteArgument, "", `s.properties --override "broker.rack=$ZONE" > /log`},
		{"a script that writes the file", `image: x, command: [sh, -c, "echo a=b > /w.properties; connect-distributed.sh /w.properties"]`, workload.RouteScript, "", `printf '\nbroker.rack='"$ZONE"'\n' >> /w.properties`},
		{"an image without a configuration", apacheKafka, workload.RouteNone, "", ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			route := process(t, container(test.fields)).RouteFrom("broker.rack", "ZONE")
			written := route.Text + strings.Join(route.Words, " ")
			if route.Env != "" {
				written = route.Value
			}
			if route.Kind != test.kind || route.Env != test.env || !strings.Contains(written, test.text) {
				t.Errorf("route %+v", route)
			}
			if strings.Contains(route.Instead+written, "value.of.variable") {
				t.Errorf("a placeholder is left in %+v", route)
			}
		})
	}
}

func TestBitnamiExtraFlagSetsAProperty(t *testing.T) {
	setting, ok := process(t, container(bitnamiKafka+`, env: [{name: KAFKA_EXTRA_FLAGS, value: "--override=broker.rack=a"}]`)).Property("broker.rack")
	if !ok || setting.Value != "a" {
		t.Errorf("the property is %+v", setting)
	}
}
