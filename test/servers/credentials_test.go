package servers

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"maps"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/test/port"
	"github.com/sluice-dev/sluice/wait/target"
)

// issue writes NAME.crt and NAME.key, a self-signed certificate for localhost with that common name.
func issue(t *testing.T, directory, name string) {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, DNSNames: []string{"localhost"}, NotBefore: time.Now().Add(-time.Hour), NotAfter: time.Now().Add(time.Hour)}
	certificate, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	private, keyErr := x509.MarshalPKCS8PrivateKey(key)
	if err := errors.Join(err, keyErr); err != nil {
		t.Fatal(err)
	}
	write(t, directory, name+".crt", "%s", pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate}))
	write(t, directory, name+".key", "%s", pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: private}))
}

// makeStores writes the broker's and alice's credentials in every format, with the usual tools.
const makeStores = `
cat broker.key broker.crt > broker.pem
cat alice.key alice.crt > alice.pem
openssl pkcs8 -topk8 -in alice.key -passout pass:key-secret -out aes.key
openssl pkcs8 -topk8 -in alice.key -passout pass:key-secret -v1 PBE-SHA1-3DES -out des.key
cat alice.crt aes.key > aes.pem
openssl pkcs12 -export -name alice -in alice.crt -inkey alice.key -passout pass:store-secret -out alice.p12
keytool -importkeystore -srckeystore alice.p12 -srcstorepass store-secret -srcalias alice \
  -deststoretype JKS -destkeystore alice.jks -deststorepass store-secret -destkeypass key-secret
keytool -importcert -noprompt -file broker.crt -storetype JKS -keystore trust.jks -storepass store-secret
keytool -importcert -noprompt -file broker.crt -storetype PKCS12 -keystore trust.p12 -storepass store-secret
`

// securedNode runs a node with a listener for each security protocol, and returns their addresses.
// ANONYMOUS is a super user.
func securedNode(t *testing.T, r Release, directory, extra string) map[string]string {
	t.Helper()
	addresses, free := map[string]string{}, port.Free(t, 5)
	var listeners []string
	for i, name := range []string{"PLAINTEXT", "SSL", "SASL_PLAINTEXT", "SASL_SSL"} {
		addresses[name] = fmt.Sprintf("localhost:%d", free[i])
		listeners = append(listeners, name+"://"+addresses[name])
	}
	const scramLogin = "org.apache.kafka.common.security.scram.ScramLoginModule required;"
	var logins strings.Builder
	for _, listener := range []string{"sasl_plaintext", "sasl_ssl"} {
		for mechanism, jaas := range map[string]string{"plain": plainLogin + ` user_alice="sasl-secret";`, "scram-sha-256": scramLogin, "scram-sha-512": scramLogin} {
			fmt.Fprintf(&logins, "listener.name.%s.%s.sasl.jaas.config=%s\n", listener, mechanism, jaas)
		}
	}
	file := write(t, directory, "server.properties", `process.roles=broker,controller
node.id=1
controller.quorum.voters=1@localhost:%[1]d
controller.listener.names=CONTROLLER
listeners=%[2]s,CONTROLLER://localhost:%[1]d
advertised.listeners=%[2]s
listener.security.protocol.map=PLAINTEXT:PLAINTEXT,SSL:SSL,SASL_PLAINTEXT:SASL_PLAINTEXT,SASL_SSL:SASL_SSL,CONTROLLER:PLAINTEXT
sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256,SCRAM-SHA-512
listener.name.sasl_plaintext.sasl.enabled.mechanisms=PLAIN,SCRAM-SHA-256
ssl.keystore.type=PEM
ssl.keystore.location=%[3]s/broker.pem
ssl.truststore.type=PEM
ssl.truststore.location=%[3]s/alice.crt
listener.name.ssl.ssl.client.auth=required
ssl.principal.mapping.rules=RULE:^CN=(.*)$/$1/
authorizer.class.name=org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users=User:ANONYMOUS
log.dirs=%[4]s
%[5]s%[6]s
`, free[4], strings.Join(listeners, ","), directory, filepath.Join(t.TempDir(), "data"), logins.String(), extra)
	write(t, directory, "log4j.properties", "%s", logging)
	format(t, r, file)
	start(t, r, directory, "kafka.Kafka", file)
	answers(t, target.Kafka, free[0])
	return addresses
}

