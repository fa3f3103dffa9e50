package subjects

import (
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/facts"
)

// Baselines skip a fact that the subject lacks, so a misspelled one would merge different findings.
func TestAboutNamesFactsOfTheRowsOwnSubjects(t *testing.T) {
	for _, r := range table {
		for subject, names := range r.about {
			at := slices.IndexFunc(r.classes, func(class facts.Class) bool { return slices.Contains(class.Subjects, subject) })
			if at < 0 {
				t.Errorf("%s is in no class of its row", subject)
				continue
			}
			for _, name := range names {
				if _, ok := r.classes[at].Row(name); !ok {
					t.Errorf("%s has no fact %s", subject, name)
				}
			}
		}
	}
}
