package mutators

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// scripted is cluster state with a start script in a ConfigMap.
type scripted struct {
	surroundings.Surroundings
	script string
}

func (s scripted) ConfigMap(_ context.Context, _, name string) (surroundings.ConfigMap, surroundings.Knowledge) {
	if name != "scripts" {
		return surroundings.ConfigMap{}, surroundings.Absent
	}
	return surroundings.ConfigMap{Data: map[string]document.Text{"run.sh": {Value: s.script}}}, surroundings.Found
}

// Without service links, the reference would be left unexpanded.
func TestServiceLinksAreKeptIfUsed(t *testing.T) {
	const connect = "    - {name: KAFKA_ZOOKEEPER_CONNECT, value: %s}\n"
	const helper = "  - {name: helper, image: busybox, command: [sh, -c, %q]%s}\n"
	for _, test := range []struct{ name, more, script, uses string }{
		{"nothing is used", fmt.Sprintf(connect, "zookeeper:2181"), "", ""},
		{"a value", fmt.Sprintf(connect, `"$(ZOOKEEPER_SERVICE_HOST):2181"`), "", "ZOOKEEPER_SERVICE_HOST"},
		{"a named port", fmt.Sprintf(connect, `"zookeeper:$(ZOOKEEPER_SERVICE_PORT_CLIENT)"`), "", "ZOOKEEPER_SERVICE_PORT_CLIENT"},
		{"a Docker-style link variable", fmt.Sprintf(connect, `"$(ZK_PORT_2181_TCP_ADDR):2181"`), "", "ZK_PORT_2181_TCP_ADDR"},
		{"a script of another container", fmt.Sprintf(helper, "nc -z ${REGISTRY_SERVICE_HOST:-registry} 8081", ""), "", "REGISTRY_SERVICE_HOST"},
		{"a probe", "    readinessProbe: {exec: {command: [sh, -c, 'nc -z $ZOOKEEPER_SERVICE_HOST 2181']}}\n", "", "ZOOKEEPER_SERVICE_HOST"},
		{"a mounted script", "    volumeMounts: [{name: scripts, mountPath: /scripts}]\n  volumes: [{name: scripts, configMap: {name: scripts}}]\n",
			"#!/bin/sh\nexport KAFKA_ZOOKEEPER_CONNECT=$ZOOKEEPER_SERVICE_HOST:2181\n", "ZOOKEEPER_SERVICE_HOST"},
		{"the pod sets it", fmt.Sprintf(helper, "nc -z $REGISTRY_SERVICE_HOST 8081", ", env: [{name: REGISTRY_SERVICE_HOST, value: registry}]"), "", ""},
		{"the kubernetes Service is always linked", fmt.Sprintf(helper, "curl https://$KUBERNETES_SERVICE_HOST", ""), "", ""},
		{"a variable that the script defines", fmt.Sprintf(helper, "CLIENT_PORT=9092; nc -z kafka $CLIENT_PORT", ""), "", ""},
	} {
		review, root := mutate(t, pod("", "")+test.more, settings.Default(), scripted{injected(), test.script})
		want, found := "disabled", ""
		if test.uses != "" {
			want = "-in-use"
		}
		for _, skip := range review.Skips {
			if skip.Reason == "service-links/in-use" {
				found = skip.Message
			}
		}
		if got := outcomes(review, "service-links"); got != want || !strings.Contains(found, test.uses) {
			t.Errorf("%s: got %q, want %q: %s", test.name, got, want, found)
		}
		if off := root.At("spec", "enableServiceLinks").IsFalse(); off != (want == "disabled") {
			t.Errorf("%s: enableServiceLinks is false: %t", test.name, off)
		}
	}
}