func clientWith(t *testing.T, address, properties string) (*kafka.Client, error) {
	t.Helper()
	options, err := kafka.ReadCommandConfig(write(t, t.TempDir(), "client.properties", "%s", properties))
	if err != nil {
		return nil, err
	}
	options.Bootstrap = []string{address}
	client, err := kafka.Connect(options)
	if err == nil {
		t.Cleanup(client.Close)
	}
	return client, err
}

func TestCommandConfig(t *testing.T) {
	directory := t.TempDir()
	for _, name := range []string{"broker", "alice", "mallory"} {
		issue(t, directory, name)
	}
	script := exec.CommandContext(t.Context(), "sh", "-ec", makeStores)
	script.Dir = directory
	if out, err := script.CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	// The oldest release has the property set to false, which it hides, and the newest to true.
	for i, r := range KafkaReleases {
		t.Run(r.Version, func(t *testing.T) {
			open := i > 0
			addresses := securedNode(t, r, directory, fmt.Sprint(kafka.AllowIfNoneProperty, "=", open))
			admin, err := clientWith(t, addresses["PLAINTEXT"], "")
			if err != nil {
				t.Fatal(err)
			}
			acls := []access.Binding{{Pattern: access.Pattern{Resource: access.Cluster, Name: access.ClusterName}, Principal: "User:alice", Host: "*", Operation: access.Alter}}
			eventually(t, "the ACL", func() error { return admin.CreateACLs(t.Context(), acls) })
			addSCRAMUser(t, addresses["PLAINTEXT"])
			checkCredentials(t, directory, addresses, acls)

			alice, err := clientWith(t, addresses["SASL_PLAINTEXT"], "security.protocol=SASL_PLAINTEXT\n"+saslLogin("PLAIN", "sasl-secret"))
			if err != nil {
				t.Fatal(err)
			}
			checkWrites(t, alice, acls)
			for _, resource := range []access.Resource{access.Topic, access.Group, access.TransactionalID} {
				if value, known := alice.AllowIfNone(t.Context(), acls); value || known == open {
					t.Errorf("asking about a %s: allow-if-none is %t, known %t", resource, value, known)
				}
				acls = append(acls, access.Binding{Pattern: access.Pattern{Resource: resource, Name: "*"}})
			}
			if _, known := admin.AllowIfNone(t.Context(), nil); known {
				t.Error("a super user knows a hidden value")
			}
		})
	}
}

func addSCRAMUser(t *testing.T, address string) {
	t.Helper()
	client, err := kgo.NewClient(kgo.SeedBrokers(address))
	if err != nil {
		t.Fatal(err)
	}
	defer client.Close()
	for _, mechanism := range []kadm.ScramMechanism{kadm.ScramSha256, kadm.ScramSha512} {
		eventually(t, "the SCRAM user", func() error {
			altered, err := kadm.NewClient(client).AlterUserSCRAMs(t.Context(), nil, []kadm.UpsertSCRAM{{User: "alice", Mechanism: mechanism, Iterations: 4096, Password: "sasl-secret"}})
			return errors.Join(err, altered.Error())
		})
	}
}

func saslLogin(mechanism, password string) string {
	module := "org.apache.kafka.common.security.scram.ScramLoginModule required"
	if mechanism == "PLAIN" {
		module = plainLogin
	}
	return fmt.Sprintf("sasl.mechanism=%s\nsasl.jaas.config=%s \\\n  username=\"alice\" \\\n  password=%q;\n", mechanism, module, password)
}

