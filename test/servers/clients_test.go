package servers

import (
	"bytes"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/test/port"
	"github.com/sluice-dev/sluice/workload"
)

// A tried client runs with exactly the permissions that package access says it needs.
type tried struct {
	access.Client
	user string
	// properties is its config, without authentication.
	properties string
	// arguments is its command line. The config file is inserted after the first argument.
	arguments []string
	// into is the topic that receives a record once the client works, if it does not report that
	// itself.
	into string
	// rest is a Connect worker's REST port.
	rest int
	// without is true if the client tolerates denials.
	without access.Operations
}

// kinds returns one client of each kind. A suffix on its topics and groups keeps concurrent clients
// apart.
func kinds(t *testing.T, mark string) []tried {
	t.Helper()
	const streams = "commit.interval.ms=200\nrepartition.purge.interval.ms=500\nstatestore.cache.max.bytes=0\n"
	worker, rest := "worker"+mark, port.Free(t, 1)[0]
	return []tried{
		{Client: access.Client{Writes: []string{"orders"}}, user: "producer" + mark, arguments: []string{"produce", "orders"}},
		{Client: access.Client{Writes: []string{"orders"}}, user: "transactions" + mark, properties: "transactional.id=tx" + mark + "\n", arguments: []string{"produce", "orders"}},
		{Client: access.Client{Reads: []string{"orders"}}, user: "consumer" + mark, properties: "group.id=billing" + mark + "\n", arguments: []string{"consume", "orders"}},
		{
			Client: access.Client{Reads: []string{"orders"}, Writes: []string{"totals"}}, user: "streams" + mark,
			properties: "application.id=totals" + mark + "\n" + streams, arguments: []string{"stream", "orders", "totals"}, into: "totals",
		},
		{
			Client: access.Client{Reads: []string{"orders"}, Writes: []string{"sums"}}, user: "once" + mark,
			properties: "application.id=sums" + mark + "\nprocessing.guarantee=exactly_once_v2\n" + streams, arguments: []string{"stream", "orders", "sums"}, into: "sums",
		},
		{
			Client: access.Client{Reads: []string{"copies"}, Writes: []string{"copies"}, Groups: []string{"connect-" + worker}}, user: worker,
			properties: connectWorker(worker, rest), arguments: []string{"org.apache.kafka.connect.cli.ConnectDistributed"}, rest: rest, without: access.Create | access.DescribeConfigs,
		},
	}
}

// settings parses properties as the CLI does.
func settings(text string) func(string) string {
	found := workload.ReadSettings(script.ContentOf(&script.ConfigText{Text: document.Text{Value: text}}, nil))
	return func(name string) string { return found[name].Value }
}

func (c *tried) needs(t *testing.T) []access.Requirement {
	t.Helper()
	c.Setting = settings(c.properties)
	needs, err := c.Needs()
	if err != nil {
		t.Fatal(err)
	}
	return needs
}

// words returns the arguments with which clientsProgram runs a client from a directory.
func (c *tried) words(t *testing.T, directory string, g *guarded) []string {
	t.Helper()
	write(t, directory, "log4j.properties", "%s", logging)
	configuration := write(t, directory, "client.properties", "bootstrap.servers=127.0.0.1:%d\nstate.dir=%s\n%s%s", g.administrators, directory, login(c.user), c.properties)
	return append([]string{c.arguments[0], configuration}, c.arguments[1:]...)
}

// clientsProgram runs the Java test clients.
const clientsProgram = "testdata/Clients.java"

func worked(t *testing.T, p *Process) {
	t.Helper()
	eventually(t, "the client to have worked", func() error {
		if !strings.Contains(p.said(t), "worked\n") {
			return errors.New("it has not")
		}
		return nil
	})
}

// arrives waits for a record in a topic.
func (g *guarded) arrives(t *testing.T, topic string) {
	t.Helper()
	g.does(t, "consume "+topic+" reader")
}

// does runs clientsProgram steps in order, as the administrator.
func (g *guarded) does(t *testing.T, steps ...string) {
	t.Helper()
	directory := t.TempDir()
	configuration := write(t, directory, "client.properties", "bootstrap.servers=127.0.0.1:%d\n%s", g.administrators, login("admin"))
	var lines strings.Builder
	for _, step := range steps {
		words := strings.Fields(step)
		lines.WriteString(strings.Join(slices.Insert(words, 1, configuration), "\t") + "\n")
	}
	run(t, clientsOf(g.release.Version), clientsProgram, "in-turn", write(t, directory, "steps", "%s", lines.String()))
}

// topics returns the topics that these clients use.
var topics = []string{"orders", "totals", "sums", "copies"}

// connectTopics returns a Connect worker's internal topics.
func connectTopics(worker string) []string {
	return []string{"connect-configs-" + worker, "connect-offsets-" + worker, "connect-status-" + worker}
}

// connectWorker returns a worker config, which repeats the credentials for its connectors' three
// client types.
func connectWorker(user string, rest int) string {
	var text strings.Builder
	topics := connectTopics(user)
	fmt.Fprintf(&text, `group.id=group-%s
config.storage.topic=%s
offset.storage.topic=%s
status.storage.topic=%s
config.storage.replication.factor=1
offset.storage.replication.factor=1
status.storage.replication.factor=1
offset.flush.interval.ms=500
exactly.once.source.support=enabled
key.converter=org.apache.kafka.connect.storage.StringConverter
value.converter=org.apache.kafka.connect.storage.StringConverter
plugin.discovery=service_load
listeners=http://127.0.0.1:%d
`, user, topics[0], topics[1], topics[2], rest)
	for _, own := range []string{"producer.", "consumer.", "admin."} {
		text.WriteString(under(own, login(user)))
	}
	return text.String()
}

// under prefixes each property name.
func under(prefix, properties string) string {
	var text strings.Builder
	for line := range strings.Lines(properties) {
		text.WriteString(prefix + line)
	}
	return text.String()
}

// connect configures a worker to copy a file to the topic copies, and from there to another file.
func (c *tried) connect(t *testing.T, in, out string) error {
	t.Helper()
	for name, configuration := range map[string]string{
		"in":   fmt.Sprintf(`{"connector.class": "FileStreamSource", "file": %q, "topic": "copies"}`, in),
		c.user: fmt.Sprintf(`{"connector.class": "FileStreamSink", "file": %q, "topics": "copies"}`, out),
	} {
		request, err := http.NewRequestWithContext(t.Context(), http.MethodPut, fmt.Sprintf("http://127.0.0.1:%d/connectors/%s/config", c.rest, name), strings.NewReader(configuration))
		if err != nil {
			return err
		}
		request.Header.Set("Content-Type", "application/json")
		answer, err := http.DefaultClient.Do(request)
		if err != nil {
			return err
		}
		_ = answer.Body.Close()
		if answer.StatusCode >= http.StatusBadRequest {
			return fmt.Errorf("connector %s: %s", name, answer.Status)
		}
	}
	return nil
}

// copies waits until a worker has copied a file through a topic.
func (c *tried) copies(t *testing.T) {
	t.Helper()
	const line = "a line\n"
	directory := t.TempDir()
	in, out := write(t, directory, "in", line), filepath.Join(directory, "out")
	eventually(t, "the worker", func() error { return c.connect(t, in, out) })
	eventually(t, "the line in the other file", func() error {
		if text, err := os.ReadFile(out); err != nil || !bytes.Equal(text, []byte(line)) {
			return fmt.Errorf("%q, %w", text, err)
		}
		return nil
	})
}
