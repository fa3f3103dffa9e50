# Kroxylicious, a Kafka protocol proxy. Its operator runs it standalone, and its webhook injects it
# as an application sidecar, which the rules detect separately (facts/objects/sidecar.go).
#
# It reads no variables. The broker addresses are in the YAML file given with --config.
#
# Sources: kroxylicious-app/src/main/docker/proxy.dockerfile, ProxyDeploymentDependentResource.java
# and PodMutator.java in kroxylicious/kroxylicious.
name: kroxylicious
title: Kroxylicious
product: bridge
reference: https://kroxylicious.io/documentation/

images:
  - repository: kroxylicious/proxy
  - repository: kroxylicious/kroxylicious

entrypoint: [/usr/bin/tini, --, /opt/kroxylicious/bin/kroxylicious-start.sh]
starts:
  - {program: kroxylicious-start.sh}

ports:
  management: 9190
serviceLinks: ignored