// checkCredentials lists the ACLs with each kind of credentials. Only alice and ANONYMOUS may do that,
// and these listeners admit no anonymous client.
func checkCredentials(t *testing.T, directory string, addresses map[string]string, acls []access.Binding) {
	t.Helper()
	store := func(kind, format, name, password string) string {
		return fmt.Sprintf("ssl.%[1]s.type=%[2]s\nssl.%[1]s.location=%[3]s\nssl.%[1]s.password=%[4]s\n", kind, format, filepath.Join(directory, name), password)
	}
	inline := func(property, name string) string {
		text, err := os.ReadFile(filepath.Join(directory, name))
		if err != nil {
			t.Fatal(err)
		}
		return fmt.Sprintf("%s=%s\n", property, bytes.ReplaceAll(bytes.TrimSpace(text), []byte("\n"), []byte(" \\\n")))
	}
	const keyPassword, anyHost = "ssl.key.password=key-secret\n", "ssl.endpoint.identification.algorithm=\n"
	trust, own, plain := store("truststore", "PEM", "broker.crt", ""), store("keystore", "PEM", "alice.pem", ""), saslLogin("PLAIN", "sasl-secret")
	chain := inline("ssl.keystore.certificate.chain", "alice.crt")
	byIP := strings.Replace(addresses["SSL"], "localhost", "127.0.0.1", 1)
	// address is by default the listener for the protocol.
	type attempt struct{ protocol, properties, address, failure string }
	attempts := map[string]attempt{
		"PEM files":                {protocol: "SSL", properties: trust + own},
		"PEM inline":               {protocol: "SSL", properties: inline("ssl.truststore.certificates", "broker.crt") + chain + inline("ssl.keystore.key", "alice.key")},
		"PEM with AES":             {protocol: "SSL", properties: trust + store("keystore", "PEM", "aes.pem", "") + keyPassword},
		"PEM with 3DES":            {protocol: "SSL", properties: trust + chain + inline("ssl.keystore.key", "des.key") + keyPassword},
		"PKCS12":                   {protocol: "SSL", properties: store("truststore", "PKCS12", "trust.p12", "store-secret") + store("keystore", "PKCS12", "alice.p12", "store-secret")},
		"PKCS12 as the default":    {protocol: "SSL", properties: trust + store("keystore", "JKS", "alice.p12", "store-secret")},
		"JKS":                      {protocol: "SSL", properties: store("truststore", "JKS", "trust.jks", "store-secret") + store("keystore", "JKS", "alice.jks", "store-secret") + keyPassword},
		"JKS without a password":   {protocol: "SSL", properties: store("truststore", "JKS", "trust.jks", "") + own},
		"TLS 1.2":                  {protocol: "SSL", properties: trust + own + "ssl.protocol=TLSv1.2"},
		"no hostname verification": {protocol: "SSL", properties: trust + own + anyHost, address: byIP},
		"PLAIN":                    {protocol: "SASL_PLAINTEXT", properties: plain},
		"PLAIN over TLS":           {protocol: "SASL_SSL", properties: trust + plain},
		"SCRAM-SHA-256":            {protocol: "SASL_PLAINTEXT", properties: saslLogin("SCRAM-SHA-256", "sasl-secret")},
		"SCRAM-SHA-512 over TLS":   {protocol: "SASL_SSL", properties: trust + saslLogin("SCRAM-SHA-512", "sasl-secret")},

		"wrong: hostname":           {"SSL", trust + own, byIP, "ssl.endpoint.identification.algorithm"},
		"wrong: truststore":         {"SSL", store("truststore", "PEM", "mallory.crt", "") + own, "", "check ssl.truststore"},
		"wrong: chain, any host":    {"SSL", store("truststore", "PEM", "mallory.crt", "") + own + anyHost, "", "check ssl.truststore"},
		"wrong: no certificate":     {"SSL", trust, "", "client certificate"},
		"wrong: another's key":      {"SSL", trust + chain + inline("ssl.keystore.key", "mallory.key"), "", "no certificate matches"},
		"wrong: AES password":       {"SSL", trust + store("keystore", "PEM", "aes.pem", "") + "ssl.key.password=bad-secret", "", "check ssl.key.password"},
		"wrong: 3DES password":      {"SSL", trust + chain + inline("ssl.keystore.key", "des.key") + "ssl.key.password=bad-secret", "", "check ssl.key.password"},
		"wrong: PKCS12 password":    {"SSL", trust + store("keystore", "PKCS12", "alice.p12", "bad-secret"), "", "check ssl.keystore.password"},
		"wrong: JKS password":       {"SSL", store("truststore", "JKS", "trust.jks", "bad-secret"), "", "check ssl.truststore.password"},
		"wrong: JKS key password":   {"SSL", trust + store("keystore", "JKS", "alice.jks", "store-secret"), "", "check ssl.key.password"},
		"wrong: PLAIN password":     {"SASL_PLAINTEXT", saslLogin("PLAIN", "bad-secret"), "", "rejected the SASL credentials"},
		"wrong: SCRAM password":     {"SASL_SSL", trust + saslLogin("SCRAM-SHA-512", "bad-secret"), "", "rejected the SASL credentials"},
		"wrong: mechanism":          {"SASL_PLAINTEXT", saslLogin("SCRAM-SHA-512", "sasl-secret"), "", "does not enable the SASL mechanism SCRAM-SHA-512"},
		"wrong: no TLS":             {"PLAINTEXT", "", addresses["SSL"], "--command-config"},
		"wrong: no SASL":            {"PLAINTEXT", "", addresses["SASL_PLAINTEXT"], "--command-config"},
		"wrong: TLS for plaintext":  {"SSL", trust, addresses["PLAINTEXT"], "check that the listener uses TLS"},
		"wrong: SASL for plaintext": {"SASL_PLAINTEXT", plain, addresses["PLAINTEXT"], "does not use SASL"},
	}
	for _, name := range slices.Sorted(maps.Keys(attempts)) {
		one := attempts[name]
		if one.address == "" {
			one.address = addresses[one.protocol]
		}
		list := func() error {
			client, err := clientWith(t, one.address, "security.protocol="+one.protocol+"\n"+one.properties)
			if err != nil {
				return err
			}
			listed, err := client.ACLs(t.Context())
			if err == nil && !slices.Equal(listed, acls) {
				err = fmt.Errorf("it lists %v", listed)
			}
			return err
		}
		if one.failure == "" {
			eventually(t, name, list) // the broker loads ACLs and SCRAM users asynchronously
		} else if err := list(); err == nil || !strings.Contains(err.Error(), one.failure) || strings.Contains(err.Error(), "-secret") {
			t.Errorf("%s: got %v, want %q", name, err, one.failure)
		}
	}
}

