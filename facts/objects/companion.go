package objects

import (
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/findings/about"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

const koperatorCompanion facts.Subject = "koperator-companion"

// missingCompanionTable holds the facts about an Istio object that an operator's cluster lacks.
var missingCompanionTable = []facts.Row{
	facts.Text("subject", []string{string(facts.StrimziCompanion), string(koperatorCompanion)},
		"the subject name",
		func(m *missingCompanion) any { return string(m.named) }, (*missingCompanion).name),
	facts.Text("companion_kind", []string{surroundings.PeerAuthentication.Name, surroundings.AuthorizationPolicy.Name, surroundings.DestinationRule.Name},
		"the kind of the object",
		func(m *missingCompanion) any { return m.companion.Object.Kind }, (*missingCompanion).name),
	facts.Text("companion", nil,
		"its name, which is that of the pods or Service that it applies to",
		func(m *missingCompanion) any { return m.companion.Object.Name }, (*missingCompanion).name),
	facts.Boolean("lacks_companion",
		"always true: the subject only exists with --complete, where sluice companions would write the object",
		func(*missingCompanion) any { return true }, (*missingCompanion).lackPlace),
}

// missingCompanion is an object that sluice companions would write for a Kafka resource.
type missingCompanion struct {
	facts.Home
	companion *facts.Companion
	named     facts.Subject
}

// MissingCompanions returns the subjects for what a Kafka or KafkaCluster resource lacks. Routes for external
// clients are a fact of its brokers instead.
func MissingCompanions(in facts.Home, missing []facts.Companion) (all []facts.Instance) {
	subject := map[surroundings.Kind]facts.Subject{surroundings.StrimziKafka: facts.StrimziCompanion, surroundings.KoperatorCluster: koperatorCompanion}[surroundings.KindOf(in.Root)]
	for i := range missing {
		if subject != "" && missing[i].Reason != verdict.CompanionExposed {
			all = append(all, &missingCompanion{in, &missing[i], subject})
		}
	}
	return all
}

func (m *missingCompanion) Named() facts.Subject { return m.named }
func (m *missingCompanion) Called() string       { return m.companion.Object.String() }
func (m *missingCompanion) Within() facts.Home   { return m.Home }

func (m *missingCompanion) name() facts.Place { return facts.Nearest(m.Root, "metadata", "name") }

func (m *missingCompanion) lackPlace() facts.Place {
	at := m.name()
	at.Companion = m.companion
	return at
}

// Occurrences implements about.Lister. Without the brokers' policies, nothing protects a listener
// that has no authentication.
func (m *missingCompanion) Occurrences(fact string) []about.Item {
	if fact != "lacks_companion" {
		return nil
	}
	if missing := m.companion.Object; missing.Kind == surroundings.DestinationRule.Name || !strings.HasPrefix(missing.Name, m.Name.Name+"-kafka") {
		return about.AndEach(nil)
	}
	return about.AndEach(anonymousListeners(m.Root))
}
