# ACLs as Supertubes and Calisti declare
# them: roles on resource selectors.
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaCluster
metadata:
  name: events
  namespace: kafka
spec:
  clusterImage: ghcr.io/banzaicloud/kafka:2.13-3.4.1
  readOnlyConfig: |
    authorizer.class.name=kafka.security.authorizer.AclAuthorizer
    allow.everyone.if.no.acl.found=false
  zkAddresses: ["zookeeper-client.zookeeper:2181"]
---
apiVersion: v1
kind: Namespace
metadata:
  name: team
---
apiVersion: v1
kind: Namespace
metadata:
  name: team-shop
---
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaResourceSelector
metadata:
  name: orders
  namespace: kafka
spec:
  type: topic
  name: orders.
  pattern: prefixed
---
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaResourceSelector
metadata:
  name: results
  namespace: kafka
spec:
  type: topic
  name: results.
  pattern: prefixed
---
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaResourceSelector
metadata:
  name: checkout-group
  namespace: kafka
spec:
  type: group
  name: checkout
  pattern: literal
---
# The service account checkout of the namespace team.
apiVersion: kafka.banzaicloud.io/v1beta1
kind: KafkaACL
metadata:
  name: checkout
  namespace: kafka
spec:
  clusterRef:
    name: events
    namespace: kafka
  kind: User
  name: CN=team-checkout
  roles:
    - name: consumer
      resourceSelectors:
        - name: orders
          namespace: kafka
        - name: checkout-group
          namespace: kafka
    - name: producer
      resourceSelectors:
        - name: results
          namespace: kafka
