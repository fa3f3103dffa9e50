# A container that cannot be recognized by its image or command. Its role comes from one of:
#
# - the annotation sluice.dev/role
# - the annotation sluice.dev/wait-for, which makes it a client
# - variables that only a server sets, such as KAFKA_LISTENERS with quorum voters or ZooKeeper
# - an image name such as .../kafka or .../zookeeper, together with the declared ports
#
# Its config is unknown, so it only gets the changes that every server in a mesh needs: it starts
# after its sidecar and stops before it. Service links are disabled too, unless the role was
# inferred from the image name alone.
name: private-image
title: Private images
product: any
reference: https://github.com/sluice-dev/sluice/blob/main/docs/configuration.md#private-images

kraftVariables:
  - KAFKA_PROCESS_ROLES
  - KAFKA_CONTROLLER_QUORUM_VOTERS
  - KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS
  - KAFKA_CFG_PROCESS_ROLES
  - KAFKA_CFG_CONTROLLER_QUORUM_VOTERS
  - KAFKA_CFG_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS
serviceLinks: ignored
