package objects

import (
	"context"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/rules/featurefacts"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// clientSettingTable holds the facts about a setting that selects a client's protocol version.
var clientSettingTable = []facts.Row{
	facts.Text("subject", []string{string(facts.ClientSetting)},
		"the subject name (constant)",
		func(*clientSetting) any { return string(facts.ClientSetting) }, (*clientSetting).place),
	facts.Text("setting", nil,
		"the setting as written, such as api.version.request=false",
		func(c *clientSetting) any { return c.text }, (*clientSetting).place),
	facts.Text("support", []string{"", "refused"},
		"refused if the setting makes the client produce and fetch with request versions that Kafka 4 removed; empty otherwise",
		(*clientSetting).support, (*clientSetting).place),
	facts.Boolean("old_producer",
		"whether it is in a pod whose service account is in identity.oldProducers",
		func(c *clientSetting) any { return c.oldProducer }, (*clientSetting).place),
}

// clientSetting is a setting that selects a client's Kafka protocol version, in a variable, a
// command line or a ConfigMap.
type clientSetting struct {
	facts.Home
	at            script.Place
	text, version string
	oldProducer   bool
}

// With api.version.request=false, librdkafka skips version negotiation and assumes
// broker.version.fallback, or 0.10 by default. Programs that use Sarama take an explicit version.
var (
	negotiationDisabled = regexp.MustCompile(`(?i)api[._]version[._]request["']?[ \t]*[=:, \t][ \t]*["']?false\b`)
	fallbackVersion     = regexp.MustCompile(`(?i)broker[._]version[._]fallback["']?[ \t]*[=:, \t][ \t]*["']?v?(\d+\.\d+(?:\.\d+)?)`)
	explicitVersion     = regexp.MustCompile(`(?i)(?:kafka|protocol)[._-]?version["']?[ \t]*[=:][ \t]*["']?v?(\d+\.\d+(?:\.\d+)?)`)
)

const defaultFallbackVersion = "0.10.0"

// clientSettings calls found for each such setting in text. An explicit version only counts if the
// text mentions Kafka.
func clientSettings(text string, found func(at []int, version string)) {
	if !mentionsVersion(text) {
		return
	}
	if at := negotiationDisabled.FindStringIndex(text); at != nil {
		version := defaultFallbackVersion
		if fallback := fallbackVersion.FindStringSubmatch(text); fallback != nil {
			version = fallback[1]
		}
		found(at, version)
	}
	if !strings.Contains(text, "afka") && !strings.Contains(text, "KAFKA") {
		return
	}
	for _, at := range explicitVersion.FindAllStringSubmatchIndex(text, -1) {
		found(at[:2], text[at[2]:at[3]])
	}
}

// mentionsVersion is a cheap prefilter that rules out most text.
func mentionsVersion(text string) bool {
	return strings.Contains(text, "ersion") || strings.Contains(text, "VERSION")
}

// settingsOfPod returns the settings in a pod's containers. It skips servers, whose images may use
// such a variable for their own version.
func settingsOfPod(w *workload.Workload, in facts.Home, state surroundings.Surroundings) (all []facts.Instance) {
	for _, container := range w.Containers() {
		if slices.ContainsFunc(w.Processes, func(p *workload.Process) bool { return p.Container == container && p.Role.Serves() }) {
			continue
		}
		add := func(node *document.Node, text string) {
			clientSettings(text, func(at []int, version string) {
				all = append(all, &clientSetting{in, script.At(node), text[at[0]:at[1]], version, featurefacts.IsOldProducer(state, w)})
			})
		}
		for _, entry := range container.Get("env").Items() {
			value, name := entry.Get("value"), entry.Get("name").Text()
			if text := value.Text(); mentionsVersion(name) || mentionsVersion(text) {
				add(value, name+"="+text)
			}
		}
		for _, word := range slices.Concat(container.Get("command").Items(), container.Get("args").Items()) {
			add(word, word.Text())
		}
	}
	return all
}

// settingsOfConfigMap returns the settings in a ConfigMap, regardless of which workload reads it.
func settingsOfConfigMap(_ context.Context, in facts.Home, _ surroundings.Surroundings) (all []facts.Instance) {
	for _, entry := range in.Root.Get("data").Entries() {
		text := entry.Text()
		clientSettings(text, func(at []int, version string) {
			all = append(all, &clientSetting{in, script.Place{Node: entry, Offset: at[0]}, text[at[0]:at[1]], version, false})
		})
	}
	return all
}

func (c *clientSetting) Named() facts.Subject { return facts.ClientSetting }
func (c *clientSetting) Called() string       { return "a setting in " + c.Name.String() }
func (c *clientSetting) Within() facts.Home   { return c.Home }

func (c *clientSetting) place() facts.Place { return facts.PlaceOf(c.at) }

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
