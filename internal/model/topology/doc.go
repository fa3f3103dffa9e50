// Package topology answers three questions that all commands must answer alike:
//
//   - Which Service does a pod reach under a name? See Resolve.
//   - Which brokers and controllers form one Kafka cluster? See Node.SameCluster, and Index for many nodes.
//   - As which service account does a pod run? See ServiceAccount.
//
// A cluster is defined by its quorum. Two StatefulSets that name the controller c-0.c and
// c-0.c.kafka.svc.cluster.local form one cluster. If one names the Service zookeeper and the other the
// pod zk-0.zk, that depends on the Services, and without them the answer is unknown.
package topology
