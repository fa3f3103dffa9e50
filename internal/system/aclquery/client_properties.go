package aclquery

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/files/input"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// clientProperties holds the properties file of a Kafka client.
type clientProperties map[string]workload.Setting

var (
	// clientProperty matches the names of common properties of Kafka's clients.
	clientProperty = regexp.MustCompile(`^(acks|clusters|retries|(application|auto|batch|bootstrap|client|compression|config|enable|fetch|group|isolation|kafkastore|key|linger|max|metadata|` +
		`processing|request|sasl|security|session|ssl|transactional|value)\.[a-z0-9.]+)$`)
	// placeholder matches the syntax of config providers, shells and template engines.
	placeholder = regexp.MustCompile(`[$#][{(]|\{\{|\$[A-Z_][A-Z0-9_]+\b`)
	separators  = strings.NewReplacer(".", "", "-", "", "_", "")
)

// respelled maps the properties that select a resource to the endings of the names, without
// separators, that frameworks and images give them.
var respelled = map[string][]string{
	"group.id":             {"groupid"},
	"transactional.id":     {"transactionalid", "transactionidprefix"},
	"application.id":       {"streamsapplicationid", "kafkaapplicationid"},
	"processing.guarantee": {"processingguarantee"},
	"config.storage.topic": {"configstoragetopic"},
}

func readClientProperties(name string, data []byte) (clientProperties, error) {
	text := string(input.Text(data))
	file := clientProperties(workload.ReadSettings(script.ContentOf(&script.ConfigText{Text: document.Text{Value: text}}, nil)))
	if slices.ContainsFunc(slices.Collect(maps.Keys(file)), clientProperty.MatchString) {
		return file, nil
	}
	example := "bootstrap.servers or group.id"
	for _, property := range slices.Sorted(maps.Keys(respelled)) {
		if other := file.otherSpelling(property); other != "" {
			example = fmt.Sprintf("%s (it has %q)", property, other)
		}
	}
	return nil, fmt.Errorf("%s sets no Kafka client property such as %s; use Kafka's names, or omit the file and pass --group, --transactional-id or --application-id", name, example)
}

// get returns a property. known is false if it has a placeholder, or is set only under another name.
func (p clientProperties) get(name string) (value string, known bool) {
	setting, ok := p[name]
	switch {
	case !ok:
		return "", p.otherSpelling(name) == ""
	case !setting.Known || placeholder.MatchString(setting.Value):
		return "", false
	default:
		return strings.TrimSpace(setting.Value), true
	}
}

// otherSpelling returns a name in the file that probably stands for a property, or "".
func (p clientProperties) otherSpelling(name string) string {
	if _, mirrors := p["clusters"]; mirrors {
		return "" // MirrorMaker prefixes properties with the aliases of other clusters
	}
	for _, ending := range respelled[name] {
		for _, other := range slices.Sorted(maps.Keys(p)) {
			if strings.HasSuffix(separators.Replace(strings.ToLower(other)), ending) {
				return other
			}
		}
	}
	return ""
}

// describe lists unknown properties, each with the reason.
func (p clientProperties) describe(names []string) string {
	described := make([]string, len(names))
	for i, name := range names {
		described[i] = name + ", whose value has a placeholder"
		if _, set := p[name]; !set {
			described[i] = fmt.Sprintf("%s, which %q may set", name, p.otherSpelling(name))
		}
	}
	return strings.Join(described, ", and ")
}
