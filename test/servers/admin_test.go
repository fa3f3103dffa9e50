package servers

import (
	"bytes"
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl/plain"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli"
	"github.com/sluice-dev/sluice/internal/kafka"
)

var long = flag.Bool("long", false, "test with every Kafka release and old client, and with many more ACL sets")

// matrix returns the releases to test: all, or with -short the last, which is the newest.
func matrix[R any](releases []R) []R {
	if testing.Short() {
		return releases[len(releases)-1:]
	}
	return releases
}

// quickStart shortens the creation of the internal topics, and a restart.
const quickStart = `offsets.topic.num.partitions=1
transaction.state.log.num.partitions=1
broker.heartbeat.interval.ms=500
broker.session.timeout.ms=3000
`

func (g *guarded) address() string { return fmt.Sprintf("127.0.0.1:%d", g.administrators) }

var shortWaits = []kgo.Opt{
	kgo.ProducerLinger(0), kgo.MetadataMinAge(50 * time.Millisecond), kgo.FetchMaxWait(200 * time.Millisecond),
	kgo.RetryBackoffFn(func(int) time.Duration { return 50 * time.Millisecond }),
}

// options returns the settings of a user's franz-go client.
func (g *guarded) options(user string) []kgo.Opt {
	return append([]kgo.Opt{kgo.SeedBrokers(g.address()), kgo.SASL(plain.Auth{User: user, Pass: "a"}.AsMechanism())}, shortWaits...)
}

// client returns a franz-go client of a user. The caller closes it.
func (g *guarded) client(t *testing.T, user string, options ...kgo.Opt) *kgo.Client {
	t.Helper()
	client, err := kgo.NewClient(append(g.options(user), options...)...)
	if err != nil {
		t.Fatal(err)
	}
	return client
}

// fill creates topics with one record each.
func fill(t *testing.T, admin *kgo.Client, topics ...string) {
	t.Helper()
	for _, topic := range topics {
		if _, err := kadm.NewClient(admin).CreateTopic(t.Context(), 1, 1, nil, topic); err != nil {
			t.Fatal(err)
		}
		if err := admin.ProduceSync(t.Context(), &kgo.Record{Topic: topic}).FirstErr(); err != nil {
			t.Fatal(err)
		}
	}
}

// enforce replaces the node's ACLs, and waits until it has loaded them.
func (g *guarded) enforce(t *testing.T, acls []access.Binding) {
	t.Helper()
	admin, err := kafka.Connect(kafka.Options{Bootstrap: []string{g.address()}, SASL: plain.Auth{User: "admin", Pass: "a"}.AsMechanism()})
	if err != nil {
		t.Fatal(err)
	}
	defer admin.Close()
	old, err := admin.ACLs(t.Context())
	if err == nil {
		err = admin.DeleteACLs(t.Context(), slices.DeleteFunc(old, func(b access.Binding) bool { return slices.Contains(acls, b) }))
	}
	if err == nil {
		err = admin.CreateACLs(t.Context(), acls)
	}
	if err != nil {
		t.Fatal(err)
	}
	eventually(t, "the broker to load its ACLs", func() error {
		listed, err := admin.ACLs(t.Context())
		if slices.SortFunc(listed, access.Binding.Compare); err == nil && !slices.Equal(listed, acls) {
			err = fmt.Errorf("it lists %v", listed)
		}
		return err
	})
}

// sluice runs the command line.
func sluice(t *testing.T, input string, arguments ...string) (code int, stdout, stderr string) {
	t.Helper()
	var out, errs bytes.Buffer
	code = cli.Run(t.Context(), arguments, strings.NewReader(input), &out, &errs)
	return code, out.String(), errs.String()
}
