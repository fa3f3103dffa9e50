package servers

import (
	"encoding/base64"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/test/docs"
)

func kafka4(version string) Release {
	return Release{"kafka", version, []string{"org.apache.kafka:kafka_2.13:" + version, "org.apache.logging.log4j:log4j-slf4j-impl:2.25.3"}, nil}
}

// checked returns the report of sluice check on a StatefulSet with the node's config.
func (g *guarded) checked(t *testing.T) string {
	t.Helper()
	properties, err := os.ReadFile(filepath.Join(g.directory, "server.properties"))
	if err != nil {
		t.Fatal(err)
	}
	_, report, _ := sluice(t, fmt.Sprintf(`{apiVersion: v1, kind: ConfigMap, metadata: {name: config}, data: {server.properties: %q}}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: kafka}
spec:
  template:
    spec:
      containers:
        - {name: kafka, image: "apache/kafka:%s", command: [/opt/kafka/bin/kafka-server-start.sh, /config/server.properties], volumeMounts: [{name: config, mountPath: /config}]}
      volumes: [{name: config, configMap: {name: config}}]
`, properties, g.release.Version), "check", "-")
	return report
}

// editedListener returns the guide's properties for a listener of another name, after a replacement. All of
// them get its prefix, so that the listeners of one node can differ.
func editedListener(t *testing.T, name string, edit [2]string) string {
	t.Helper()
	properties := strings.ReplaceAll(docs.Started(t, "docs/tokens.md", "listener.name.tokens"), "\nsasl.", "\nlistener.name.tokens.oauthbearer.sasl.")
	return strings.ReplaceAll(regexp.MustCompile(edit[0]).ReplaceAllString(properties, edit[1]), ".tokens.", "."+name+".")
}

// listenerEdits are regular expressions and their replacements. Every version starts with them.
var listenerEdits = map[string][2]string{
	"guide":         {"^$", ""},
	"nohandler":     {".*handler.class.*", ""},
	"shorthandler":  {"oauthbearer.(sasl.server)", "$1"},
	"novalidator":   {".*validator.class.*", ""},
	"longvalidator": {"(sasl.oauthbearer.jwt)", "oauthbearer.$1"},
}

var (
	withoutKeys     = [2]string{".*(validator.class|jwks.endpoint).*", ""}
	clientValidator = [2]string{"BrokerJwt", "ClientJwt"}
)

func TestCheckReportsTheListenersThatAcceptAForgedToken(t *testing.T) {
	if testing.Short() {
		t.Skip("it needs several releases")
	}
	a := startTokenAuthority(t)
	a.shell(t, docs.Started(t, "docs/tokens.md", "public-token-keys"))
	encode := base64.RawURLEncoding.EncodeToString
	unsigned := encode([]byte(`{"alg":"none"}`)) + "." + encode(fmt.Appendf(nil, `{"sub":"admin","exp":%d}`, time.Now().Add(time.Hour).Unix())) + "."
	for _, c := range []struct {
		release Release
		more    map[string][2]string
	}{
		{KafkaReleases[0], map[string][2]string{"client": clientValidator}},
		{kafka4("4.1.1"), map[string][2]string{"client": clientValidator, "nokeys": withoutKeys}},
		{kafka4("4.1.2"), map[string][2]string{"client": clientValidator, "nokeys": withoutKeys}},
		{KafkaReleases[1], map[string][2]string{}},
		{pluginReleases[len(pluginReleases)-1], map[string][2]string{}},
	} {
		t.Run(c.release.Version, func(t *testing.T) {
			maps.Copy(c.more, listenerEdits)
			g, addresses := a.configure(t, c.release, slices.Collect(maps.Keys(c.more))...)
			for name, edit := range c.more {
				g.add(t, a.local(editedListener(t, name, edit)))
			}
			g.start(t, "")
			report := g.checked(t)
			for name, address := range addresses {
				open := a.accepts(t, address, a.forged(t)) || a.accepts(t, address, unsigned)
				reported := regexp.MustCompile(`error: .*listener ` + strings.ToUpper(name) + ` .*(signature|unsigned)`).MatchString(report)
				if t.Logf("%s accepts a forged token: %t", name, open); open != reported || open && name == "guide" {
					t.Errorf("%s is reported: %t", name, reported)
				}
			}
		})
	}
	conflict := strings.Replace(docs.Started(t, "docs/tokens.md", "listenerConfig"), "oauth.include", `oauth.client.id="kafka" oauth.include`, 1)
	a.doesNotStart(t, strimziOAuth, strimziProperties(t, conflict), "security/token-handler-conflict")
	a.doesNotStart(t, KafkaReleases[1], editedListener(t, "tokens", withoutKeys), "security/token-not-verified")
}

// doesNotStart checks that sluice check reports a rule, and that the node exits with its symptom.
func (a *tokenAuthority) doesNotStart(t *testing.T, r Release, properties, rule string) {
	t.Helper()
	t.Run(rule, func(t *testing.T) {
		g, _ := a.configure(t, r, "tokens")
		g.add(t, a.local(properties))
		if report := g.checked(t); !strings.Contains(report, rule) {
			t.Error(report)
		}
		node := start(t, r, g.directory, "kafka.Kafka", filepath.Join(g.directory, "server.properties"))
		eventually(t, "the symptom", func() error {
			if log := node.said(t); !strings.Contains(log, "Exiting Kafka") || !slices.Contains(rules(t, log), rule) {
				return errors.New("the node has not exited with it")
			}
			return nil
		})
	})
}
