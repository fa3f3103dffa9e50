apiVersion: extensions.istio.io/v1alpha1
kind: WasmPlugin
metadata: {name: protect-topics, namespace: kafka}
spec:
  type: NETWORK
  selector: {matchLabels: {app: kafka}}
  match: [{mode: SERVER, ports: [{number: 9092}]}]
  phase: STATS
  url: https://example.com/protect-topics.wasm
  pluginConfig:
    deniedAPIKeys: [20, 21] # DeleteTopics, DeleteRecords
    exempt: [spiffe://cluster.local/ns/kafka/sa/kafka]
