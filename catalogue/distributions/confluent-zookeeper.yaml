# Confluent's ZooKeeper image, last published in release 7.9.
#
# The run script generates zookeeper.properties from a fixed list of variables, and silently
# ignores all others.
#
# Sources: zookeeper/ in confluentinc/kafka-images, branches 5.4.x to 7.9.x.
name: confluent-zookeeper
title: Confluent ZooKeeper image
product: zookeeper
reference: https://docs.confluent.io/platform/7.9/installation/docker/config-reference.html

images:
  - repository: cp-zookeeper
version:
  tags: ['^v?(\d+\.\d+)']
  # The ZooKeeper version that each release's Kafka depends on (gradle/dependencies.gradle in
  # apache/kafka). 7.4 and 7.5 are omitted, because around then Confluent moved to ZooKeeper 3.8
  # ahead of Kafka.
  releases:
    "4.0": "3.4"
    "4.1": "3.4"
    "5.0": "3.4"
    "5.1": "3.4"
    "5.2": "3.4"
    "5.3": "3.4"
    "5.4": "3.5"
    "5.5": "3.5"
    "6.0": "3.5"
    "6.1": "3.5"
    "6.2": "3.5"
    "7.0": "3.6"
    "7.1": "3.6"
    "7.2": "3.6"
    "7.3": "3.6"
    "7.6": "3.8"
    "7.7": "3.8"
    "7.8": "3.8"
    "7.9": "3.8"

command: [/etc/confluent/docker/run]
starts:
  - program: /etc/confluent/docker/run
    readsEnvironment: true

