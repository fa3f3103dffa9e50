package audit

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// WithoutServers reports whether Sluice is installed with only its admission policy and no webhook.
func (c *Cluster) WithoutServers() bool { return c.policy != nil && !c.installed() }

// checkPolicy reports a policy that differs from the settings. Edits to the settings only reach the
// policy with the next install.
func (r *Report) checkPolicy(c *Cluster, s *settings.Settings) {
	if c.policy == nil {
		return
	}
	var differ []string
	for _, name := range mutators.InPolicy() {
		mode, given := s.Mutators[name]
		if !given {
			mode = s.Mode
		}
		if has := c.policy.Annotations[mutators.Annotation(name)]; has != "" && has != string(mode) {
			differ = append(differ, fmt.Sprintf("%s is %s instead of %s", name, has, mode))
		}
	}
	if len(differ) > 0 {
		r.Problems = append(r.Problems, Problem{verdict.AuditPolicyDiffers, verdict.Warning,
			fmt.Sprintf("in MutatingAdmissionPolicy %s, %s", c.policy.Name, strings.Join(differ, ", "))})
	}
}

// unpatched returns s with all mutators turned off, apart from those that are kept.
func unpatched(s settings.Settings, kept ...string) settings.Settings {
	s.Mutators = maps.Clone(s.Mutators)
	if s.Mutators == nil {
		s.Mutators = map[string]settings.Mode{}
	}
	for _, name := range mutators.Names() {
		if !slices.Contains(kept, name) {
			s.Mutators[name] = settings.Off
		}
	}
	return s
}
