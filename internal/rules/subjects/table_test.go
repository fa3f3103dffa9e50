package subjects_test

import (
	"slices"
	"testing"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/rules/subjects"
	"github.com/sluice-dev/sluice/policies"
)

func TestEverySubjectOfARuleIsInTheTable(t *testing.T) {
	for _, rule := range policies.Rules() {
		for _, subject := range rule.Subjects {
			if !slices.ContainsFunc(subjects.Classes(), func(class facts.Class) bool { return slices.Contains(class.Subjects, subject) }) {
				t.Errorf("%s has the subject %s; add its row to internal/rules/subjects/table.go", rule.ID, subject)
			}
		}
	}
}