environment:
  sources:
    - variables:
        ZOOKEEPER_ADMIN_COMMAND_URL: admin.commandURL
        ZOOKEEPER_ADMIN_ENABLE_SERVER: admin.enableServer
        ZOOKEEPER_ADMIN_IDLE_TIMEOUT: admin.idleTimeout
        ZOOKEEPER_ADMIN_SERVER_ADDRESS: admin.serverAddress
        ZOOKEEPER_ADMIN_SERVER_PORT: admin.serverPort
        ZOOKEEPER_AUTH_PROVIDER_SASL: authProvider.sasl
        ZOOKEEPER_AUTH_PROVIDER_X509: authProvider.x509
        ZOOKEEPER_AUTOPURGE_PURGE_INTERVAL: autopurge.purgeInterval
        ZOOKEEPER_AUTOPURGE_SNAP_RETAIN_COUNT: autopurge.snapRetainCount
        ZOOKEEPER_CLIENT_CNXN_SOCKET: clientCnxnSocket
        ZOOKEEPER_CLIENT_PORT: clientPort
        ZOOKEEPER_CLIENT_PORT_ADDRESS: clientPortAddress
        ZOOKEEPER_CLIENT_PORT_UNIFICATION: client.portUnification
        ZOOKEEPER_CNX_TIMEOUT: cnxTimeout
        ZOOKEEPER_ELECTION_ALG: electionAlg
        ZOOKEEPER_FORCE_SYNC: forceSync
        ZOOKEEPER_FSYNC_WARNING_THRESHOLDMS: fsync.warningthresholdms
        ZOOKEEPER_GLOBAL_OUTSTANDING_LIMIT: globalOutstandingLimit
        ZOOKEEPER_INIT_LIMIT: initLimit
        ZOOKEEPER_JUTE_MAX_BUFFER: jute.maxbuffer
        ZOOKEEPER_LEADER_SERVES: leaderServes
        ZOOKEEPER_MAX_CLIENT_CNXNS: maxClientCnxns
        ZOOKEEPER_MAX_SESSION_TIMEOUT: maxSessionTimeout
        ZOOKEEPER_MIN_SESSION_TIMEOUT: minSessionTimeout
        ZOOKEEPER_PRE_ALLOC_SIZE: preAllocSize
        ZOOKEEPER_QUORUM_LISTEN_ON_ALL_IPS: quorumListenOnAllIPs
        ZOOKEEPER_SECURE_CLIENT_PORT: secureClientPort
        ZOOKEEPER_SERVERS: servers
        ZOOKEEPER_SERVER_CNXN_FACTORY: serverCnxnFactory
        ZOOKEEPER_SERVER_CNXN_SOCKET: serverCnxnSocket
        ZOOKEEPER_SKIP_ACL: skipACL
        ZOOKEEPER_SNAP_COUNT: snapCount
        ZOOKEEPER_SSL_AUTH_PROVIDER: ssl.authProvider
        ZOOKEEPER_SSL_CIPHER_SUITES: ssl.ciphersuites
        ZOOKEEPER_SSL_CLIENT_AUTH: ssl.clientAuth
        ZOOKEEPER_SSL_CONTEXT_SUPPLIER_CLASS: ssl.context.supplier.class
        ZOOKEEPER_SSL_CRL: ssl.crl
        ZOOKEEPER_SSL_ENABLED_PROTOCOLS: ssl.enabledProtocols
        ZOOKEEPER_SSL_HANDSHAKE_DETECTION_TIMEOUT_MILLIS: ssl.handshakeDetectionTimeoutMillis
        ZOOKEEPER_SSL_HOSTNAME_VERIFICATION: ssl.hostnameVerification
        ZOOKEEPER_SSL_KEYSTORE_LOCATION: ssl.keyStore.location
        ZOOKEEPER_SSL_KEYSTORE_PASSWORD: ssl.keyStore.password
        ZOOKEEPER_SSL_KEYSTORE_TYPE: ssl.keyStore.type
        ZOOKEEPER_SSL_OCPS: ssl.ocsp
        ZOOKEEPER_SSL_QUORUM: sslQuorum
        ZOOKEEPER_SSL_QUORUM_CIPHER_SUITES: ssl.quorum.ciphersuites
        ZOOKEEPER_SSL_QUORUM_CLIENT_AUTH: ssl.quorum.clientAuth
        ZOOKEEPER_SSL_QUORUM_CONTEXT_SUPPLIER_CLASS: ssl.quorum.context.supplier.class
        ZOOKEEPER_SSL_QUORUM_CRL: ssl.quorum.crl
        ZOOKEEPER_SSL_QUORUM_ENABLED_PROTOCOLS: ssl.quorum.enabledProtocols
        ZOOKEEPER_SSL_QUORUM_HANDSHAKE_DETECTION_TIMEOUT_MILLIS: ssl.quorum.handshakeDetectionTimeoutMillis
        ZOOKEEPER_SSL_QUORUM_HOSTNAME_VERIFICATION: ssl.quorum.hostnameVerification
        ZOOKEEPER_SSL_QUORUM_KEYSTORE_LOCATION: ssl.quorum.keyStore.location
        ZOOKEEPER_SSL_QUORUM_KEYSTORE_PASSWORD: ssl.quorum.keyStore.password
        ZOOKEEPER_SSL_QUORUM_KEYSTORE_TYPE: ssl.quorum.keyStore.type
        ZOOKEEPER_SSL_QUORUM_OCPS: ssl.quorum.ocsp
        ZOOKEEPER_SSL_QUORUM_TRUSTSTORE_LOCATION: ssl.quorum.trustStore.location
        ZOOKEEPER_SSL_QUORUM_TRUSTSTORE_PASSWORD: ssl.quorum.trustStore.password
        ZOOKEEPER_SSL_QUORUM_TRUSTSTORE_TYPE: ssl.quorum.trustStore.type
        ZOOKEEPER_SSL_TRUSTSTORE_LOCATION: ssl.trustStore.location
        ZOOKEEPER_SSL_TRUSTSTORE_PASSWORD: ssl.trustStore.password
        ZOOKEEPER_SSL_TRUSTSTORE_TYPE: ssl.trustStore.type
        ZOOKEEPER_SYNC_ENABLED: syncEnabled
        ZOOKEEPER_SYNC_LIMIT: syncLimit
        ZOOKEEPER_TICK_TIME: tickTime
        ZOOKEEPER_TRACE_FILE: traceFile
        ZOOKEEPER_X509_AUTHENTICATION_PROVIDER_SUPER_USER: X509AuthenticationProvider.superUser

defaults:
  dataDir: /var/lib/zookeeper/data
  dataLogDir: /var/lib/zookeeper/log
  quorumListenOnAllIPs: "false"
  maxClientCnxns: "60"
  autopurge.purgeInterval: "0"
ports:
  client: 2181
  follower: 2888
  election: 3888
serviceLinks: ignored
