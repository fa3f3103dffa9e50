package objects_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/facts/factstest"
	"github.com/sluice-dev/sluice/facts/objects"
	"github.com/sluice-dev/sluice/surroundings"
)

func TestGrants(t *testing.T) {
	const (
		strimzi   = "{apiVersion: kafka.strimzi.io/v1, kind: KafkaUser, metadata: {name: alice, namespace: kafka, labels: {strimzi.io/cluster: events}}, spec: {authentication: {type: %s}, authorization: {type: simple, acls: [%s]}}}"
		koperator = "{apiVersion: kafka.banzaicloud.io/v1alpha1, kind: KafkaUser, metadata: {name: alice, namespace: shop}, spec: {clusterRef: {name: events, namespace: kafka}, topicGrants: [{topicName: orders, accessType: %s, patternType: prefixed}]}}"
		job       = "{apiVersion: batch/v1, kind: Job, metadata: {name: j, namespace: kafka}, spec: {template: {spec: {containers: [{name: a, image: x, command: [sh, -c, %q]}]}}}}"
	)
	tests := []struct{ name, manifest, want string }{
		{"a user with a certificate", fmt.Sprintf(strimzi, "tls", "{resource: {type: topic, name: t}, operations: [Read, Write]}"), "kafka/events User:CN=alice: may Read topic t; may Write topic t"},
		{"a deny for one address", fmt.Sprintf(strimzi, "scram-sha-512", "{type: deny, resource: {type: group, name: g, patternType: prefix}, operation: All, host: 10.0.0.1}"), "kafka/events User:alice: may not All groups g* from 10.0.0.1"},
		{"unknown operation", fmt.Sprintf(strimzi, "tls", "{resource: {type: topic, name: t}, operations: [Fly]}"), `unknown Kafka operation "Fly"`},
		{"unknown resource", fmt.Sprintf(strimzi, "tls", "{resource: {type: galaxy, name: t}, operations: [Read]}"), "this ACL has an unknown resource, pattern or permission type"},
		{"read grant", fmt.Sprintf(koperator, "read"), "kafka/events User:CN=alice: may Read topics orders*; may Describe topics orders*; may DescribeConfigs topics orders*; may Read all groups"},
		{"write grant", fmt.Sprintf(koperator, "write"), "kafka/events User:CN=alice: may Write topics orders*; may Create topics orders*; may Describe topics orders*; may DescribeConfigs topics orders*"},
		{"invalid grant", fmt.Sprintf(koperator, "delete"), "a Koperator grant must be read or write, not Delete"},
		{"a command", fmt.Sprintf(job, "kafka-acls.sh --add --allow-principal User:a --operation Read --topic t"), " : User:a may Read topic t"},
		{"command with a namespace", fmt.Sprintf(job, "kafka-acls.sh --bootstrap-server kafka.shop.svc:9092 --add --allow-principal User:a --operation Read --topic t"), "shop/ : User:a may Read topic t"},
		{"a command with a variable", fmt.Sprintf(job, "kafka-acls.sh --add --allow-principal User:a --operation Read --topic $TOPIC"), "the value of $TOPIC is unknown"},
		{"a dollar sign in a group", fmt.Sprintf(strimzi, "tls", "{resource: {type: group, name: $Main}, operations: [Read]}"), "kafka/events User:CN=alice: may Read group $Main"},
		{"a placeholder in a group", fmt.Sprintf(strimzi, "tls", "{resource: {type: group, name: '${STAGE}'}, operations: [Read]}"), "the value of ${STAGE} is unknown"},
		{"a prefix on the cluster", fmt.Sprintf(strimzi, "tls", "{resource: {type: cluster, patternType: prefix}, operations: [Alter]}"), "kafka/events User:CN=alice: may Alter the cluster"},
		{"a rule without operations", fmt.Sprintf(strimzi, "tls", "{type: deny, resource: {type: topic, name: t}}"), "needs either a list in operations"},
		{"operations that are no list", fmt.Sprintf(strimzi, "tls", "{type: deny, resource: {type: topic, name: t}, operations: Read}"), "needs either a list in operations"},
		{"Supertubes role", "{apiVersion: kafka.banzaicloud.io/v1beta1, kind: KafkaACL, metadata: {name: a, namespace: kafka}, spec: {clusterRef: {name: events}}}", "the permissions of a KafkaACL's roles are unknown"},
		{"unrelated object", "{apiVersion: v1, kind: Service, metadata: {name: a}}", "nothing"},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			got := "nothing"
			if g := objects.Grants(t.Context(), factstest.Read(t, test.manifest).Root, "kafka", surroundings.None{}); g != nil {
				got = grantsOf(g)
			}
			if got != test.want && (!strings.Contains(got, test.want) || !strings.HasPrefix(got, "unreadable")) {
				t.Errorf("got\n%s\nwant\n%s", got, test.want)
			}
		})
	}
}

func grantsOf(g *objects.ACLSource) string {
	if g.Unreadable != nil {
		return "unreadable: " + g.Unreadable.Error()
	}
	all := make([]string, len(g.ACLs))
	for i, b := range g.ACLs {
		all[i] = strings.TrimPrefix(b.String(), g.Principal+" ")
	}
	return g.Cluster.String() + " " + g.Principal + ": " + strings.Join(all, "; ")
}
