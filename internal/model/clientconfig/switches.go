package clientconfig

import (
	"cmp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mesh"
)

// layer is one of the two parts of security.protocol. Many programs have a switch for each instead.
type layer uint8

const (
	tlsLayer layer = iota
	saslLayer
	layers
)

var (
	layerOf = map[string]layer{"ssl": tlsLayer, "tls": tlsLayer, "sasl": saslLayer}
	// switchWords may stand next to a layer in the name of a switch, as in KAFKA_USE_TLS.
	switchWords = setOf("enable enabled use")
	// groupWords only group the security settings of a connection.
	groupWords = setOf("auth authentication net security")
	booleans   = map[string]mesh.Answer{
		"TRUE": mesh.Yes, "YES": mesh.Yes, "ON": mesh.Yes, "1": mesh.Yes, "ENABLE": mesh.Yes, "ENABLED": mesh.Yes,
		"FALSE": mesh.No, "NO": mesh.No, "OFF": mesh.No, "0": mesh.No, "DISABLE": mesh.No, "DISABLED": mesh.No, "NONE": mesh.No,
	}
)

// mention is a name that concerns a layer.
type mention struct {
	layer layer
	// scope and detail are the words before and after the layer. A switch has no detail.
	scope, detail []string
}

func mentionIn(words []string) (found mention, ok bool) {
	at := slices.IndexFunc(words, func(word string) bool { _, ok := layerOf[word]; return ok })
	if at < 0 {
		return mention{}, false
	}
	return mention{layerOf[words[at]], groupWords.removeFrom(switchWords.removeFrom(words[:at])), switchWords.removeFrom(words[at+1:])}, true
}

// isSwitch reports whether a name is that of a switch for TLS or SASL.
func isSwitch(name string) bool {
	found, ok := mentionIn(wordsOf(name))
	return ok && len(found.detail) == 0
}

// layerSettings holds the settings that concern one layer of a bootstrap setting's connections.
type layerSettings struct {
	switches []*setting
	// hint is the name of a setting that suggests the layer without deciding it.
	hint string
}

// layersOf returns the settings that concern each bootstrap setting's layers.
func (c *container) layersOf(all []*bootstrap) [][layers]layerSettings {
	result := make([][layers]layerSettings, len(all))
	count := 0
	for _, s := range c.settings {
		mentions := mentionsOf(s)
		if len(mentions) == 0 || count == maxBootstraps {
			continue
		}
		count++
		for _, found := range mentions {
			c.assign(s, found, all, result)
		}
	}
	return result
}

// assign adds a setting to the layers of the bootstrap settings that it concerns.
func (c *container) assign(s *setting, found mention, all []*bootstrap, result [][layers]layerSettings) {
	governed := c.governed(s, found.scope, all)
	for i, b := range all {
		certain := slices.Contains(governed, i)
		// A script may skip the setting, or its name may fit several addresses.
		possible := len(governed) == 0 && (s.source == b.source || s.source == environment) && affinityOf(found.scope, b.scope) != unrelated
		switch to := &result[i][found.layer]; {
		case certain && len(found.detail) == 0 && c.decides(s, found, b):
			to.switches = append(to.switches, s)
		case (certain || possible) && to.hint == "" && c.suggests(s, found, b):
			to.hint = s.name
		}
	}
}

// mentionsOf returns what a setting says about layers, in its name or as in KAFKA_PROTOCOL=SASL_SSL.
func mentionsOf(s *setting) (all []mention) {
	if found, ok := mentionIn(s.words); ok {
		return []mention{found}
	}
	scope, ok := cutSuffix(s.words, []string{"protocol"}, []string{"security"}, []string{"authentication"}, []string{"auth"})
	if !ok {
		return nil
	}
	for _, word := range wordsOf(s.value) {
		if one, ok := layerOf[word]; ok && len(all) < int(layers) {
			all = append(all, mention{one, groupWords.removeFrom(scope), s.words[len(scope):]})
		}
	}
	return all
}

// decides reports whether a switch is certainly for Kafka. A plain TLS_ENABLED is more often for the
// program's own server.
func (c *container) decides(s *setting, found mention, b *bootstrap) bool {
	if found.layer == saslLayer || c.isExporter(b) && s.source == b.source {
		return true
	}
	return slices.ContainsFunc(found.scope, kafkaWords.has) && affinityOf(found.scope, b.scope) >= sameCluster
}

// suggests reports whether a setting is in use, and is evidently about the connections to Kafka.
func (c *container) suggests(s *setting, found mention, b *bootstrap) bool {
	if value, unread := c.resolve(s); unread == "" && (value == "" || booleans[strings.ToUpper(value)] == mesh.No) {
		return false
	}
	switch {
	case found.layer == saslLayer, slices.Contains(found.detail, "protocol") && slices.Contains(s.words, "security"), slices.ContainsFunc(found.scope, kafkaWords.has):
		return true
	case len(found.detail) == 0:
		return s.source == b.source && (s.source.command || len(found.scope) > 0)
	default:
		return slices.Contains(found.detail, "location") // as in Kafka's ssl.truststore.location
	}
}

// isExporter reports whether a bootstrap setting is the flag of danielqsj/kafka_exporter.
func (c *container) isExporter(b *bootstrap) bool {
	return b.source.command && b.name == "kafka.server" && strings.Contains(c.node.Get("image").Text(), "exporter")
}

// applyLayers completes a security config with switches and hints.
func (c *container) applyLayers(security *Security, b *bootstrap, stated [layers]layerSettings) {
	// The exporter has no other config than its flags.
	closed := c.isExporter(b) && !b.source.conditional && !b.source.expands
	for one, answer := range [layers]*mesh.Answer{&security.TLS, &security.SASL} {
		value, deciding, unread := c.agreed(b, stated[one].switches)
		on := booleans[value]
		switch {
		case deciding == nil && closed:
			*answer, security.In, security.At = cmp.Or(*answer, mesh.No), c.in, cmp.Or(security.At, b.place)
			continue
		case deciding == nil, *answer == mesh.Unknown, unread == "" && on != "" && on == *answer:
			continue
		case unread != "":
		case on == "":
			unread = deciding.name + " is neither true nor false"
		case *answer != "":
			unread = deciding.name + " contradicts the security protocol"
		case on == mesh.No && deciding.source.file != "" && c.mayHaveOtherVariables():
			security.Unread = mayOverride(deciding)
			continue
		}
		if *answer, security.In, security.At = on, c.in, deciding.place; unread != "" {
			*answer, security.Unread = mesh.Unknown, unread
		}
	}
	if security.TLS == "" {
		security.TLSHint = stated[tlsLayer].hint
	}
	if security.SASL == "" {
		security.SASLHint = stated[saslLayer].hint
	}
	if *security != (Security{}) && security.At.Node == nil {
		security.In, security.At = c.in, b.place
	}
}

// mayOverride explains why a default in a file is not taken as the value.
func mayOverride(s *setting) string {
	return "variables that cannot be read may override " + s.name
}
