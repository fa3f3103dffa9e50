package objects

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// clientSettingTable is the fact table of a setting that says which protocol a client speaks.
var clientSettingTable = []facts.Row{
	facts.Text("subject", []string{string(facts.ClientSetting)},
		"always the same",
		(*clientSetting).subject, (*clientSetting).place),
	facts.Text("setting", nil,
		"the setting as it stands there, as in api.version.request=false",
		(*clientSetting).said, (*clientSetting).place),
	facts.Text("support", []string{"", "refused"},
		"what Kafka 4 makes of a client with it: refused when it writes and reads by requests that are gone; empty otherwise",
		(*clientSetting).support, (*clientSetting).place),
}

// clientSetting says which version of Kafka's protocol a client speaks: in a variable, on a command
// line, or in a text of a ConfigMap.
type clientSetting struct {
	facts.Home
	at            script.Place
	text, version string
}

// The settings: one by which librdkafka does not ask brokers what they know, and then speaks as in the
// other one, or else as 0.10; and those that name a version to programs with Sarama.
var (
	asksNoVersions = regexp.MustCompile(`(?i)api[._]version[._]request["']?[ \t]*[=:, \t][ \t]*["']?false\b`)
	fallsBackTo    = regexp.MustCompile(`(?i)broker[._]version[._]fallback["']?[ \t]*[=:, \t][ \t]*["']?v?(\d+\.\d+(?:\.\d+)?)`)
	namesVersion   = regexp.MustCompile(`(?i)(?:kafka|protocol)[._-]?version["']?[ \t]*[=:][ \t]*["']?v?(\d+\.\d+(?:\.\d+)?)`)
)

const withoutFallback = "0.10.0"

// clientSettings finds those of a text. In one that says nothing of Kafka a version is that of
// something else.
func clientSettings(text string, found func(at []int, version string)) {
	if !namesVersions(text) {
		return
	}
	if at := asksNoVersions.FindStringIndex(text); at != nil {
		version := withoutFallback
		if fallback := fallsBackTo.FindStringSubmatch(text); fallback != nil {
			version = fallback[1]
		}
		found(at, version)
	}
	if !strings.Contains(text, "afka") && !strings.Contains(text, "KAFKA") {
		return
	}
	for _, at := range namesVersion.FindAllStringSubmatchIndex(text, -1) {
		found(at[:2], text[at[2]:at[3]])
	}
}

// namesVersions sorts most texts out at once.
func namesVersions(text string) bool {
	return strings.Contains(text, "ersion") || strings.Contains(text, "VERSION")
}

// settingsOfPod finds those of the containers of a pod that run no server: a server's image may say so
// which version it is.
func settingsOfPod(w *workload.Workload, in facts.Home) (all []facts.Instance) {
	for _, container := range w.Containers() {
		if slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Container == container && p.Role.Serves() }) {
			continue
		}
		add := func(node *document.Node, text string) {
			clientSettings(text, func(at []int, version string) {
				all = append(all, &clientSetting{in, script.At(node), text[at[0]:at[1]], version})
			})
		}
		for _, entry := range container.Get("env").Items() {
			value, name := entry.Get("value"), entry.Get("name").Text()
			if text := value.Text(); namesVersions(name) || namesVersions(text) {
				add(value, name+"="+text)
			}
		}
		for _, word := range slices.Concat(container.Get("command").Items(), container.Get("args").Items()) {
			add(word, word.Text())
		}
	}
	return all
}

// settingsOfConfigMap finds those of its texts, whoever reads them.
func settingsOfConfigMap(_ context.Context, in facts.Home, _ surroundings.Surroundings) (all []facts.Instance) {
	for _, entry := range in.Root.Get("data").Entries() {
		text := entry.Text()
		clientSettings(text, func(at []int, version string) {
			all = append(all, &clientSetting{in, script.Place{Node: entry, Offset: at[0]}, text[at[0]:at[1]], version})
		})
	}
	return all
}

func (c *clientSetting) Named() facts.Subject { return facts.ClientSetting }
func (c *clientSetting) Called() string       { return "a setting of " + c.Name.String() }
func (c *clientSetting) Within() facts.Home   { return c.Home }

func (c *clientSetting) subject() any       { return string(facts.ClientSetting) }
func (c *clientSetting) place() facts.Place { return facts.PlaceOf(c.at) }
func (c *clientSetting) said() any          { return c.text }

func (c *clientSetting) support() any {
	number := catalogue.VersionNumber(c.version)
	if number == 0 {
		number = catalogue.VersionNumber(c.version + ".0")
	}
	if catalogue.KafkaClientWritesOld.Of(number) {
		return "refused"
	}
	return ""
}