// checkWrites adds ACLs that differ in one field each, and removes only the first.
func checkWrites(t *testing.T, client *kafka.Client, before []access.Binding) {
	t.Helper()
	similar := slices.Repeat([]access.Binding{{Pattern: access.Pattern{Resource: access.Topic, Name: "orders"}, Principal: "User:*", Host: "*", Operation: access.All}}, 8)
	similar[1].Resource, similar[2].Name, similar[3].Prefixed, similar[4].Principal = access.Group, "ord", true, "User:bob"
	similar[5].Host, similar[6].Operation, similar[7].Deny = "192.0.2.1", access.Read, true
	for range 2 {
		if err := errors.Join(client.CreateACLs(t.Context(), similar), client.DeleteACLs(t.Context(), similar[:1]), client.DeleteACLs(t.Context(), similar[:1])); err != nil {
			t.Fatal(err)
		}
	}
	want := slices.SortedFunc(slices.Values(slices.Concat(before, similar[1:])), access.Binding.Compare)
	eventually(t, "the changed ACLs", func() error {
		listed, err := client.ACLs(t.Context())
		if slices.SortFunc(listed, access.Binding.Compare); err == nil && !slices.Equal(listed, want) {
			err = fmt.Errorf("it lists %v", listed)
		}
		return err
	})
	similar[0].Principal = "untyped"
	if err := client.CreateACLs(t.Context(), similar); err == nil || !strings.Contains(err.Error(), "untyped may") {
		t.Errorf("adding an invalid ACL: %v", err)
	}
}
