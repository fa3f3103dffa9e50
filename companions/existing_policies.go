package companions

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// hidden returns the gaps that hide whole objects of a kind which can apply to the pods.
func (s *generator) hidden(ctx context.Context, kind surroundings.Kind) []surroundings.Gap {
	all := slices.Concat(surroundings.Gaps(ctx, s.inputs, kind, s.namespace()), surroundings.Gaps(ctx, s.inputs, kind, s.inputs.Mesh(ctx).RootNamespace))
	return slices.DeleteFunc(all, func(gap surroundings.Gap) bool { return gap.Partial })
}

// hiddenPolicy reports whether a policy of a kind exists or may exist without being readable, and records
// an omission if so. A new policy could override it.
func (s *generator) hiddenPolicy(ctx context.Context, kind surroundings.Kind) bool {
	gaps := s.hidden(ctx, kind)
	if len(gaps) > 0 {
		s.omit(verdict.CompanionMeshUnknown, s.workload.Root, "%s skipped: %s", kind.Name, gaps[0].Message)
	}
	return len(gaps) > 0
}

// hiddenRule reports whether a DestinationRule that cannot be read may apply to a Service, and records
// an omission of object if so. That rule may turn off mTLS, and a new one could override it.
func (s *generator) hiddenRule(object, service string) bool {
	mayApply := func(rule surroundings.Object) bool {
		first, _, _ := strings.Cut(rule.Root.At("spec", "host").Text(), ".")
		return first == service || strings.HasPrefix(first, "*")
	}
	for _, gap := range s.hiddenRules {
		if len(gap.Versions) == 0 || slices.ContainsFunc(gap.Versions, mayApply) {
			s.omit(verdict.CompanionMeshUnknown, s.workload.Root, "%s skipped: %s", object, gap.Message)
			return true
		}
	}
	return false
}

// wouldLoosen reports whether port exceptions would override a namespace-wide or mesh-wide STRICT
// policy, and records an omission if so.
func (s *generator) wouldLoosen(ctx context.Context, exceptions map[int]mtls) bool {
	if len(exceptions) == 0 || s.surface.Peer == "permissive" || s.surface.Peer == "disable" {
		return false
	}
	for _, namespace := range []string{s.namespace(), s.inputs.Mesh(ctx).RootNamespace} {
		all, _ := s.inputs.Objects(ctx, surroundings.PeerAuthentication, namespace)
		for _, one := range all {
			if spec := one.Root.Get("spec"); len(spec.At("selector", "matchLabels").Entries()) == 0 && spec.At("mtls", "mode").Text() == "STRICT" {
				s.omitFor(verdict.CompanionOwnPolicy, one, nil, "PeerAuthentication skipped: its port exceptions would override this STRICT policy")
				return true
			}
		}
	}
	return false
}
