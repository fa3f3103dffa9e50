package servers

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sluice-dev/sluice/access"
)

const learnedACLs = `User:copier may Read topic orders
User:lister may Write topic orders
User:producer may Write topic orders
User:reader may Read topic orders
User:copier may Write topic totals
User:lister may Create topic visits
User:copier may Read group copier
User:reader may Read group reader
User:copier may Write transactional-ids copier-*
`

// An open cluster is learned from Kafka's log and from the plugin's. Its franz-go clients keep running
// while the ACLs are added and the cluster is closed, and Java clients start before and after that.
func TestLearnedACLsKeepClientsWorking(t *testing.T) {
	releases := KafkaReleases[len(KafkaReleases)-1:]
	if *long {
		releases = KafkaReleases
	}
	for _, r := range releases {
		t.Run(r.Version, func(t *testing.T) {
			g := prepare(t, r, "debug", "producer", "copier", "reader", "lister")
			g.installPlugin(t)
			g.start(t, quickStart+"allow.everyone.if.no.acl.found=true\nauthorizer.class.name=dev.sluice.kafka.CountingAuthorizer\nsluice.clients.learn=true\n")
			admin := g.client(t, "admin")
			defer admin.Close()
			fill(t, admin, "orders", "totals", "salaries")
			running := g.runClients(t, 1)
			defer running.stop()
			running.progress(t)
			g.javaClients(t, 1)
			g.listAndCreate(t)

			acls := g.learn(t, func(line string) bool { return !strings.Contains(line, "rule FirstUse") })
			if byPlugin := g.learn(t, func(line string) bool { return strings.Contains(line, "rule FirstUse") }); !slices.Equal(byPlugin, acls) {
				t.Errorf("the plugin's log gives %v, and Kafka's %v", byPlugin, acls)
			}
			var got strings.Builder
			for _, b := range acls {
				fmt.Fprintln(&got, b)
			}
			if got.String() != learnedACLs {
				t.Errorf("learned\n%swant\n%s", &got, learnedACLs)
			}

			g.enforce(t, acls)
			running.progress(t)
			g.process.Stop()
			g.start(t, "allow.everyone.if.no.acl.found=false\n")
			running.progress(t)
			running.stop()
			running = g.runClients(t, 2)
			defer running.stop()
			running.progress(t)
			g.javaClients(t, 2)
			if _, err := kadm.NewClient(admin).DeleteTopic(t.Context(), "visits"); err != nil {
				t.Fatal(err)
			}
			g.listAndCreate(t)
			for line := range strings.Lines(g.process.said(t)) {
				if strings.Contains(line, " is Denied ") {
					t.Errorf("a client was denied: %s", line)
				}
			}
			intruder := g.client(t, "producer")
			defer intruder.Close()
			if err := intruder.ProduceSync(t.Context(), &kgo.Record{Topic: "salaries"}).FirstErr(); !isDenial(err) {
				t.Errorf("writing to a topic that was not learned: %v", err)
			}
		})
	}
}

// installPlugin compiles the counting authorizer into the node's class path.
func (g *guarded) installPlugin(t *testing.T) {
	t.Helper()
	const sources = "../../principal/src/main/java"
	jars, err := g.release.jars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	command := exec.CommandContext(t.Context(), "javac", "-J-XX:TieredStopAtLevel=1", "-proc:none", "-cp", jars+"/*", "-sourcepath", sources, "-d", g.directory,
		sources+"/dev/sluice/kafka/CountingAuthorizer.java")
	if out, err := command.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
}

// learn runs acl learn on some lines of the log, and returns the ACLs of the Roles that it writes.
func (g *guarded) learn(t *testing.T, keep func(line string) bool) []access.Binding {
	t.Helper()
	log := strings.Join(slices.DeleteFunc(slices.Collect(strings.Lines(g.process.said(t))), func(line string) bool {
		return !keep(line) || !strings.HasSuffix(line, "\n")
	}), "")
	if _, _, notes := sluice(t, log, "acl", "learn", "-"); !strings.Contains(notes, "--prefix transactional-id:copier-\n") {
		t.Errorf("no prefix is suggested for the generated transactional IDs:\n%s", notes)
	}
	code, roles, notes := sluice(t, log, "acl", "learn", "--cluster", "kafka/events", "--prefix", "transactional-id:copier-", "-")
	if t.Log(notes); code != 0 {
		t.Fatalf("acl learn exits with %d", code)
	}
	_, list, problems := sluice(t, roles, "acl", "convert", "-")
	acls, err := access.ReadList("the Roles", list)
	if err != nil {
		t.Fatal(err, problems)
	}
	return access.New(acls, access.Config{}).Bindings()
}

