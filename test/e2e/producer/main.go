// Command producer writes a record to each partition of a topic with Sarama or franz-go, and logs as
// an application would: the library's own log, and then the error that it returned.
package main

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"log"
	"os"
	"strings"
	"time"

	"github.com/IBM/sarama"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/sasl"
	"github.com/twmb/franz-go/pkg/sasl/plain"
	"github.com/twmb/franz-go/pkg/sasl/scram"
)

var (
	library    = flag.String("library", "", "sarama or franz-go")
	bootstrap  = flag.String("bootstrap", "", "bootstrap address")
	topic      = flag.String("topic", "", "topic to write to")
	partitions = flag.Int("partitions", 1, "number of partitions")
	protocol   = flag.String("protocol", "", "security.protocol")
	mechanism  = flag.String("mechanism", "", "sasl.mechanism")
	user       = flag.String("user", "", "SASL user")
	password   = flag.String("password", "", "SASL password")
	timeout    = flag.Duration("timeout", time.Second, "timeout of a connection attempt or a request")
)

func main() {
	flag.Parse()
	produce := withFranz
	if *library == "sarama" {
		produce = withSarama
	}
	if err := produce(); err != nil {
		log.Fatal(err)
	}
}

// tlsConfig trusts the certificates in SSL_CERT_FILE. The brokers' certificate is for the name in
// SERVER_NAME, whichever address leads to them.
func tlsConfig() *tls.Config {
	if !strings.HasSuffix(*protocol, "SSL") {
		return nil
	}
	return &tls.Config{ServerName: os.Getenv("SERVER_NAME")}
}

func saslMechanism() sasl.Mechanism {
	switch account := (scram.Auth{User: *user, Pass: *password}); *mechanism {
	case "SCRAM-SHA-256":
		return account.AsSha256Mechanism()
	case "SCRAM-SHA-512":
		return account.AsSha512Mechanism()
	default:
		return plain.Auth{User: *user, Pass: *password}.AsMechanism()
	}
}

func withFranz() error {
	options := []kgo.Opt{
		kgo.SeedBrokers(*bootstrap), kgo.WithLogger(kgo.BasicLogger(os.Stderr, kgo.LogLevelInfo, nil)), kgo.DisableIdempotentWrite(),
		kgo.DialTimeout(*timeout), kgo.RequestTimeoutOverhead(*timeout), kgo.RecordPartitioner(kgo.ManualPartitioner()),
	}
	if config := tlsConfig(); config != nil {
		options = append(options, kgo.DialTLSConfig(config))
	}
	if *mechanism != "" {
		options = append(options, kgo.SASL(saslMechanism()))
	}
	client, err := kgo.NewClient(options...)
	if err != nil {
		return err
	}
	defer client.Close()
	var records []*kgo.Record
	for partition := range int32(*partitions) {
		records = append(records, &kgo.Record{Topic: *topic, Partition: partition, Value: []byte("record")})
	}
	ctx, cancel := context.WithTimeout(context.Background(), 2**timeout)
	defer cancel()
	return client.ProduceSync(ctx, records...).FirstErr()
}

func withSarama() error {
	sarama.Logger = log.New(os.Stderr, "[sarama] ", log.LstdFlags)
	config := sarama.NewConfig()
	config.Net.DialTimeout, config.Net.ReadTimeout = *timeout, *timeout
	config.Metadata.Retry.Max, config.Producer.Retry.Max = 1, 1
	config.Producer.Return.Successes, config.Producer.Partitioner = true, sarama.NewManualPartitioner
	config.Net.TLS.Config = tlsConfig()
	config.Net.TLS.Enable = config.Net.TLS.Config != nil
	if login := &config.Net.SASL; *mechanism != "" {
		login.Enable, login.Mechanism, login.User, login.Password = true, sarama.SASLMechanism(*mechanism), *user, *password
		login.SCRAMClientGeneratorFunc = func() sarama.SCRAMClient { return &scramClient{} }
	}
	producer, err := sarama.NewSyncProducer([]string{*bootstrap}, config)
	if err != nil {
		return err
	}
	for partition := range int32(*partitions) {
		_, _, failure := producer.SendMessage(&sarama.ProducerMessage{Topic: *topic, Partition: partition, Value: sarama.StringEncoder("record")})
		err = errors.Join(err, failure)
	}
	return errors.Join(err, producer.Close())
}

// scramClient lends franz-go's SCRAM to Sarama, which has none.
type scramClient struct {
	session sasl.Session
	done    bool
}

// Begin does nothing, because the credentials are in the flags.
func (*scramClient) Begin(_, _, _ string) error { return nil }

// Step answers the broker's challenge.
func (c *scramClient) Step(challenge string) (string, error) {
	var answer []byte
	var err error
	if c.session == nil {
		c.session, answer, err = saslMechanism().Authenticate(context.Background(), "")
	} else {
		c.done, answer, err = c.session.Challenge([]byte(challenge))
	}
	return string(answer), err
}

// Done reports whether the exchange is complete.
func (c *scramClient) Done() bool { return c.done }
