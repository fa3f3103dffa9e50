package pipeline_test

import (
	"strings"
	"testing"
)

// preparedBrokers has the layout of Bitnami's chart: an init container fills in the advertised host.
const preparedBrokers = meshNamespaces + `{apiVersion: v1, kind: Service, metadata: {name: log, namespace: data}, spec: {selector: {app: log}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9095}]}}
---
{apiVersion: v1, kind: Service, metadata: {name: node-peers, namespace: data}, spec: {clusterIP: None, selector: {app: log}, ports: [{name: tcp-a, port: 9092}, {name: tcp-b, port: 9093}]}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: log, namespace: data}
data:
  server.properties: |
    process.roles=broker,controller
    controller.listener.names=RAFT
    controller.quorum.voters=0@log-node-0.node-peers.data.svc:9093
    listeners=APPS://:9092,RAFT://:9093,OUTSIDE://:9095
    advertised.listeners=APPS://my-host:9092
    listener.security.protocol.map=APPS:SASL_PLAINTEXT,RAFT:PLAINTEXT,OUTSIDE:SASL_PLAINTEXT
    listener.name.apps.plain.sasl.jaas.config=Module required user_a="secret-0";
  prepare.sh: |
    #!/bin/bash
    fill() {
      local from="${1:?}" to="${2:-nothing}"
      local -r mark=$'\002'
      sed -i "s${mark}$from${mark}$to${mark}g" "$TARGET"
    }
    put() {
      local file="$1"
      if grep -q "^$2=" "$file"; then replace_in_file "$file" "^$2=.*" "$2=$3" false; else echo "$2=$3" >> "$file"; fi
    }
    replace_in_file() { text="$(sed "s/$2/$3/" "$1")"; echo "$text" > "$1"; }
    unused() { sed -i "$1" "$TARGET"; }
    TARGET=/out/server.properties
    cp /in/server.properties $TARGET
    POOL=$(echo "$POD" | rev | cut -d- -f 2 | rev)
    put "$TARGET" node.id "$(cat /data/id)"
    fill my-host "$POD.$POOL-peers.data.svc"
    if [ -f /shared/host ]; then
      sed -i -E "s|^(advertised.listeners=.*)|\1,OUTSIDE://$(cat /shared/host):9095|" "$TARGET"
    fi
    for i in 0 1; do fill "secret-$i" "${SECRETS[i]}"; done
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: log-node, namespace: data}
spec:
  serviceName: node-peers
  replicas: 3
  template:
    metadata: {labels: {app: log, app.kubernetes.io/component: controller-eligible}}
    spec:
      initContainers:
        - name: prepare
          image: bitnami/kafka:3.8.0
          command: [bash, -ec, /in/prepare.sh]
          env: [{name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}]
          volumeMounts: [{name: in, mountPath: /in}, {name: out, mountPath: /out}]
      containers:
        - name: kafka
          image: bitnami/kafka:3.8.0
          ports: [{name: client, containerPort: 9092}]
          volumeMounts: [{name: out, mountPath: /opt/bitnami/kafka/config/server.properties, subPath: server.properties}]
      volumes: [{name: in, configMap: {name: log}}, {name: out, emptyDir: {}}]
---
{apiVersion: v1, kind: Pod, metadata: {name: cart, namespace: web}, spec: {containers: [{name: app, image: "cart:1",
  env: [{name: KAFKA_BROKERS, value: "log.data:9092"}, {name: KAFKA_SECURITY_PROTOCOL, value: "SASL_PLAINTEXT"}]}]}}
`

func TestAddressesThatAnInitContainerFillsIn(t *testing.T) {
	const call, edit = `fill my-host "$POD.$POOL-peers.data.svc"`, `      sed -i "s${mark}`
	for _, test := range []struct{ name, old, new, want string }{
		{"a matching client", "", "", "yes log.data:9092"},
		{"the hostname command", `echo "$POD" |`, "hostname -s |", "yes log.data:9092"},
		{"the image's function", call, `replace_in_file "$TARGET" my-host "$POD.node-peers.data.svc"`, "yes log.data:9092"},
		{"a plaintext client", `"SASL_PLAINTEXT"`, "PLAINTEXT", "no log.data:9092: cart uses PLAINTEXT, but listener APPS expects SASL_PLAINTEXT"},
		{"the wrong field of the name", "-f 2", "-f 3", "no log.data:9092: log-node-0 advertises log-node-0.log-peers.data.svc:9092"},
		{"one name for all pods", "$POD.$POOL", "log-node-1.$POOL", "no log.data:9092: log-node-0 advertises log-node-1.node-peers"},
		{"a default argument", call, "fill my-host", "unknown log.data:9092: log-node-0 advertises nothing:9092"},
		{"a discovered address", "log.data:9092", "log.data:9095", "unknown log.data:9095: the address that log-node-0 advertises (…:9095)"},
		{"an unknown program in the pipeline", "| rev)", "| ours)", "unknown log.data:9092: the address that log-node-0 advertises"},
		{"an unknown program on the file", call, `ours "$TARGET"`, "unknown log.data:9092"},
		{"an early return", edit, "      [ -f /done ] && return\n" + edit, "unknown log.data:9092"},
		{"a variable that is read", edit, "      read -r to\n" + edit, "unknown log.data:9092"},
		{"a variable that may change", edit, "      [ -f /other ] && to=other\n" + edit, "unknown log.data:9092"},
		{"shifted arguments", "      local from", "      shift\n      local from", "unknown log.data:9092"},
		{"a function that a trap calls", call, call + "; trap unused EXIT", "unknown log.data:9092"},
	} {
		t.Run(test.name, func(t *testing.T) {
			files := strings.Replace(preparedBrokers, test.old, test.new, 1)
			expectRows(t, rowsOf(t, files, "cart"), test.want)
			expectRows(t, rowsOf(t, files, "log-node"), "yes log-node-0.node-peers.data.svc:9093")
		})
	}
}
