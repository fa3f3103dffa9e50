package clientconfig

import (
	"cmp"
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/workload"
)

// Property is the value of a Kafka client property, such as group.id, in an application's config.
type Property struct {
	Value string
	// Unknown is true if it cannot be read, or has several values.
	Unknown bool
}

// propertyNames lists how settings are named that hold the properties which decide the ACLs of a client.
var propertyNames = []struct {
	property string
	suffixes [][]string
	// prefix is true for a setting that only gives the start of the value.
	prefix bool
}{
	{property: "group.id", suffixes: [][]string{{"group", "id"}, {"groupid"}, {"consumer", "group"}, {"kafka", "group"}}},
	{property: "application.id", suffixes: [][]string{{"application", "id"}, {"applicationid"}}},
	{property: "processing.guarantee", suffixes: [][]string{{"processing", "guarantee"}, {"processingguarantee"}}},
	{property: "transactional.id", suffixes: [][]string{{"transactional", "id"}, {"transactionalid"}}},
	{property: "transactional.id", suffixes: [][]string{{"transaction", "id", "prefix"}, {"transactionidprefix"}}, prefix: true},
}

// clientWords tell KAFKA_GROUP_ID from the ID of any other group.
var clientWords = setOf("kafka consumer producer streams")

// ReadProperties returns the group, application and transactional IDs and the processing guarantee in the config of a pod.
func (r *Reader) ReadProperties(ctx context.Context, pod *document.Node, processes []*workload.Process) map[string]Property {
	r.properties = map[string]Property{}
	r.ReadPod(ctx, pod, processes)
	return r.properties
}

// collectProperties adds those of one container.
func (c *container) collectProperties() {
	// A ConfigMap that is not in the input may define any variable. Secrets hold credentials, not these IDs.
	hidden := slices.ContainsFunc(c.hidden, func(h hiddenStore) bool { return h.variables && !h.secret })
	for _, name := range propertyNames {
		var best *setting
		found := Property{}
		for _, s := range c.settings {
			before, ok := cutSuffix(s.words, name.suffixes...)
			isBare := len(before) == 0 && s.source.file != ""
			if !ok || !isBare && !slices.ContainsFunc(s.words, clientWords.has) || s.value == "" && s.unread == "" {
				continue
			}
			unknown := name.prefix || s.unread != "" || s.source.conditional || strings.Contains(s.value, "$")
			switch {
			case best == nil, best.key == s.key && s.source.rank() > best.source.rank():
				best, found = s, Property{Value: s.value, Unknown: unknown}
			case best.key != s.key || s.source.rank() == best.source.rank():
				found.Unknown = found.Unknown || unknown || s.value != found.Value
			}
		}
		earlier := c.properties[name.property]
		found.Unknown = found.Unknown || earlier.Unknown || best == nil && earlier.Value == "" && hidden ||
			found.Value != "" && earlier.Value != "" && found.Value != earlier.Value
		found.Value = cmp.Or(found.Value, earlier.Value)
		c.properties[name.property] = found
	}
}
