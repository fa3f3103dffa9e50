package servers

import (
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"strconv"
	"strings"
	"testing"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

// An attempt is something that a user tries on a broker. Kafka treats the topic name "hardcode"
// specially, so one topic shares a prefix with it.
type attempt struct {
	*testing.T
	*guarded
	admin *kgo.Client
	user  string
	// name is that of the topic, and other that of the group or transactional ID.
	name, other string
}

var attemptNames = []string{"a", "ab", "b", "hat"}

// attempts pairs the arguments of can-i with the real requests. The topics NAME exist, and NAME.new
// do not.
var attempts = []struct {
	question string
	try      func(context.Context, *attempt) error
}{
	{"produce NAME", func(ctx context.Context, a *attempt) error {
		return a.with(func(c *kgo.Client) error { return c.ProduceSync(ctx, &kgo.Record{Topic: a.name}).FirstErr() })
	}},
	{"produce NAME --transactional-id OTHER", func(ctx context.Context, a *attempt) error {
		return a.with(func(c *kgo.Client) error { return transact(ctx, c, a.name) }, kgo.TransactionalID(a.other))
	}},
	{"consume NAME --group OTHER", consumeOnce},
	{"create topic NAME.new", asAdmin(func(ctx context.Context, a *attempt, c *kadm.Client) error {
		if _, err := c.CreateTopic(ctx, 1, 1, nil, a.name+".new"); err != nil {
			return err
		}
		_, err := kadm.NewClient(a.admin).DeleteTopic(ctx, a.name+".new")
		return err
	})},
	{"delete topic NAME.new", asAdmin(func(ctx context.Context, a *attempt, c *kadm.Client) error {
		if _, err := kadm.NewClient(a.admin).CreateTopic(ctx, 1, 1, nil, a.name+".new"); err != nil {
			return err
		}
		_, err := c.DeleteTopic(ctx, a.name+".new")
		if err != nil {
			if _, err := kadm.NewClient(a.admin).DeleteTopic(ctx, a.name+".new"); err != nil {
				a.Fatal(err)
			}
		}
		return err
	})},
	{"describe topic NAME", asAdmin(func(ctx context.Context, a *attempt, c *kadm.Client) error {
		topics, err := c.ListTopics(ctx, a.name)
		return errors.Join(err, topics.Error())
	})},
	{"alter topic NAME", asAdmin(func(ctx context.Context, a *attempt, c *kadm.Client) error {
		results, err := c.ValidateUpdatePartitions(ctx, 2, a.name)
		return errors.Join(err, results.Error())
	})},
	{"describe-configs topic NAME", asAdmin(func(ctx context.Context, a *attempt, c *kadm.Client) error {
		results, err := c.DescribeTopicConfigs(ctx, a.name)
		return errors.Join(err, first(results).Err)
	})},
	{"alter-configs topic NAME", asAdmin(func(ctx context.Context, a *attempt, c *kadm.Client) error {
		results, err := c.AlterTopicConfigs(ctx, []kadm.AlterConfig{{Name: "retention.ms", Value: new("86400000")}}, a.name)
		return errors.Join(err, first(results).Err)
	})},
	{"describe group OTHER", asAdmin(func(ctx context.Context, a *attempt, c *kadm.Client) error {
		_, err := c.FetchOffsets(ctx, a.other)
		return err
	})},
	{"describe cluster", func(ctx context.Context, a *attempt) error {
		return a.with(func(c *kgo.Client) error {
			response, err := kmsg.NewPtrListPartitionReassignmentsRequest().RequestWith(ctx, c)
			if err != nil {
				return err
			}
			return kerr.ErrorForCode(response.ErrorCode)
		})
	}},
	{"idempotent-write cluster", func(ctx context.Context, a *attempt) error {
		return a.with(func(c *kgo.Client) error {
			_, _, err := c.ProducerID(ctx)
			return err
		})
	}},
}

func first[T any](all []T) (one T) {
	if len(all) > 0 {
		return all[0]
	}
	return one
}

func (a *attempt) with(use func(*kgo.Client) error, options ...kgo.Opt) error {
	client := a.client(a.T, a.user, options...)
	defer client.Close()
	return use(client)
}

func asAdmin(use func(context.Context, *attempt, *kadm.Client) error) func(context.Context, *attempt) error {
	return func(ctx context.Context, a *attempt) error {
		return a.with(func(c *kgo.Client) error { return use(ctx, a, kadm.NewClient(c)) })
	}
}

func transact(ctx context.Context, c *kgo.Client, topic string) error {
	if err := c.BeginTransaction(); err != nil {
		return err
	}
	if err := c.ProduceSync(ctx, &kgo.Record{Topic: topic}).FirstErr(); err != nil {
		return err
	}
	return c.EndTransaction(ctx, kgo.TryCommit)
}

// consumeOnce reads a record in a group, and commits the start of the topic for the next attempt.
func consumeOnce(ctx context.Context, a *attempt) error {
	return a.with(func(c *kgo.Client) error {
		fetches := c.PollRecords(ctx, 1)
		for fetches.Empty() && fetches.Err() == nil {
			fetches = c.PollRecords(ctx, 1)
		}
		if err := fetches.Err(); err != nil {
			return err
		}
		return c.CommitRecords(ctx, &kgo.Record{Topic: a.name, Offset: -1, LeaderEpoch: -1})
	}, kgo.ConsumeTopics(a.name), kgo.ConsumerGroup(a.other), kgo.DisableAutoCommit())
}

func isDenial(err error) bool {
	return errors.Is(err, kerr.TopicAuthorizationFailed) || errors.Is(err, kerr.GroupAuthorizationFailed) ||
		errors.Is(err, kerr.ClusterAuthorizationFailed) || errors.Is(err, kerr.TransactionalIDAuthorizationFailed)
}

// requestACLs returns a few ACLs that often decide an attempt. They include operations that
// kafka-acls.sh does not offer, such as Delete on the cluster, and receipts.
func (g *generator) requestACLs() []access.Binding {
	operations := []access.Operations{
		access.All, access.All, access.All, access.Read, access.Write, access.Write, access.Describe, access.Describe,
		access.Create, access.Delete, access.Alter, access.DescribeConfigs, access.AlterConfigs, access.IdempotentWrite,
	}
	acls := make([]access.Binding, 1+g.IntN(pick(g, []int{5, 20, 40})))
	for i := range acls {
		b := access.Binding{
			Principal: pick(g, []string{"User:alice", "User:bob", access.Everybody}), Host: pick(g, []string{"*", "*", "*", "*", "127.0.0.1", "10.0.0.1"}),
			Operation: pick(g, operations), Deny: g.IntN(6) == 0,
		}
		b.Resource = pick(g, []access.Resource{access.Topic, access.Topic, access.Topic, access.Group, access.TransactionalID, access.Cluster})
		switch kind := g.IntN(4); {
		case b.Resource == access.Cluster:
			b.Name = access.ClusterName
		case kind == 0:
			b.Name = access.Anything
		case kind == 1:
			b.Name = pick(g, attemptNames) + pick(g, []string{"", "", ".new"})
		default:
			b.Name, b.Prefixed = pick(g, []string{"a", "ab", "b", "har", "ha"}), true
		}
		if g.IntN(12) == 0 {
			b = b.Receipt("test")
		}
		acls[i] = b
	}
	return access.New(acls, access.Config{}).Bindings()
}

func TestCanIMatchesRealRequests(t *testing.T) {
	t.Parallel()
	for i, r := range KafkaReleases {
		for _, open := range []bool{false, true} {
			sets := 150
			if !*long {
				if sets = 8; open != (i == len(KafkaReleases)-1) {
					continue
				}
			}
			t.Run(fmt.Sprintf("%s allow-if-none=%t", r.Version, open), func(t *testing.T) {
				t.Parallel()
				compareRequests(t, r, open, sets)
			})
		}
	}
}

func compareRequests(t *testing.T, r Release, open bool, sets int) {
	node := prepare(t, r, "warn", "alice", "bob")
	node.start(t, fmt.Sprintf("%sallow.everyone.if.no.acl.found=%t\n", quickStart, open))
	admin := node.client(t, "admin")
	defer admin.Close()
	fill(t, admin, attemptNames...)
	eventually(t, "the group coordinator", func() error {
		_, err := kadm.NewClient(admin).FetchOffsets(t.Context(), "any")
		return err
	})
	g := &generator{Rand: rand.New(rand.NewPCG(*seed, uint64(r.Version[0])))}
	results := map[bool]int{}
	for range sets {
		acls := g.requestACLs()
		node.enforce(t, acls)
		for _, kind := range attempts {
			a := &attempt{t, node, admin, pick(g, []string{"alice", "bob"}), pick(g, attemptNames), pick(g, attemptNames)}
			question := strings.NewReplacer("NAME", a.name, "OTHER", a.other).Replace(kind.question)
			ctx, cancel := context.WithTimeout(t.Context(), patience)
			err := kind.try(ctx, a)
			if cancel(); err != nil && !isDenial(err) {
				t.Fatalf("%s as %s: %v\n%s", question, a.user, err, access.WriteList(acls))
			}
			code, stdout, stderr := sluice(t, access.WriteList(acls), append(strings.Fields("can-i "+question),
				"--principal", "User:"+a.user, "--acls", "-", "--host", "127.0.0.1", "--allow-if-none="+strconv.FormatBool(open))...)
			if code > 1 || (code == 0) != (err == nil) {
				t.Fatalf("%s: the broker returns %v, and can-i prints\n%s%s\n%s", question, err, stdout, stderr, access.WriteList(acls))
			}
			results[err == nil]++
		}
	}
	t.Logf("%d requests succeeded and %d were denied, all as predicted", results[true], results[false])
	if min(results[true], results[false]) < sets {
		t.Error("nearly all answers are the same: too little was compared")
	}
}