// generatedID returns a transactional ID that differs in each run of a client.
func generatedID(client, run int) string { return fmt.Sprintf("copier-%d%07d", client, run) }

// javaClients runs a producer, a transactional producer and a group consumer to completion.
func (g *guarded) javaClients(t *testing.T, round int) {
	t.Helper()
	directory := t.TempDir()
	config := func(user, more string) string {
		return write(t, directory, user, "bootstrap.servers=%s\n%s%s", g.address(), login(user), more)
	}
	// The range assignor gives the only partition to the first member ID, which starts with client.id.
	steps := write(t, directory, "steps", "produce\t%s\torders\nproduce\t%s\ttotals\nconsume\t%s\torders\n", config("producer", ""),
		config("copier", "transactional.id="+generatedID(1, round)), config("reader", "group.id=reader\nclient.id=a\n"))
	run(t, clientsOf(g.release.Version), clientsProgram, "in-turn", steps)
}

// listAndCreate lists all topics and groups, creates a topic, and writes to another.
func (g *guarded) listAndCreate(t *testing.T) {
	t.Helper()
	client := g.client(t, "lister")
	defer client.Close()
	admin := kadm.NewClient(client)
	_, topics := admin.ListTopics(t.Context())
	_, groups := admin.ListGroups(t.Context())
	_, created := admin.CreateTopic(t.Context(), 1, 1, nil, "visits")
	if err := errors.Join(topics, groups, created, client.ProduceSync(t.Context(), &kgo.Record{Topic: "orders"}).FirstErr()); err != nil {
		t.Fatal(err)
	}
}

// runningClients counts the successful steps of each client.
type runningClients struct {
	steps [3]atomic.Int64
	stop  func()
}

// runClients runs a producer, a group consumer and a transactional copier until they are stopped. An
// authorization error fails the test; other errors are expected while the broker restarts.
//
// Stop them before the test ends and kills the broker: a record in flight cannot be canceled, and would
// wait for that broker forever.
func (g *guarded) runClients(t *testing.T, round int) *runningClients {
	t.Helper()
	group := func(name string) []kgo.Opt {
		return []kgo.Opt{kgo.ConsumeTopics("orders"), kgo.ConsumerGroup(name), kgo.Balancers(kgo.RangeBalancer()), kgo.HeartbeatInterval(200 * time.Millisecond)}
	}
	producer, reader := g.client(t, "producer"), g.client(t, "reader", group("reader")...)
	copier, err := kgo.NewGroupTransactSession(append(group("copier"), append(g.options("copier"), kgo.TransactionalID(generatedID(2, round)))...)...)
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithCancel(context.WithoutCancel(t.Context()))
	var wait sync.WaitGroup
	running := &runningClients{stop: sync.OnceFunc(func() {
		cancel()
		wait.Wait()
		producer.Close()
		reader.Close()
		copier.Close()
	})}
	for i, step := range []func() error{
		func() error { return producer.ProduceSync(ctx, &kgo.Record{Topic: "orders"}).FirstErr() },
		func() error { return errors.Join(reader.PollFetches(ctx).Err(), reader.CommitUncommittedOffsets(ctx)) },
		func() error {
			if err := errors.Join(copier.PollFetches(ctx).Err(), copier.Begin()); err != nil {
				_, ended := copier.End(ctx, kgo.TryAbort)
				return errors.Join(err, ended)
			}
			written := copier.ProduceSync(ctx, &kgo.Record{Topic: "totals"}).FirstErr()
			_, ended := copier.End(ctx, written == nil)
			return errors.Join(written, ended)
		},
	} {
		wait.Go(func() {
			for ; ctx.Err() == nil; time.Sleep(100 * time.Millisecond) {
				if err := step(); err == nil {
					running.steps[i].Add(1)
				} else if isDenial(err) {
					t.Errorf("client %d: %v", i, err)
				}
			}
		})
	}
	return running
}

// progress waits until each client has done a whole step from now on.
func (r *runningClients) progress(t *testing.T) {
	t.Helper()
	for i := range r.steps {
		goal := r.steps[i].Load() + 2
		eventually(t, fmt.Sprint("client ", i), func() error {
			if r.steps[i].Load() < goal {
				return errors.New("it makes no progress")
			}
			return nil
		})
	}
}
