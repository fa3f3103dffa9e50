package restart

import (
	"slices"
	"strings"
	"time"
)

// resumeAnnotation is on a StatefulSet while its pods are restarted, and holds a progress. It tells
// a later run what is left to do, but never that an eviction is safe.
const resumeAnnotation = "sluice.dev/restarting"

// resumeWithin is how long an interrupted restart can be resumed. After that, the replaced pods may
// be as outdated as the others.
const resumeWithin = 24 * time.Hour

// progress describes a restart that has begun. The zero value stands for none.
type progress struct {
	began time.Time
	// revision is set if the restart applies the template of a named StatefulSet.
	revision string
	// uids are those of the original pods. Only --all needs them; otherwise the plan shows what is left.
	uids []string
}

func (p progress) String() string {
	head := strings.TrimSuffix(p.began.UTC().Format(time.RFC3339)+","+p.revision, ",")
	return strings.Join(append([]string{head}, p.uids...), " ")
}

func (p progress) hasReplaced(m *member) bool {
	return p.uids != nil && !slices.Contains(p.uids, string(m.UID))
}

// interrupted returns the unfinished restart of a StatefulSet.
func interrupted(set *statefulSet) progress {
	text, list, hasUIDs := strings.Cut(strings.TrimSpace(set.Annotations[resumeAnnotation]), " ")
	text, revision, _ := strings.Cut(text, ",")
	began, err := time.Parse(time.RFC3339, text)
	switch {
	case err != nil, time.Since(began) > resumeWithin:
		return progress{}
	case hasUIDs:
		return progress{began, revision, strings.Fields(list)}
	default:
		return progress{began: began, revision: revision}
	}
}
