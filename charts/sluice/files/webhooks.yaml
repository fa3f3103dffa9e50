# Written by make generate, from webhook/configuration.go and the catalogue.
guard:
  matchConditions:
  - expression: '!has(object.metadata.annotations) || !(''kubernetes.io/config.mirror''
      in object.metadata.annotations)'
    name: not-the-image-of-a-static-pod
  - expression: has(object.spec) && has(object.spec.containers) && object.spec.containers
      != null && (has(object.metadata) && has(object.metadata.annotations) && ('sluice.dev/role'
      in object.metadata.annotations || 'sluice.dev/container' in object.metadata.annotations
      || 'sluice.dev/wait-for' in object.metadata.annotations) || object.spec.containers.size()
      > 32 || object.spec.containers.exists(container, has(container.image) && (container.image.contains("adobe/cruise-control")
      || container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS")))))
    name: may-run-kafka-or-zookeeper
  validations:
  - expression: has(object.metadata.annotations) && 'sluice.dev/summary' in object.metadata.annotations
      || has(object.metadata.annotations) && 'sluice.dev/mode' in object.metadata.annotations
      && object.metadata.annotations['sluice.dev/mode'] != 'enforce' || namespaceObject
      != null && has(namespaceObject.metadata.annotations) && 'sluice.dev/mode' in
      namespaceObject.metadata.annotations && namespaceObject.metadata.annotations['sluice.dev/mode']
      != 'enforce'
    messageExpression: '''Sluice did not see the pod '' + (has(object.metadata.name)
      ? object.metadata.name : object.metadata.generateName) + '', because it was
      away: it may not work in the mesh. Create it again when sluice serve is ready.'''
identity:
  matchConditions:
  - expression: '!has(object.metadata.annotations) || !(''kubernetes.io/config.mirror''
      in object.metadata.annotations)'
    name: not-the-image-of-a-static-pod
  validations:
  - expression: '!variables.asks || variables.takes || variables.outcome != '''' &&
      !variables.waits || !variables.starts && !variables.described'
    messageExpression: '(has(object.metadata.name) ? object.metadata.name : object.metadata.generateName)
      + '' is to take the identity of the mesh, and Sluice, which gives it, did not
      answer: without it the broker would cut its cluster off, or not start. Bring
      Sluice back. The next try follows by itself, which may take minutes. To do without
      Sluice: https://github.com/sluice-dev/sluice/blob/main/docs/identity.md#when-sluice-is-away'''
  variables:
  - expression: object.metadata.?annotations.orValue({})
    name: pod
  - expression: namespaceObject.metadata.?annotations.orValue({})
    name: around
  - expression: variables.pod[?'sluice.dev/principal-builder'].or(variables.around[?'sluice.dev/principal-builder']).orValue('@principal-builder@')
      == 'enforce' && variables.pod[?'sluice.dev/identity-phase'].or(variables.around[?'sluice.dev/identity-phase']).orValue('')
      != 'plaintext'
    name: asks
  - expression: object.metadata.?labels.orValue({}).exists(name, name.startsWith('sluice.dev/identity-'))
    name: takes
  - expression: variables.pod[?'sluice.dev/identity'].orValue('')
    name: outcome
  - expression: variables.outcome.contains('principal-builder/no-proxy') && (object.spec.containers
      + object.spec.?initContainers.orValue([])).exists(container, container.name
      == 'istio-proxy' && container.?image.orValue('') != 'auto')
    name: waits
  - expression: object.spec.?restartPolicy.orValue('Always') == 'Always' && !object.metadata.?labels.orValue({}).exists(name,
      name in ['eventstreams.ibm.com/cluster', 'kafka_cr', 'kind', 'platform.confluent.io/type',
      'strimzi.io/cluster']) && has(object.spec.containers) && object.spec.containers
      != null && object.spec.containers.exists(container, (has(container.image) &&
      container.image.matches('(^|/)apache/kafka([:@].*)?$') || has(container.image)
      && container.image.matches('(^|/)apache/kafka-native([:@].*)?$') || has(container.image)
      && container.image.matches('(^|/)[^/]*kafka[^/]*([:@].*)?$') && container.?volumeMounts.orValue([]).exists(mount,
      mount.mountPath.startsWith('/mnt/shared/config')) || has(container.image) &&
      container.image.matches('(^|/)cp-kafka([:@].*)?$') || has(container.image) &&
      container.image.matches('(^|/)cp-server([:@].*)?$') || has(container.image)
      && container.image.matches('(^|/)cp-enterprise-kafka([:@].*)?$')) && (!has(container.command)
      && !has(container.args) || container.?env.orValue([]).exists(variable, variable.name
      in ['KAFKA_LISTENERS', 'KAFKA_ADVERTISED_LISTENERS', 'KAFKA_PROCESS_ROLES']))
      || (container.?command.orValue([]) + container.?args.orValue([])).exists(word,
      word.contains("/etc/kafka/docker/run") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka")))
    name: starts
  - expression: variables.pod[?'sluice.dev/plug-in-needed'].orValue('') == 'true'
      && object.metadata.?labels.orValue({})[?'strimzi.io/broker-role'].orValue('')
      == 'true'
    name: described
mutating:
- matchConditions:
  - expression: '!has(object.metadata.annotations) || !(''kubernetes.io/config.mirror''
      in object.metadata.annotations)'
    name: not-the-image-of-a-static-pod
  - expression: has(object.spec) && has(object.spec.containers) && object.spec.containers
      != null && (has(object.metadata) && has(object.metadata.annotations) && ('sluice.dev/role'
      in object.metadata.annotations || 'sluice.dev/container' in object.metadata.annotations
      || 'sluice.dev/wait-for' in object.metadata.annotations) || object.spec.containers.size()
      > 32 || object.spec.containers.exists(container, has(container.image) && (container.image.contains("adobe/cruise-control")
      || container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS")))))
    name: may-run-kafka-or-zookeeper
  name: pods.sluice.dev
  path: /mutate
  pods: true
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - pods
    scope: Namespaced
  sideEffects: NoneOnDryRun
policy:
  matchConditions:
  - expression: '!has(object.metadata.annotations) || !(''kubernetes.io/config.mirror''
      in object.metadata.annotations)'
    name: not-the-image-of-a-static-pod
  - expression: 'has(object.metadata) && has(object.metadata.annotations) && (''sluice.dev/role''
      in object.metadata.annotations || ''sluice.dev/container'' in object.metadata.annotations
      || ''sluice.dev/wait-for'' in object.metadata.annotations) || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")) || [!has(container.command) && has(container.image)
      && (container.image.contains("kroxylicious/proxy") || container.image.contains("kroxylicious/kroxylicious"))
      ? '''' : container.?command[?0].or(container.?args[?0]).orValue('''')].map(first,
      first in [''/etc/kafka/docker/run'', ''/opt/bitnami/scripts/kafka/run.sh'',
      ''/opt/kafka/kafka_run.sh''] || first.matches(''(^|/)(kafka-server-start\\.sh|kafka-server-start)$'')
      ? ''kafka'' : first.matches(''(^|/)zkServer\\.sh$'') && (container.?command.orValue([])
      + container.?args.orValue([])).exists(word, word in [''start-foreground'', ''start''])
      || first in [''/opt/bitnami/scripts/zookeeper/run.sh'', ''/opt/kafka/zookeeper_run.sh'']
      || first.matches(''(^|/)(zookeeper-server-start\\.sh|zookeeper-server-start|zookeeperStart\\.sh|start-zookeeper)$'')
      ? ''zookeeper'' : first in [''/opt/kafka/kafka_connect_run.sh''] || first.matches(''(^|/)(connect-distributed\\.sh|connect-distributed|connect-standalone\\.sh|connect-standalone)$'')
      ? ''connect'' : first in [''/opt/kafka/kafka_mirror_maker_2_run.sh'', ''/opt/kafka/kafka_mirror_maker_run.sh'']
      || first.matches(''(^|/)(connect-mirror-maker\\.sh|connect-mirror-maker|kafka-mirror-maker\\.sh|kafka-mirror-maker)$'')
      ? ''mirrormaker'' : first in [''/opt/cruise-control/cruise_control_run.sh'']
      || first.matches(''(^|/)(kafka-cruise-control-start\\.sh)$'') ? ''cruise-control''
      : first in [''/opt/strimzi/bin/docker/kafka_bridge_run.sh''] || first.matches(''(^|/)(kafka_bridge_run\\.sh)$'')
      ? ''bridge'' : '''')[0] != '''')'
    name: may-run-kafka-or-zookeeper
  - expression: '[object.spec.containers + object.spec.?initContainers.orValue([])].all(all,
      all.size() <= 32 && all.all(container, (container.?command.orValue([]) + container.?args.orValue([])).size()
      <= 1000 && container.?env.orValue([]).size() <= 1000))'
    name: of-a-size-to-look-at
  - expression: '!has(object.metadata.annotations) || !(''sluice.dev/summary'' in
      object.metadata.annotations)'
    name: not-seen-by-a-server
  mutations:
  - jsonPatch:
      expression: 'variables.changes == [] ? [] : (has(object.metadata.annotations)
        ? [] : [JSONPatch{op: ''add'', path: ''/metadata/annotations'', value: {}}])
        + [JSONPatch{op: ''add'', path: ''/metadata/annotations/sluice.dev~1changed-by-policy'',
        value: variables.changes.join('','')}] + (variables.holds ? [JSONPatch{op:
        ''add'', path: ''/metadata/annotations/proxy.istio.io~1config'', value: variables.held}]
        : []) + (variables.unlinks ? [JSONPatch{op: ''add'', path: ''/spec/enableServiceLinks'',
        value: false}] : []) + (variables.listens == [] ? [] : variables.quorum.map(at,
        ''/spec/containers/'' + string(at) + ''/env'').map(env, variables.listens[1]
        != ''set'' ? JSONPatch{op: ''add'', path: env + ''/'' + object.spec.containers[variables.quorum[0]].env.transformList(at,
        variable, variable.name == variables.listens[0], string(at))[0] + ''/value'',
        value: variables.listens[2]} : has(object.spec.containers[variables.quorum[0]].env)
        ? JSONPatch{op: ''add'', path: env + ''/-'', value: {''name'': variables.listens[0],
        ''value'': variables.listens[2]}} : JSONPatch{op: ''add'', path: env, value:
        [{''name'': variables.listens[0], ''value'': variables.listens[2]}]}))'
    patchType: JSONPatch
  variables:
  - expression: object.metadata.?annotations.orValue({})
    name: pod
  - expression: object.metadata.?labels.orValue({})
    name: labels
  - expression: namespaceObject.metadata.?annotations.orValue({})
    name: around
  - expression: '!object.spec.?hostNetwork.orValue(false) && !(namespaceObject.metadata.name
      in [''kube-system'', ''kube-public'', ''kube-node-lease'', ''local-path-storage''])
      && variables.labels[?''sidecar.istio.io/inject''].or(variables.pod[?''sidecar.istio.io/inject'']).orValue('''')
      != ''false'' && (''istio-injection'' in namespaceObject.metadata.?labels.orValue({})
      ? namespaceObject.metadata.?labels.orValue({})[''istio-injection''] == ''enabled''
      : ''istio.io/rev'' in namespaceObject.metadata.?labels.orValue({}) || variables.labels[?''sidecar.istio.io/inject''].orValue('''')
      == ''true'' || ''istio.io/rev'' in variables.labels)'
    name: injected
  - expression: (object.spec.containers + object.spec.?initContainers.orValue([])).exists(container,
      container.name == 'istio-proxy' && container.?image.orValue('') != 'auto')
    name: proxied
  - expression: 'object.spec.containers.map(container, has(container.image) && (false@images@)
      ? '''' : !has(container.image) || !(container.image.contains("adobe/cruise-control")
      || container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")) ? '''' : [container.image.matches(''((^|/)apache/kafka(:[^/@]*)?|(^|/)apache/kafka-native(:[^/@]*)?)(@.*)?$'')
      ? ''apache-kafka'' : container.image.matches(''((^|/)bitnami[^/]*/kafka(:[^/@]*)?|(^|/)kafka:([^/@]*bitnami[^/@]*|[^/@]*-debian-[^/@]*-r[^/@]*|[^/@]*-photon-[^/@]*-r[^/@]*))(@.*)?$'')
      ? ''bitnami-kafka'' : container.image.matches(''((^|/)kafka(:[^/@]*)?)(@.*)?$'')
      && (container.?env.orValue([]).exists(variable, variable.name in [''ALLOW_PLAINTEXT_LISTENER'',
      ''KAFKA_KRAFT_CLUSTER_ID''])) ? ''bitnami-kafka'' : container.image.matches(''((^|/)bitnami[^/]*/schema-registry(:[^/@]*)?|(^|/)schema-registry:([^/@]*bitnami[^/@]*|[^/@]*-debian-[^/@]*-r[^/@]*|[^/@]*-photon-[^/@]*-r[^/@]*))(@.*)?$'')
      ? ''bitnami-schema-registry'' : container.image.matches(''((^|/)bitnami[^/]*/zookeeper(:[^/@]*)?|(^|/)zookeeper:([^/@]*bitnami[^/@]*|[^/@]*-debian-[^/@]*-r[^/@]*|[^/@]*-photon-[^/@]*-r[^/@]*))(@.*)?$'')
      ? ''bitnami-zookeeper'' : container.image.matches(''((^|/)debezium/connect(:[^/@]*)?|(^|/)debezium/connect-base(:[^/@]*)?)(@.*)?$'')
      ? ''debezium-connect'' : container.image.matches(''((^|/)banzaicloud/cruise-control(:[^/@]*)?|(^|/)adobe/cruise-control(:[^/@]*)?|(^|/)koperator/cruise-control(:[^/@]*)?)(@.*)?$'')
      ? ''koperator-cruise-control'' : container.image.matches(''((^|/)kroxylicious/proxy(:[^/@]*)?|(^|/)kroxylicious/kroxylicious(:[^/@]*)?)(@.*)?$'')
      ? ''kroxylicious'' : container.image.matches(''(^(([^/]*[.:A-Z][^/]*|localhost)/)?zookeeper(:[^/@]*)?|(^|/)library/zookeeper(:[^/@]*)?)(@.*)?$'')
      ? ''official-zookeeper'' : container.image.matches(''((^|/)zookeeper(:[^/@]*)?)(@.*)?$'')
      && (container.?env.orValue([]).exists(variable, variable.name in [''ZOO_MY_ID'',
      ''ZOO_CFG_EXTRA'', ''ZOO_STANDALONE_ENABLED''])) ? ''official-zookeeper'' :
      container.image.matches(''((^|/)strimzi/kafka-bridge(:[^/@]*)?)(@.*)?$'') ?
      ''strimzi-bridge'' : container.image.matches(''((^|/)wurstmeister/kafka(:[^/@]*)?)(@.*)?$'')
      ? ''wurstmeister-kafka'' : container.image.matches(''((^|/)wurstmeister/zookeeper(:[^/@]*)?)(@.*)?$'')
      ? ''wurstmeister-zookeeper'' : container.image.matches(''((^|/)[^/]*kafka[^/]*(:[^/@]*)?)(@.*)?$'')
      && (container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/mnt/shared/config/'')))
      ? ''apache-kafka'' : container.image.matches(''((^|/)[^/]*kafka[^/]*(:[^/@]*)?)(@.*)?$'')
      && (container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/bitnami/kafka/''))
      || container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/opt/bitnami/kafka/'')))
      ? ''bitnami-kafka'' : container.image.matches(''((^|/)[^/]*schema-registry[^/]*(:[^/@]*)?)(@.*)?$'')
      && (container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/bitnami/schema-registry/''))
      || container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/opt/bitnami/schema-registry/'')))
      ? ''bitnami-schema-registry'' : container.image.matches(''((^|/)[^/]*zookeeper[^/]*(:[^/@]*)?)(@.*)?$'')
      && (container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/bitnami/zookeeper/''))
      || container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/opt/bitnami/zookeeper/'')))
      ? ''bitnami-zookeeper'' : container.image.matches(''((^|/)[^/]*zookeeper[^/]*(:[^/@]*)?)(@.*)?$'')
      && (container.?env.orValue([]).exists(variable, variable.name in [''ALLOW_ANONYMOUS_LOGIN'',
      ''ZOO_SERVER_ID'', ''ZOO_LISTEN_ALLIPS_ENABLED''])) ? ''bitnami-zookeeper''
      : container.image.matches(''((^|/)[^/]*connect[^/]*(:[^/@]*)?)(@.*)?$'') &&
      (container.?volumeMounts.orValue([]).exists(mount, (mount.mountPath + ''/'').startsWith(''/mnt/config/'')))
      ? '''' : container.image.matches(''((^|/)bitnami-kafka(:[^/@]*)?)(@.*)?$'')
      ? ''bitnami-kafka'' : container.image.matches(''((^|/)bitnami-zookeeper(:[^/@]*)?)(@.*)?$'')
      ? ''bitnami-zookeeper'' : container.image.matches(''((^|/)cp-ksqldb-server(:[^/@]*)?|(^|/)cp-ksql-server(:[^/@]*)?|(^|/)cp-enterprise-control-center(:[^/@]*)?)(@.*)?$'')
      ? ''confluent-client'' : container.image.matches(''((^|/)cp-kafka-connect(:[^/@]*)?|(^|/)cp-kafka-connect-base(:[^/@]*)?|(^|/)cp-server-connect(:[^/@]*)?|(^|/)cp-server-connect-base(:[^/@]*)?|(^|/)cp-enterprise-replicator(:[^/@]*)?)(@.*)?$'')
      ? ''confluent-connect'' : container.image.matches(''((^|/)cp-kafka(:[^/@]*)?|(^|/)cp-server(:[^/@]*)?|(^|/)cp-enterprise-kafka(:[^/@]*)?)(@.*)?$'')
      ? ''confluent-kafka'' : container.image.matches(''((^|/)cp-kafka-rest(:[^/@]*)?)(@.*)?$'')
      ? ''confluent-rest-proxy'' : container.image.matches(''((^|/)cp-schema-registry(:[^/@]*)?)(@.*)?$'')
      ? ''confluent-schema-registry'' : container.image.matches(''((^|/)cp-zookeeper(:[^/@]*)?)(@.*)?$'')
      ? ''confluent-zookeeper'' : ''''].map(row, row != '''' && (!(has(container.command)
      && row in [''bitnami-kafka'', ''bitnami-schema-registry'', ''bitnami-zookeeper'',
      ''debezium-connect'', ''kroxylicious'', ''official-zookeeper'']) && container.?command.orValue([])
      + container.?args.orValue([]) in [[], {''apache-kafka'': [''/etc/kafka/docker/run''],
      ''bitnami-kafka'': [''/opt/bitnami/scripts/kafka/run.sh''], ''bitnami-schema-registry'':
      [''/opt/bitnami/scripts/schema-registry/run.sh''], ''bitnami-zookeeper'': [''/opt/bitnami/scripts/zookeeper/run.sh''],
      ''confluent-client'': [''/etc/confluent/docker/run''], ''confluent-connect'':
      [''/etc/confluent/docker/run''], ''confluent-kafka'': [''/etc/confluent/docker/run''],
      ''confluent-rest-proxy'': [''/etc/confluent/docker/run''], ''confluent-schema-registry'':
      [''/etc/confluent/docker/run''], ''confluent-zookeeper'': [''/etc/confluent/docker/run''],
      ''debezium-connect'': [''start''], ''koperator-cruise-control'': [''start.sh''],
      ''kroxylicious'': [''''], ''official-zookeeper'': [''zkServer.sh'', ''start-foreground''],
      ''strimzi-bridge'': [''/opt/strimzi/bin/kafka_bridge_run.sh''], ''wurstmeister-kafka'':
      [''start-kafka.sh''], ''wurstmeister-zookeeper'': [''sh'', ''-c'', ''/usr/sbin/sshd
      && bash /usr/bin/start-zk.sh'']}[row]] || row + '' '' + container.?command[?0].or(container.?args[?0]).orValue('''')
      in [''bitnami-kafka /scripts/setup.sh'', ''bitnami-zookeeper /scripts/setup.sh'',
      ''strimzi-bridge /opt/strimzi/bin/docker/kafka_bridge_run.sh'']) ? row : '''')[0])'
    name: images
  - expression: 'object.spec.containers.map(container, [!has(container.command) &&
      has(container.image) && (container.image.contains("kroxylicious/proxy") || container.image.contains("kroxylicious/kroxylicious"))
      ? '''' : container.?command[?0].or(container.?args[?0]).orValue('''')].map(first,
      first in [''/etc/kafka/docker/run'', ''/opt/bitnami/scripts/kafka/run.sh'',
      ''/opt/kafka/kafka_run.sh''] || first.matches(''(^|/)(kafka-server-start\\.sh|kafka-server-start)$'')
      ? ''kafka'' : first.matches(''(^|/)zkServer\\.sh$'') && (container.?command.orValue([])
      + container.?args.orValue([])).exists(word, word in [''start-foreground'', ''start''])
      || first in [''/opt/bitnami/scripts/zookeeper/run.sh'', ''/opt/kafka/zookeeper_run.sh'']
      || first.matches(''(^|/)(zookeeper-server-start\\.sh|zookeeper-server-start|zookeeperStart\\.sh|start-zookeeper)$'')
      ? ''zookeeper'' : first in [''/opt/kafka/kafka_connect_run.sh''] || first.matches(''(^|/)(connect-distributed\\.sh|connect-distributed|connect-standalone\\.sh|connect-standalone)$'')
      ? ''connect'' : first in [''/opt/kafka/kafka_mirror_maker_2_run.sh'', ''/opt/kafka/kafka_mirror_maker_run.sh'']
      || first.matches(''(^|/)(connect-mirror-maker\\.sh|connect-mirror-maker|kafka-mirror-maker\\.sh|kafka-mirror-maker)$'')
      ? ''mirrormaker'' : first in [''/opt/cruise-control/cruise_control_run.sh'']
      || first.matches(''(^|/)(kafka-cruise-control-start\\.sh)$'') ? ''cruise-control''
      : first in [''/opt/strimzi/bin/docker/kafka_bridge_run.sh''] || first.matches(''(^|/)(kafka_bridge_run\\.sh)$'')
      ? ''bridge'' : '''')[0])'
    name: programs
  - expression: '''sluice.dev/role'' in variables.pod ? (variables.pod[''sluice.dev/role'']
      in [''zookeeper'', ''controller'', ''broker'', ''schema-registry'', ''connect'',
      ''mirrormaker'', ''cruise-control'', ''bridge'', ''client'', ''broker,controller'']
      && object.spec.containers.exists(container, container.name == variables.pod[?''sluice.dev/container''].or(object.spec.containers.size()
      == 1 ? optional.of(container.name) : variables.pod[?''kubectl.kubernetes.io/default-container'']).orValue('''')
      && has(container.image) && !has(container.command) && !has(container.args) &&
      !(container.image.contains("adobe/cruise-control") || container.image.contains("banzaicloud/cruise-control")
      || container.image.contains("connect") || container.image.contains("cp-enterprise-control-center")
      || container.image.contains("cp-enterprise-replicator") || container.image.contains("cp-ksql-server")
      || container.image.contains("cp-ksqldb-server") || container.image.contains("cp-server")
      || container.image.contains("k8szk") || container.image.contains("kafka") ||
      container.image.contains("koperator/cruise-control") || container.image.contains("kroxylicious/kroxylicious")
      || container.image.contains("kroxylicious/proxy") || container.image.contains("pulsar")
      || container.image.contains("schema-registry") || container.image.contains("zookeeper")))
      ? variables.pod[''sluice.dev/role''] : '''') : ''sluice.dev/wait-for'' in variables.pod
      ? ''client'' : '''''
    name: declared
  - expression: variables.pod[?'proxy.istio.io/config'].orValue('')
    name: config
  - expression: 'variables.config == '''' ? ''{"holdApplicationUntilProxyStarts":true}''
      : variables.config.contains(''hold'') || variables.labels.exists(label, label
      in [''kafka_cr'']) ? '''' : variables.config.matches(''^\\{"[^"\\\\\\n]+":("[^"\\\\\\n]*"|[0-9]+|true|false|\\{"[^"\\\\\\n]+":"[^"\\\\\\n]*"(,"[^"\\\\\\n]+":"[^"\\\\\\n]*")*\\})(,"[^"\\\\\\n]+":("[^"\\\\\\n]*"|[0-9]+|true|false|\\{"[^"\\\\\\n]+":"[^"\\\\\\n]*"(,"[^"\\\\\\n]+":"[^"\\\\\\n]*")*\\}))*\\}$'')
      ? variables.config.substring(0, variables.config.size() - 1) + '',"holdApplicationUntilProxyStarts":true}''
      : variables.config.matches(''^\\{"[^"\\\\\\n]+": ("[^"\\\\\\n]*"|[0-9]+|true|false|\\{"[^"\\\\\\n]+":
      "[^"\\\\\\n]*"(, "[^"\\\\\\n]+": "[^"\\\\\\n]*")*\\})(, "[^"\\\\\\n]+": ("[^"\\\\\\n]*"|[0-9]+|true|false|\\{"[^"\\\\\\n]+":
      "[^"\\\\\\n]*"(, "[^"\\\\\\n]+": "[^"\\\\\\n]*")*\\}))*\\}$'') ? variables.config.substring(0,
      variables.config.size() - 1) + '', "holdApplicationUntilProxyStarts": true}''
      : variables.config.matches(''^(#[^\\n]*\\n)*([A-Za-z]+: ([0-9A-Za-z][0-9A-Za-z._/-]*|"[^"\\\\\\n]*")\\n|[A-Za-z]+:\\n((
      {2}[0-9A-Za-z_.-]+: "[^"\\\\\\n]*"\\n)+|( {4}[0-9A-Za-z_.-]+: "[^"\\\\\\n]*"\\n)+))+$'')
      ? variables.config + ''holdApplicationUntilProxyStarts: true\n'' : '''''
    name: held
  - expression: variables.pod[?'sluice.dev/hold-application'].or(variables.pod[?'sluice.dev/mode']).or(variables.around[?'sluice.dev/hold-application']).or(variables.around[?'sluice.dev/mode']).orValue('@hold-application@')
      == 'enforce' && variables.injected && !variables.proxied && variables.held !=
      '' && (variables.images + variables.programs + [variables.declared]).exists(runs,
      runs != '')
    name: holds
  - expression: variables.images.transformList(at, row, row in ['zookeeper', 'bitnami-zookeeper',
      'confluent-zookeeper', 'official-zookeeper', 'wurstmeister-zookeeper'], at)
    name: quorum
  - expression: 'variables.pod[?''sluice.dev/quorum-listen''].or(variables.pod[?''sluice.dev/mode'']).or(variables.around[?''sluice.dev/quorum-listen'']).or(variables.around[?''sluice.dev/mode'']).orValue(''@quorum-listen@'')
      == ''enforce'' && (variables.injected || variables.proxied) && variables.quorum.size()
      == 1 ? variables.quorum.map(at, [object.spec.containers[at]].map(container,
      variables.images[at] == ''bitnami-zookeeper'' ? [!has(container.envFrom) &&
      !container.?env.orValue([]).exists(variable, variable.name in [''ZOO_LISTEN_ALLIPS_ENABLED_FILE'',
      ''ZOO_CFG_quorumListenOnAllIPs'', ''ZOO_CFG_quorumListenOnAllIPs_FILE'']) &&
      !container.?volumeMounts.orValue([]).exists(mount, mount.mountPath in [''/opt/bitnami/zookeeper/conf'',
      ''/opt/bitnami/zookeeper/conf/'', ''/opt/bitnami/zookeeper/conf/zoo.cfg''])
      ? [container.?env.orValue([]).filter(variable, variable.name == ''ZOO_LISTEN_ALLIPS_ENABLED'').map(variable,
      has(variable.valueFrom) ? ''$'' : variable.?value.orValue(''''))].map(values,
      values == [] ? [''set'', ''yes''] : values == [''no''] ? [''flipped'', ''yes'']
      : [])[0] : []].map(to, to == [] ? [] : [''ZOO_LISTEN_ALLIPS_ENABLED''] + to)[0]
      : variables.images[at] == ''confluent-zookeeper'' ? [!has(container.envFrom)
      ? [container.?env.orValue([]).filter(variable, variable.name == ''ZOOKEEPER_QUORUM_LISTEN_ON_ALL_IPS'').map(variable,
      has(variable.valueFrom) ? ''$'' : variable.?value.orValue(''''))].map(values,
      values == [] ? [''set'', ''true''] : values == [''false''] ? [''flipped'', ''true'']
      : [])[0] : []].map(to, to == [] ? [] : [''ZOOKEEPER_QUORUM_LISTEN_ON_ALL_IPS'']
      + to)[0] : variables.images[at] == ''official-zookeeper'' ? [!has(container.envFrom)
      && !container.?env.orValue([]).exists(variable, variable.name in [''ZOO_CONF_DIR''])
      && !container.?volumeMounts.orValue([]).exists(mount, mount.mountPath in [''/conf'',
      ''/conf/'', ''/conf/zoo.cfg'']) ? [container.?env.orValue([]).filter(variable,
      variable.name == ''ZOO_CFG_EXTRA'').map(variable, has(variable.valueFrom) ?
      ''$'' : variable.?value.orValue(''''))].map(values, values == [] ? [''set'',
      ''quorumListenOnAllIPs=true''] : values.size() == 1 && values[0].matches(''^[^$]*[^$\\s]$'')
      && !values[0].contains(''quorumListenOnAllIPs'') ? [''appended'', values[0]
      + '' quorumListenOnAllIPs=true''] : [])[0] : []].map(to, to == [] ? [] : [''ZOO_CFG_EXTRA'']
      + to)[0] : [])[0])[0] : []'
    name: listens
  - expression: 'variables.pod[?''sluice.dev/service-links''].or(variables.pod[?''sluice.dev/mode'']).or(variables.around[?''sluice.dev/service-links'']).or(variables.around[?''sluice.dev/mode'']).orValue(''@service-links@'')
      == ''enforce'' && object.spec.?enableServiceLinks.orValue(true) && ((variables.images
      + variables.programs + [variables.declared]).exists(runs, runs in [''broker'',
      ''controller'', ''broker,controller'', ''kafka'', ''zookeeper'', ''apache-kafka'',
      ''bitnami-kafka'', ''bitnami-zookeeper'', ''confluent-kafka'', ''confluent-zookeeper'',
      ''official-zookeeper'', ''wurstmeister-kafka'', ''wurstmeister-zookeeper''])
      || object.spec.containers.exists(at, container, [{''confluent-rest-proxy'':
      ''KAFKA_REST_PORT'', ''confluent-schema-registry'': ''SCHEMA_REGISTRY_PORT''}[?variables.images[at]].orValue('''')].exists(link,
      link != '''' && !has(container.envFrom) && !container.?env.orValue([]).exists(variable,
      variable.name == link)))) && !(object.spec.containers.exists(at, container,
      variables.images[at] + variables.programs[at] == '''' && container.?image.orValue('''').matches(''kafka|zookeeper'')
      && (container.?ports.orValue([]).exists(port, port.containerPort in [9092, 2181,
      2888]) || container.?env.orValue([]).exists(variable, variable.name.endsWith(''LISTENERS'')))))
      && !(object.spec.?volumes.orValue([]).exists(volume, has(volume.configMap) ||
      volume.?projected.sources.orValue([]).exists(source, source.?configMap.name.orValue(''kube-root-ca.crt'')
      != ''kube-root-ca.crt'')) || (object.spec.containers + object.spec.?initContainers.orValue([])).exists(container,
      (container.?env.orValue([]).map(variable, variable.?value.orValue('''')) + container.?command.orValue([])
      + container.?args.orValue([]) + container.?livenessProbe.exec.command.orValue([])
      + container.?readinessProbe.exec.command.orValue([]) + container.?startupProbe.exec.command.orValue([])
      + container.?lifecycle.postStart.exec.command.orValue([]) + container.?lifecycle.preStop.exec.command.orValue([])).exists(text,
      (text.contains(''_SERVICE_'') || text.contains(''_PORT_'')) && text.replace(''KUBERNETES_'',
      '''').matches(''\\b[A-Z][A-Z0-9_]*_(?:SERVICE_HOST|SERVICE_PORT(?:_[A-Z0-9_]+)?|PORT_[0-9]+_(?:TCP|UDP|SCTP)(?:_(?:PROTO|PORT|ADDR))?)\\b''))))'
    name: unlinks
  - expression: '(variables.holds ? [variables.config == '''' ? ''hold-application/set''
      : ''hold-application/merged''] : []) + (variables.listens == [] ? [] : [''quorum-listen/''
      + variables.listens[1]]) + (variables.unlinks ? [''service-links/disabled'']
      : [])'
    name: changes
validating:
- matchConditions:
  - expression: '!has(object.metadata.annotations) || !(''kubernetes.io/config.mirror''
      in object.metadata.annotations)'
    name: not-the-image-of-a-static-pod
  - expression: has(object.spec) && has(object.spec.containers) && object.spec.containers
      != null && (has(object.metadata) && has(object.metadata.annotations) && ('sluice.dev/role'
      in object.metadata.annotations || 'sluice.dev/container' in object.metadata.annotations
      || 'sluice.dev/wait-for' in object.metadata.annotations) || object.spec.containers.size()
      > 32 || object.spec.containers.exists(container, has(container.image) && (container.image.contains("adobe/cruise-control")
      || container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS")))))
    name: may-run-kafka-or-zookeeper
  name: pods.sluice.dev
  path: /validate
  pods: true
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    resources:
    - pods
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.template].exists(object, has(object.spec) && has(object.spec.containers)
      && object.spec.containers != null && (has(object.metadata) && has(object.metadata.annotations)
      && (''sluice.dev/role'' in object.metadata.annotations || ''sluice.dev/container''
      in object.metadata.annotations || ''sluice.dev/wait-for'' in object.metadata.annotations)
      || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: podtemplates.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - podtemplates
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.spec.template].exists(object, has(object.spec) && has(object.spec.containers)
      && object.spec.containers != null && (has(object.metadata) && has(object.metadata.annotations)
      && (''sluice.dev/role'' in object.metadata.annotations || ''sluice.dev/container''
      in object.metadata.annotations || ''sluice.dev/wait-for'' in object.metadata.annotations)
      || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: replicationcontrollers.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - ""
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - replicationcontrollers
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.spec.template].exists(object, has(object.spec) && has(object.spec.containers)
      && object.spec.containers != null && (has(object.metadata) && has(object.metadata.annotations)
      && (''sluice.dev/role'' in object.metadata.annotations || ''sluice.dev/container''
      in object.metadata.annotations || ''sluice.dev/wait-for'' in object.metadata.annotations)
      || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: daemonsets.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - daemonsets
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.spec.template].exists(object, has(object.spec) && has(object.spec.containers)
      && object.spec.containers != null && (has(object.metadata) && has(object.metadata.annotations)
      && (''sluice.dev/role'' in object.metadata.annotations || ''sluice.dev/container''
      in object.metadata.annotations || ''sluice.dev/wait-for'' in object.metadata.annotations)
      || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: deployments.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - deployments
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.spec.template].exists(object, has(object.spec) && has(object.spec.containers)
      && object.spec.containers != null && (has(object.metadata) && has(object.metadata.annotations)
      && (''sluice.dev/role'' in object.metadata.annotations || ''sluice.dev/container''
      in object.metadata.annotations || ''sluice.dev/wait-for'' in object.metadata.annotations)
      || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: replicasets.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - replicasets
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.spec.template].exists(object, has(object.spec) && has(object.spec.containers)
      && object.spec.containers != null && (has(object.metadata) && has(object.metadata.annotations)
      && (''sluice.dev/role'' in object.metadata.annotations || ''sluice.dev/container''
      in object.metadata.annotations || ''sluice.dev/wait-for'' in object.metadata.annotations)
      || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: statefulsets.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - apps
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - statefulsets
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.spec.jobTemplate.spec.template].exists(object, has(object.spec)
      && has(object.spec.containers) && object.spec.containers != null && (has(object.metadata)
      && has(object.metadata.annotations) && (''sluice.dev/role'' in object.metadata.annotations
      || ''sluice.dev/container'' in object.metadata.annotations || ''sluice.dev/wait-for''
      in object.metadata.annotations) || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: cronjobs.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - batch
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - cronjobs
    scope: Namespaced
  sideEffects: NoneOnDryRun
- matchConditions:
  - expression: '[object.spec.template].exists(object, has(object.spec) && has(object.spec.containers)
      && object.spec.containers != null && (has(object.metadata) && has(object.metadata.annotations)
      && (''sluice.dev/role'' in object.metadata.annotations || ''sluice.dev/container''
      in object.metadata.annotations || ''sluice.dev/wait-for'' in object.metadata.annotations)
      || object.spec.containers.size() > 32 || object.spec.containers.exists(container,
      has(container.image) && (container.image.contains("adobe/cruise-control") ||
      container.image.contains("banzaicloud/cruise-control") || container.image.contains("connect")
      || container.image.contains("cp-enterprise-control-center") || container.image.contains("cp-enterprise-replicator")
      || container.image.contains("cp-ksql-server") || container.image.contains("cp-ksqldb-server")
      || container.image.contains("cp-server") || container.image.contains("k8szk")
      || container.image.contains("kafka") || container.image.contains("koperator/cruise-control")
      || container.image.contains("kroxylicious/kroxylicious") || container.image.contains("kroxylicious/proxy")
      || container.image.contains("pulsar") || container.image.contains("schema-registry")
      || container.image.contains("zookeeper")@images@) || has(container.command)
      && (container.command.size() > 256 || container.command.exists(word, (word.contains("connect")
      || word.contains("cruise") || word.contains("kafka") || word.contains("zkServer")
      || word.contains("zookeeper")) && (word.size() > 4096 || word.contains("/etc/kafka/docker/run")
      || word.contains("/opt/bitnami/scripts/kafka/run") || word.contains("/opt/bitnami/scripts/zookeeper/run")
      || word.contains("/opt/cruise-control/cruise_control_run") || word.contains("/opt/kafka/kafka_connect_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_2_run") || word.contains("/opt/kafka/kafka_mirror_maker_run")
      || word.contains("/opt/kafka/kafka_run") || word.contains("/opt/kafka/zookeeper_run")
      || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.args) && (container.args.size() > 256 || container.args.exists(word,
      (word.contains("connect") || word.contains("cruise") || word.contains("kafka")
      || word.contains("zkServer") || word.contains("zookeeper")) && (word.size()
      > 4096 || word.contains("/etc/kafka/docker/run") || word.contains("/opt/bitnami/scripts/kafka/run")
      || word.contains("/opt/bitnami/scripts/zookeeper/run") || word.contains("/opt/cruise-control/cruise_control_run")
      || word.contains("/opt/kafka/kafka_connect_run") || word.contains("/opt/kafka/kafka_mirror_maker_2_run")
      || word.contains("/opt/kafka/kafka_mirror_maker_run") || word.contains("/opt/kafka/kafka_run")
      || word.contains("/opt/kafka/zookeeper_run") || word.contains("com.linkedin.kafka.cruisecontrol.KafkaCruiseControlMain")
      || word.contains("connect-distributed") || word.contains("connect-mirror-maker")
      || word.contains("connect-standalone") || word.contains("kafka-cruise-control-start")
      || word.contains("kafka-mirror-maker") || word.contains("kafka-server-start")
      || word.contains("kafka.Kafka") || word.contains("kafka.tools.MirrorMaker")
      || word.contains("kafka_bridge_run") || word.contains("org.apache.kafka.connect.cli.ConnectDistributed")
      || word.contains("org.apache.kafka.connect.cli.ConnectStandalone") || word.contains("org.apache.kafka.connect.mirror.MirrorMaker")
      || word.contains("org.apache.zookeeper.server.quorum.QuorumPeerMain") || word.contains("start-zookeeper")
      || word.contains("zkServer") || word.contains("zookeeper-server-start") || word.contains("zookeeperStart")@words@)))
      || has(container.env) && (container.env.size() > 256 || container.env.exists(variable,
      variable.name.endsWith("ERS") && (variable.name == "KAFKA_LISTENERS" || variable.name
      == "KAFKA_CFG_LISTENERS" || variable.name == "KAFKA_ADVERTISED_LISTENERS" ||
      variable.name == "KAFKA_CFG_ADVERTISED_LISTENERS" || variable.name == "CONNECT_BOOTSTRAP_SERVERS"
      || variable.name == "ZOO_SERVERS"))))))'
    name: may-run-kafka-or-zookeeper
  name: jobs.sluice.dev
  path: /validate
  pods: false
  rules:
  - apiGroups:
    - batch
    apiVersions:
    - v1
    operations:
    - CREATE
    - UPDATE
    resources:
    - jobs
    scope: Namespaced
  sideEffects: NoneOnDryRun
