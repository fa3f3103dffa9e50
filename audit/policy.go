package audit

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	admissionregistrationv1 "k8s.io/api/admissionregistration/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/mutators"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/verdict"
)

// instanceLabel names the installation that an object belongs to.
const instanceLabel = "app.kubernetes.io/instance"

// readPolicy returns the MutatingAdmissionPolicy of the installation with the given webhook
// configuration or, if that does not exist, of an installation without webhooks. It returns nil if
// there is none, the cluster does not serve the kind, or listing it is forbidden.
func readPolicy(ctx context.Context, reader client.Reader, configuration string) (*admissionregistrationv1.MutatingAdmissionPolicy, error) {
	var policies admissionregistrationv1.MutatingAdmissionPolicyList
	err := reader.List(ctx, &policies, client.MatchingLabels{"app.kubernetes.io/name": "sluice"})
	if meta.IsNoMatchError(err) || apierrors.IsNotFound(err) || apierrors.IsForbidden(err) || err == nil && len(policies.Items) == 0 {
		return nil, nil //nolint:nilnil // absence is not an error
	}
	var webhooks admissionregistrationv1.MutatingWebhookConfigurationList
	if err == nil {
		err = reader.List(ctx, &webhooks)
	}
	if err != nil {
		return nil, err
	}
	// with has a key for each installation with webhooks. The value is true for the requested one.
	with := map[string]bool{}
	named := false
	for i := range webhooks.Items {
		is := webhooks.Items[i].Name == configuration
		named = named || is
		with[webhooks.Items[i].Labels[instanceLabel]] = is
	}
	at := slices.IndexFunc(policies.Items, func(policy admissionregistrationv1.MutatingAdmissionPolicy) bool {
		is, has := with[policy.Labels[instanceLabel]]
		return is || !named && !has
	})
	if at < 0 {
		return nil, nil //nolint:nilnil // as above
	}
	return &policies.Items[at], nil
}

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

// byPolicyAlone returns s with all mutators turned off that the admission policy does not
// implement.
func byPolicyAlone(s settings.Settings) settings.Settings {
	s.Mutators = maps.Clone(s.Mutators)
	if s.Mutators == nil {
		s.Mutators = map[string]settings.Mode{}
	}
	for _, name := range mutators.Names() {
		if !slices.Contains(mutators.InPolicy(), name) {
			s.Mutators[name] = settings.Off
		}
	}
	return s
}
