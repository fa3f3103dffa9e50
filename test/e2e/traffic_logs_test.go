package e2e

import (
	"archive/tar"
	"bytes"
	"cmp"
	"flag"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
)

var clientLogs = flag.Bool("client-logs", false, "run real clients in the broken connection scenarios, and diagnose their logs; needs kcat")

// clientsDirectory is where a client pod has the programs and files of loggingClients.
const clientsDirectory = "/tmp/clients"

const goProducer = `./producer -bootstrap $BOOTSTRAP -topic $TOPIC -partitions $PARTITIONS -protocol $PROTOCOL -mechanism "$MECHANISM" \
	-user $ACCOUNT -password $PASSWORD -timeout 2s -library `

// loggingClients has a shell command for each client library. Each writes to all partitions, with
// short timeouts. The keys a and d are in different partitions for Java and librdkafka.
var loggingClients = map[string]string{
	"franz-go": goProducer + "franz-go",
	"Sarama":   goProducer + "sarama",
	"Java": `java -Xmx64M -XX:TieredStopAtLevel=1 -XX:+UseSerialGC \
	-Dlog4j2.configurationFile=log4j2.properties -cp '/opt/kafka/libs/*' org.apache.kafka.tools.ConsoleProducer \
	--bootstrap-server $BOOTSTRAP --topic $TOPIC --command-config java.properties --reader-property parse.key=true --max-block-ms 4000 --request-timeout-ms 2000 <records`,
	"librdkafka": `./ld.so --library-path . ./kcat -P -b $BOOTSTRAP -t $TOPIC -K '\t' -F kcat.properties <records`,
}

// Applications log at INFO, whereas Kafka's tools log at WARN.
const clientLogging = `rootLogger=INFO,out
appender.out.type=Console
appender.out.name=out
appender.out.layout.type=PatternLayout
appender.out.layout.pattern=[%d] %p %m (%c)%n
`

// installClients copies the clients into the pods of the broken scenarios. The image has the Java client.
func (b *testbed) installClients(t *testing.T, scenarios []scenario) {
	t.Helper()
	programs := clientPrograms(t)
	installed := map[string]bool{}
	for _, s := range scenarios {
		if s.want == reachesAll || installed[s.from] {
			continue
		}
		installed[s.from] = true
		pod := b.pods[s.from][0]
		for _, files := range []map[string]string{programs, b.clientFiles(trafficClients[s.from])} {
			unpack := []string{"sh", "-c", `mkdir -p "$0" && tar -x -C "$0"`, clientsDirectory}
			if _, err := runWithInput(t.Context(), pod.Namespace, pod.Name, "client", tarOf(t, files), unpack...); err != nil {
				t.Fatal(err)
			}
		}
	}
}

// clientPrograms returns the Go producer, and this machine's kcat with its loader and libraries.
func clientPrograms(t *testing.T) map[string]string {
	t.Helper()
	kcat, err := exec.LookPath("kcat")
	if err != nil {
		t.Fatalf("-client-logs needs kcat, such as Debian's package of that name: %v", err)
	}
	paths := map[string]string{"kcat": kcat, "producer": filepath.Join(t.TempDir(), "producer")}
	if out, err := exec.CommandContext(t.Context(), "go", "build", "-C", "producer", "-o", paths["producer"], ".").CombinedOutput(); err != nil {
		t.Fatalf("building the producer: %v\n%s", err, out)
	}
	linked, err := exec.CommandContext(t.Context(), "ldd", kcat).Output()
	if err != nil {
		t.Fatalf("ldd %s: %v", kcat, err)
	}
	for _, library := range regexp.MustCompile(`(?:(\S+) => )?(/\S+)`).FindAllStringSubmatch(string(linked), -1) {
		paths[cmp.Or(library[1], "ld.so")] = library[2]
	}
	programs := map[string]string{}
	for name, path := range paths {
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		programs[name] = string(content)
	}
	return programs
}

// clientFiles returns the config that a pod states, for Java and librdkafka.
func (b *testbed) clientFiles(c trafficClient) map[string]string {
	common := "security.protocol=" + cmp.Or(c.protocol, "PLAINTEXT") + "\nsocket.connection.setup.timeout.ms=2000\n"
	java := "socket.connection.setup.timeout.max.ms=2000\ndelivery.timeout.ms=4000\n" +
		"ssl.truststore.type=PEM\nssl.truststore.location=ca.pem\nssl.endpoint.identification.algorithm=\n"
	kcat := "message.timeout.ms=4000\npartitioner=murmur2\nssl.ca.location=ca.pem\nssl.endpoint.identification.algorithm=none\n"
	if c.mechanism != "" {
		module := "scram.ScramLoginModule"
		if c.mechanism == "PLAIN" {
			module = "plain.PlainLoginModule"
		}
		common += "sasl.mechanism=" + c.mechanism + "\n"
		java += fmt.Sprintf("sasl.jaas.config=org.apache.kafka.common.security.%s required username=%q password=%q;\n", module, saslUser, saslPassword)
		kcat += fmt.Sprintf("sasl.username=%s\nsasl.password=%s\n", saslUser, saslPassword)
	}
	return map[string]string{
		"java.properties": common + java, "kcat.properties": common + kcat, "log4j2.properties": clientLogging,
		"ca.pem": b.authorityPEM, "records": "a\trecord\nd\trecord\n",
	}
}

func tarOf(t *testing.T, files map[string]string) *bytes.Buffer {
	t.Helper()
	var packed bytes.Buffer
	archive := tar.NewWriter(&packed)
	for name, content := range files {
		if err := archive.WriteHeader(&tar.Header{Name: name, Mode: 0o755, Size: int64(len(content))}); err != nil {
			t.Fatal(err)
		}
		if _, err := archive.Write([]byte(content)); err != nil {
			t.Fatal(err)
		}
	}
	if err := archive.Close(); err != nil {
		t.Fatal(err)
	}
	return &packed
}

// captureLogs runs all clients in the scenario's pod, and returns their logs by library.
func (b *testbed) captureLogs(t *testing.T, s scenario) map[string]string {
	t.Helper()
	stated, pod := trafficClients[s.from], b.pods[s.from][0]
	environment := []string{
		"env", "-C", clientsDirectory, "BOOTSTRAP=" + s.to, "TOPIC=" + trafficTopic, fmt.Sprint("PARTITIONS=", replicasOf(s.cluster)),
		"PROTOCOL=" + cmp.Or(stated.protocol, "PLAINTEXT"), "MECHANISM=" + stated.mechanism, "ACCOUNT=" + saslUser, "PASSWORD=" + saslPassword,
		"SSL_CERT_FILE=ca.pem", "SERVER_NAME=" + kafkaDomain, "RES_OPTIONS=timeout:1 attempts:1",
	}
	var clients sync.WaitGroup
	var mutex sync.Mutex
	captured := map[string]string{}
	for library, command := range loggingClients {
		clients.Go(func() {
			// The clients are expected to fail, and some retry forever.
			log, err := run(t.Context(), pod.Namespace, pod.Name, "client", append(slices.Clip(environment),
				"sh", "-c", "timeout -s KILL 12 "+command+" 2>&1; true")...)
			if err != nil {
				t.Error(err)
			}
			mutex.Lock()
			defer mutex.Unlock()
			captured[library] = log
		})
	}
	clients.Wait()
	if *scenarioFiles != "" {
		for library, log := range captured {
			if err := os.WriteFile(filepath.Join(*scenarioFiles, s.name, strings.ToLower(library)+".log"), []byte(log), 0o644); err != nil {
				t.Fatal(err)
			}
		}
	}
	return captured
}
