package aclsource

import (
	"fmt"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

func TestEntriesIncludeCommandsInConfigMaps(t *testing.T) {
	state := surroundingstest.Files(t, `{apiVersion: v1, kind: ConfigMap, metadata: {name: setup, namespace: data},
 data: {RUN: "kafka-acls.sh --bootstrap-server kafka:9092 --add --allow-principal User:a --operation Read --topic orders"}}`)
	const mounting = "containers: [{name: main, image: kafka, command: [sh, /setup/RUN], volumeMounts: [{name: v, mountPath: /setup}]}], volumes: [{name: v, %s}]"
	for spec, want := range map[string]int{
		fmt.Sprintf(mounting, "configMap: {name: setup}"):                           1,
		fmt.Sprintf(mounting, "projected: {sources: [{configMap: {name: setup}}]}"): 1,
		fmt.Sprintf(mounting, "configMap: {name: other}"):                           0,
	} {
		root := documenttest.Parse(t, "{apiVersion: batch/v1, kind: Job, metadata: {name: setup, namespace: data}, spec: {template: {spec: {"+spec+"}}}}")
		if _, got := Entries(t.Context(), facts.HomeOf(surroundings.Object{Root: root}, "data"), state); len(got) != want {
			t.Errorf("%s has %d ACLs, want %d", spec, len(got), want)
		}
	}
}
