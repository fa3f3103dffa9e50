package reviewed

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/surroundings"
)

// Finding is what decides whether a webhook can report a finding in a file.
type Finding struct {
	Rule     string
	Subjects []facts.Subject
	// Kind is that of the checked object, and Recognized is true if its pods run Kafka, ZooKeeper or their tools.
	Kind       surroundings.Kind
	Recognized bool
	// In is the kind of the related object that the finding points to, or zero for the checked object itself.
	In surroundings.Kind
}

// Installed says which optional parts of Sluice run.
type Installed struct{ Reviewer, RolesController bool }

const enableReviewer = "; set the chart value reviewer.enabled"

// NotDenied explains why admission would accept an object despite a finding with the action deny. It
// returns "" if a webhook would deny it.
func (f *Finding) NotDenied(installed Installed) string {
	admission := AdmissionOf(f.Rule, f.possibleSubjects())
	byPodWebhook := f.reachesPodWebhook(admission, installed)
	switch {
	case admission.Never != "":
		return "no webhook runs this rule: " + admission.Never
	case byPodWebhook && !installed.Reviewer && slices.Contains(Kinds, f.In):
		return "the pod webhook denies only the " + f.Kind.Name + ", not this " + f.In.Name + enableReviewer
	case byPodWebhook:
		return ""
	case !slices.Contains(Kinds, f.Kind):
		return "no webhook runs this rule on the kind " + f.Kind.Name
	case installed.Reviewer:
		return ""
	default:
		return "only the reviewer runs this rule on this " + f.Kind.Name + enableReviewer
	}
}

// possibleSubjects leaves out the Service subjects of a rule that also has others, if the finding is in the checked object.
func (f *Finding) possibleSubjects() []facts.Subject {
	others := slices.DeleteFunc(slices.Clone(f.Subjects), func(s facts.Subject) bool { return s == facts.Service || s == facts.ServicePort })
	if f.In != (surroundings.Kind{}) || len(others) == 0 {
		return f.Subjects
	}
	return others
}

func (f *Finding) reachesPodWebhook(admission Admission, installed Installed) bool {
	if f.Kind == kafkaroles.RoleKind || f.Kind == kafkaroles.ClusterRoleKind {
		return installed.RolesController && strings.Contains(admission.PodWebhook, kafkaRoles)
	}
	// The pod webhook also receives Kroxylicious, the only sidecar that is a subject in other pods.
	return (f.Recognized || slices.Equal(f.Subjects, []facts.Subject{facts.Sidecar})) && strings.Contains(admission.PodWebhook, kafkaPods)
}
