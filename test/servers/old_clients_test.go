package servers

import (
	"bytes"
	"context"
	"encoding/base64"
	"fmt"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

// An oldClient is a real client that sends Produce v0, v1 or v2.
type oldClient struct {
	// library is java or python. For Python, version is the api_version that kafka-python is pinned to.
	library, version string
	produceVersion   int
}

// oldClients starts with the one that CI runs.
var oldClients = []oldClient{
	{"java", "0.10.2.2", 2}, {"java", "0.10.0.1", 2}, {"java", "0.9.0.1", 1}, {"java", "0.8.2.2", 0},
	{"python", "0.10", 2}, {"python", "0.9", 1}, {"python", "0.8.2", 0},
}

// pythonPackages are kafka-python, which in this version needs Python 3.11 or older, and its codecs.
var pythonPackages = []string{"kafka-python==2.0.2", "python-snappy==0.7.3", "cramjam==2.9.1", "lz4==4.3.3", "xxhash==3.5.0"}

func (c oldClient) String() string { return c.library + "-" + c.version }

// account returns the client's own service account, so that its conversions are counted separately.
func (c oldClient) account() string { return "legacy/" + c.String() }

// A batch is what one producer sends without waiting for responses.
type batch struct {
	codec, acks string
	records     []*kgo.Record
}

// produce runs the client, and returns each record's offset or error.
func (c oldClient) produce(t *testing.T, address string, batches ...batch) []string {
	t.Helper()
	encode := func(value []byte) string {
		if value == nil {
			return "-"
		}
		return "=" + base64.StdEncoding.EncodeToString(value)
	}
	var input, complaints bytes.Buffer
	count := 0
	for _, b := range batches {
		fmt.Fprintln(&input, "producer", b.codec, b.acks)
		for _, r := range b.records {
			fmt.Fprintln(&input, r.Topic, r.Partition, r.Timestamp.UnixMilli(), encode(r.Key), encode(r.Value))
			count++
		}
	}
	ctx, cancel := context.WithTimeout(t.Context(), patience)
	defer cancel()
	command := c.command(ctx, t, address)
	command.Stdin, command.Stderr = &input, &complaints
	out, err := command.Output()
	results := strings.Fields(string(out))
	if err != nil || len(results) != count {
		t.Fatalf("%s reports %d of %d records: %v\n%s", c, len(results), count, err, &complaints)
	}
	return results
}

func (c oldClient) command(ctx context.Context, t *testing.T, address string) *exec.Cmd {
	t.Helper()
	if c.library == "python" {
		command := exec.CommandContext(ctx, "python3", "testdata/old_producer.py", address, c.version)
		command.Env = append(os.Environ(), "PYTHONPATH="+installPythonPackages(t, "(3, 12)", pythonPackages...))
		return command
	}
	jars, err := Release{"kafka-clients", c.version, []string{"org.apache.kafka:kafka-clients:" + c.version}, nil}.jars(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	return exec.CommandContext(ctx, "java", "-XX:TieredStopAtLevel=1", "-cp", jars+"/*", "testdata/OldProducer.java", address)
}

// installPythonPackages returns a directory with packages, which pip fetches once. tooNew is the first
// version of Python that they do not support, as a tuple.
func installPythonPackages(t *testing.T, tooNew string, packages ...string) string {
	t.Helper()
	tag, err := exec.CommandContext(t.Context(), "python3", "-c", "import sys; assert sys.version_info < "+tooNew+"; print(sys.implementation.cache_tag)").Output()
	if err != nil {
		t.Fatalf("%s needs python3 on the PATH to be older than %s: %v", packages[0], tooNew, err)
	}
	cache, err := os.UserCacheDir()
	if err != nil {
		t.Fatal(err)
	}
	directory := filepath.Join(cache, "sluice", "python", strings.TrimSpace(string(tag)), strings.Join(packages, ","))
	if _, err := os.Stat(directory); err == nil {
		return directory
	}
	// Renaming comes last, so that a partial install is not treated as complete.
	arguments := append([]string{"-m", "pip", "install", "--quiet", "--no-deps", "--upgrade", "--target", directory + ".part"}, packages...)
	if out, err := exec.CommandContext(t.Context(), "python3", arguments...).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	if err := os.Rename(directory+".part", directory); err != nil {
		t.Fatal(err)
	}
	return directory
}

// variedRecords returns records with null, empty and binary keys and values of up to 600 KB, some of
// which compress well. Their timestamps are not in order.
func variedRecords(topic string, partition int32) []*kgo.Record {
	source := rand.NewChaCha8([32]byte{byte(partition)})
	random := rand.New(source)
	noise := func(size int) []byte {
		value := make([]byte, size)
		_, _ = source.Read(value)
		return value
	}
	records := []*kgo.Record{
		{Value: []byte("no key")}, {Key: []byte("tombstone")}, {Key: []byte{}, Value: []byte{}},
		{Key: noise(70_000), Value: noise(1)}, {Value: noise(600_000)}, {Value: bytes.Repeat(noise(10), 50_000)},
	}
	for range 60 {
		records = append(records, &kgo.Record{Key: noise(random.IntN(20)), Value: noise(random.IntN(1 << random.IntN(14)))})
	}
	random.Shuffle(len(records), func(i, j int) { records[i], records[j] = records[j], records[i] })
	for _, r := range records {
		r.Topic, r.Partition = topic, partition
		r.Timestamp = time.UnixMilli(time.Now().UnixMilli() - random.Int64N(time.Hour.Milliseconds()))
	}
	return records
}
