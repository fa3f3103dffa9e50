package kafka

import (
	"fmt"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/internal/kafka/kafkatest"
)

// replica scripts broker 7, which describes the topic orders and also has a log of the topic other.
type replica struct {
	// other is the error code for that topic, and config that for the config of orders.
	other, config int16
	minISR        string
	noLogDirs     bool
}

func (r replica) answer(request kmsg.Request, response kmsg.Response) bool {
	switch response := response.(type) {
	case *kmsg.DescribeLogDirsResponse:
		if !r.noLogDirs {
			response.Dirs = []kmsg.DescribeLogDirsResponseDir{{Topics: []kmsg.DescribeLogDirsResponseDirTopic{{Topic: "orders"}, {Topic: "other"}}}}
		}
	case *kmsg.MetadataResponse:
		response.Brokers = []kmsg.MetadataResponseBroker{{NodeID: 6}, {NodeID: 7}}
		response.Topics = []kmsg.MetadataResponseTopic{{Topic: new("orders"), Partitions: []kmsg.MetadataResponseTopicPartition{{Leader: 6, Replicas: []int32{7, 6}, ISR: []int32{6}}}}}
		if request.(*kmsg.MetadataRequest).Topics != nil {
			response.Topics = []kmsg.MetadataResponseTopic{{Topic: new("other"), ErrorCode: r.other}}
		}
	case *kmsg.DescribeConfigsResponse:
		response.Resources = []kmsg.DescribeConfigsResponseResource{
			{ResourceName: "6", ErrorCode: kerr.InvalidRequest.Code},
			{ResourceName: "7", Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: "process.roles", Value: new("broker")}}},
		}
		if request.(*kmsg.DescribeConfigsRequest).Resources[0].ResourceType == kmsg.ConfigResourceTypeTopic {
			response.Resources = []kmsg.DescribeConfigsResponseResource{
				{ResourceName: "orders", ErrorCode: r.config, Configs: []kmsg.DescribeConfigsResponseResourceConfig{{Name: minISRProperty, Value: &r.minISR}}},
			}
		}
	}
	return true
}

func scripted(t *testing.T, handler kafkatest.Handler) *Client {
	t.Helper()
	client, err := Connect(Options{Bootstrap: []string{kafkatest.Start(t, handler)}})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(client.Close)
	return client
}

func TestReplicationIsCompleteOrFails(t *testing.T) {
	deleted, denied := kerr.UnknownTopicOrPartition.Code, kerr.TopicAuthorizationFailed.Code
	for broker, want := range map[replica]string{
		{other: deleted, minISR: "2"}:                  "broker 7 of [6 7], KRaft true: orders-0 has ISR [6] and min 2",
		{other: denied, minISR: "2"}:                   `such as "other"; this requires Describe on all topics`,
		{other: deleted, config: denied}:               "requires DescribeConfigs on all topics",
		{other: deleted}:                               "does not report min.insync.replicas",
		{other: deleted, minISR: "2", noLogDirs: true}: "requires Describe on the cluster",
	} {
		state, err := scripted(t, broker.answer).Replication(t.Context())
		got := fmt.Sprint(err)
		if err == nil {
			p := state.Partitions[0]
			got = fmt.Sprintf("broker %d of %v, KRaft %t: %s has ISR %v and min %d", state.Broker, state.Live, state.KRaft, p, p.ISR, p.MinISR)
		}
		if !strings.Contains(got, want) {
			t.Errorf("%+v: %s", broker, got)
		}
	}
}

func TestVotersAreCaughtUpByTheLeadersClock(t *testing.T) {
	for leader, want := range map[int32]string{2: "[1 2]", -1: "no leader"} {
		quorum, err := scripted(t, func(_ kmsg.Request, response kmsg.Response) bool {
			log := kmsg.DescribeQuorumResponseTopicPartition{LeaderID: leader}
			for id, at := range []int64{-1, 8500, 10000, 7000} {
				log.CurrentVoters = append(log.CurrentVoters, kmsg.DescribeQuorumResponseTopicPartitionReplicaState{ReplicaID: int32(id), LastCaughtUpTimestamp: at})
			}
			response.(*kmsg.DescribeQuorumResponse).Topics = []kmsg.DescribeQuorumResponseTopic{{Partitions: []kmsg.DescribeQuorumResponseTopicPartition{log}}}
			return true
		}).Quorum(t.Context())
		got := fmt.Sprint(err)
		if err == nil {
			got = fmt.Sprint(quorum.CaughtUp)
		}
		if !strings.Contains(got, want) {
			t.Errorf("leader %d: %s", leader, got)
		}
	}
}
