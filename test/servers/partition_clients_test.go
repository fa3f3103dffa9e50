package servers

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"os/exec"
	"strings"

	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sluice-dev/sluice/access"
)

// A clientTask is what an ordinary client does with one partition.
type clientTask struct {
	who tenant
	// verb is produce, transact or consume. A consumer reads seededRecords, each with its own fetch.
	verb      string
	partition access.Partition
	// name is the group or the transactional ID, and value is the record to write or keepRunning.
	name, value string
}

// keepRunning leaves a consumer connected, so that the next task of its group reads again with it.
const keepRunning = "keep-running"

// An ordinaryClient runs a task, and returns the values that it read, even with an error.
type ordinaryClient func(task clientTask) (read string, err error)

var errJavaDenied = errors.New("the Java client got an AuthorizationException")

// startJava runs the Java client of the broker's release, which takes one task per line.
func (p *partitionProof) startJava() ordinaryClient {
	jars, err := p.node.release.jars(p.t.Context())
	if err != nil {
		p.t.Fatal(err)
	}
	command := exec.CommandContext(p.t.Context(), "java", "-Xmx256m", "-XX:TieredStopAtLevel=1", "-cp", jars+"/*", "testdata/Partitions.java")
	var logged strings.Builder
	command.Stderr = &logged
	in, inErr := command.StdinPipe()
	out, outErr := command.StdoutPipe()
	if err := errors.Join(inErr, outErr, command.Start()); err != nil {
		p.t.Fatal(err)
	}
	p.t.Cleanup(func() { _ = command.Wait() }) // the test's context has killed it
	lines := bufio.NewScanner(out)
	return func(task clientTask) (string, error) {
		address, user := p.node.sidecars[string(task.who)], "-"
		if !task.who.inMesh() {
			address, user = p.node.address(), string(task.who)
		}
		_, _ = fmt.Fprintln(in, task.verb, address, user, task.partition.Topic, task.partition.Number, task.name, task.value) // a failure ends the output
		for lines.Scan() {
			switch outcome, rest, _ := strings.Cut(lines.Text(), " "); outcome {
			case "worked":
				return rest, nil
			case "denied":
				return rest, errJavaDenied
			case "failed":
				return rest, errors.New(rest)
			}
		}
		return "", fmt.Errorf("the Java client exited: %w\n%s", command.Wait(), logged.String())
	}
}

// franzClient returns the running client of a task's group, or else a new one.
func (p *partitionProof) franzClient(task clientTask) *kgo.Client {
	if client := p.running[task.name]; client != nil {
		client.SetOffsets(map[string]map[int32]kgo.EpochOffset{task.partition.Topic: {task.partition.Number: {Epoch: -1}}})
		return client
	}
	options := []kgo.Opt{kgo.RecordPartitioner(kgo.ManualPartitioner()), kgo.ProducerBatchCompression(kgo.NoCompression()), kgo.UnknownTopicRetries(0)}
	switch task.verb {
	case "transact":
		options = append(options, kgo.TransactionalID(task.name))
	case "consume":
		options = append(options, kgo.FetchMaxPartitionBytes(1),
			kgo.ConsumePartitions(map[string]map[int32]kgo.Offset{task.partition.Topic: {task.partition.Number: kgo.NewOffset().AtStart()}}))
	}
	if task.who.inMesh() {
		return p.node.meshClient(p.t, string(task.who), options...)
	}
	return p.node.client(p.t, string(task.who), append(options, kgo.DisableFetchSessions())...)
}

func (p *partitionProof) franz(task clientTask) (read string, err error) {
	ctx, cancel := context.WithTimeout(p.t.Context(), patience)
	defer cancel()
	client := p.franzClient(task)
	if task.value == keepRunning {
		p.running[task.name] = client
	} else {
		defer client.Close()
	}
	record := &kgo.Record{Topic: task.partition.Topic, Partition: task.partition.Number, Value: []byte(task.value)}
	switch task.verb {
	case "produce":
		return "", client.ProduceSync(ctx, record).FirstErr()
	case "transact":
		if err := client.BeginTransaction(); err != nil {
			return "", err
		}
		if err := client.ProduceSync(ctx, record).FirstErr(); err != nil {
			return "", err
		}
		return "", client.EndTransaction(ctx, kgo.TryCommit)
	}
	for count := 0; count < seededRecords && err == nil; {
		fetches := client.PollFetches(ctx)
		for record := range fetches.RecordsAll() {
			read, count = read+string(record.Value), count+1
		}
		err = fetches.Err()
	}
	return read, err
}

// runClient lets an ordinary client use a partition, and compares the result with that of can-i.
func (p *partitionProof) runClient(library string, client ordinaryClient, verb string, granted bool) {
	task, operation := clientTask{who: anyOf(p.Rand, tenants), verb: verb, name: p.newName(), value: "-"}, access.Write
	question := map[string][]string{"produce": {"produce"}, "transact": {"produce", "--transactional-id", task.name}, "consume": {"consume", "--group", task.name}}[verb]
	if verb == "consume" {
		operation = access.Read
	}
	candidates := p.onlyByGrant(task.who, operation)
	if !granted || len(candidates) == 0 {
		candidates = allPartitions()
	}
	if task.partition = anyOf(p.Rand, candidates); operation == access.Write {
		task.value = p.newRecord(task.who, task.partition)
	}
	yes, whole := p.canI(task.who, task.partition, question...), p.wholeTopic(task.who, operation, task.partition.Topic)
	if !yes && p.entitled(task.who, operation, task.partition) {
		return // Describe is denied, which stops a client only if it has to look something up
	}
	read, err := client(task)
	p.received(task.who, read)
	switch denied := isDenial(err) || errors.Is(err, errJavaDenied); {
	case yes && !whole && denied && library == "Java" && verb == "consume" && !task.who.inMesh():
		p.counts["Java consume with SASL denied in its session"]++
	case yes && err == nil && (operation == access.Write || len(recordValue.FindAllString(read, -1)) >= seededRecords):
		if operation == access.Write {
			p.acknowledged[task.value] = true
		}
		if !whole {
			p.counts[library+" "+verb+" allowed by grant"]++
		}
	case !yes && denied:
		p.counts[library+" "+verb+" denied"]++
	default:
		p.failf("%s: can-i answers %t for %+v, but the client read %q with the error %v", library, yes, task, read, err)
	}
}

// narrowWhileConsuming replaces a running consumer's ACL on the topic with a grant, and then revokes
// that. The consumer must outlive its fetch session.
func (p *partitionProof) narrowWhileConsuming(library string, client ordinaryClient) {
	task := clientTask{tenants[0], "consume", access.Partition{Topic: "orders", Number: 1}, p.newName(), keepRunning}
	for _, name := range []string{"orders", "orders#1", "orders#2"} {
		p.acls = []access.Binding{
			allowing("User:nobody", access.Describe, access.Topic, "orders"),
			allowing(task.who.principal(), access.Read, access.Topic, name), allowing(access.Everybody, access.All, access.Group, "*"),
		}
		p.node.enforce(p.t, p.acls)
		entitled := p.entitled(task.who, access.Read, task.partition)
		if !entitled {
			task.value = "-"
		}
		read, err := client(task)
		if p.received(task.who, read); entitled != (err == nil) || !entitled && !isDenial(err) && !errors.Is(err, errJavaDenied) {
			p.failf("%s: with Read on %s, a running consumer of %s got the error %v", library, name, task.partition, err)
		}
		if !entitled {
			return
		}
	}
}
