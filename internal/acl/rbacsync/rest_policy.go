package rbacsync

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/surroundings"
)

// restPolicy keeps the rules of one AuthorizationPolicy in line with the Roles. It changes no other field,
// so the server's owner decides which pods the policy selects, and when shadow mode ends.
type restPolicy struct {
	RESTPolicy
	// written holds the permissions behind the rules, with the bindings that last declared them. It is nil
	// until the first write. due holds the times at which those that are no longer declared are removed.
	written map[access.Binding][]*kafkaroles.Object
	due     map[access.Binding]time.Time

	// These are the results of the last round. policy is nil if it could not be read.
	policy   *restapi.Policy
	included map[*kafkaroles.Object]bool
	err      error
}

type restPolicies []*restPolicy

func newRESTPolicies(config *Config, cluster string) (all restPolicies) {
	for _, one := range config.RESTPolicies {
		if one.Cluster == cluster {
			all = append(all, &restPolicy{RESTPolicy: one})
		}
	}
	return all
}

// syncPolicies needs no broker, so it also revokes while Kafka is down.
func (r *reconciler) syncPolicies(ctx context.Context, objects *kafkaroles.Objects, target kafkaroles.Target) {
	for _, p := range r.policies {
		if p.err = r.syncPolicy(ctx, p, objects, target); p.err != nil {
			p.err = fmt.Errorf("updating %s: %w", p, p.err)
		}
	}
}

func (r *reconciler) syncPolicy(ctx context.Context, p *restPolicy, objects *kafkaroles.Objects, target kafkaroles.Target) error {
	p.policy, p.included = nil, nil
	kind, object := surroundings.AuthorizationPolicy, &unstructured.Unstructured{}
	object.SetGroupVersionKind(schema.GroupVersionKind{Group: kind.Group, Version: "v1", Kind: kind.Name})
	if err := r.reader.Get(ctx, client.ObjectKey{Namespace: p.Namespace, Name: p.Name}, object); err != nil {
		return fmt.Errorf("%w; apply the output of sluice companions, or remove it from rbacSync.restPolicies", err)
	}
	text, err := object.MarshalJSON()
	if err == nil {
		p.policy, err = restapi.ReadPolicy(text)
	}
	if err != nil {
		return err
	}
	result := objects.ResolveREST(target, &p.policy.API)
	if p.included = result.Included; r.options.Shadow {
		return nil
	}
	permissions, rules := p.withDelayed(result, r.listed, r.options.removalDelay)
	if !reflect.DeepEqual(rules, p.policy.Rules) {
		// The version makes this fail if the policy has since become an ALLOW policy, or is for another API.
		patch, _ := json.Marshal(map[string]any{"metadata": map[string]any{"resourceVersion": object.GetResourceVersion()}, "spec": map[string]any{"rules": rules}})
		if err := r.writer.Patch(ctx, object, client.RawPatch(types.MergePatchType, patch)); err != nil {
			return err
		}
		r.log.Info("updated the policy", "namespace", p.Namespace, "name", p.Name, "rules", len(rules))
	}
	if p.written != nil {
		r.logChanges("revoke", onlyIn(p.written, permissions), p.written)
		r.logChanges("grant", onlyIn(permissions, p.written), permissions)
	}
	p.written = permissions
	return nil
}

// withDelayed adds the permissions whose removal is not due yet, as removals does for ACLs.
func (p *restPolicy) withDelayed(result *kafkaroles.RESTResult, now time.Time, delay time.Duration) (map[access.Binding][]*kafkaroles.Object, []restapi.Rule) {
	all, due := maps.Clone(result.Origins), map[access.Binding]time.Time{}
	for b, origins := range p.written {
		at, scheduled := p.due[b]
		if !scheduled {
			at = now.Add(delay)
		}
		if all[b] == nil {
			if due[b] = at; now.Before(at) {
				all[b] = origins
			}
		}
	}
	if p.due = due; len(all) > len(result.Origins) {
		if rules, fits := p.policy.Compile(restapi.NewGrants(p.policy.Resource(), slices.SortedFunc(maps.Keys(all), access.Binding.Compare))); fits {
			return all, rules
		}
	}
	return result.Origins, result.Rules
}

// onlyIn returns the permissions on subjects and connectors that a has and b lacks.
func onlyIn(a, b map[access.Binding][]*kafkaroles.Object) []access.Binding {
	return slices.DeleteFunc(slices.SortedFunc(maps.Keys(a), access.Binding.Compare), func(one access.Binding) bool { return b[one] != nil || !restapi.Is(one) })
}

// revoking yields the permissions that are no longer declared and still in a policy, with their bindings.
func (all restPolicies) revoking(yield func(due time.Time, origins []*kafkaroles.Object) bool) {
	for _, p := range all {
		for b, due := range p.due {
			if origins := p.written[b]; origins != nil && !yield(due, origins) {
				return
			}
		}
	}
}

// next returns the earlier of latest and the time at which a policy needs another round.
func (all restPolicies) next(latest time.Time) time.Time {
	retry := time.Now().Add(slowestRetry)
	for due := range all.revoking {
		if due.Before(latest) && due.After(time.Now().Add(-slowestRetry)) {
			latest = due
		}
	}
	if all.failure() != nil && retry.Before(latest) {
		return retry
	}
	return latest
}

// settled reports whether the policies need no round until a Role changes.
func (all restPolicies) settled() bool {
	for range all.revoking {
		return false
	}
	return all.failure() == nil
}

func (all restPolicies) failure() (err error) {
	for _, p := range all {
		err = errors.Join(err, p.err)
	}
	return err
}

// notices returns the Events for the permissions of one binding on subjects and connectors.
func (all restPolicies) notices(outcome *kafkaroles.Outcome, shadow bool) (notices []notice) {
	if slices.ContainsFunc(all, func(p *restPolicy) bool {
		included, concerns := p.included[outcome.Object]
		return concerns && !included
	}) {
		return []notice{{string(kafkaroles.TooManyACLs), kafkaroles.ErrPolicyFull.Error()}}
	}
	for _, b := range slices.Concat(outcome.REST, slices.DeleteFunc(approved(outcome), func(b access.Binding) bool { return !restapi.Is(b) })) {
		own := slices.DeleteFunc(slices.Clone(all), func(p *restPolicy) bool {
			// An approved request is in the policy under the owner's binding.
			return p.policy != nil && (p.policy.Resource() != b.Resource || !p.included[outcome.Object] && slices.Contains(outcome.REST, b))
		})
		if len(own) == 0 {
			notices = addNotice(notices, notice{reasonNotEnforced, fmt.Sprintf(
				"no policy in rbacSync.restPolicies takes the %ss of this namespace; list that of the %s there, or print it again with sluice companions", b.Resource.Word(), restapi.Product(b.Resource))})
		}
		for _, p := range own {
			notices = addNotice(notices, p.notice(b, shadow))
		}
	}
	return notices
}

func (p *restPolicy) notice(b access.Binding, shadow bool) notice {
	switch {
	case p.err != nil:
		return notice{reasonNotApplied, p.err.Error()}
	case shadow:
		return notice{reasonShadow, fmt.Sprintf("shadow mode would add its %ss to %s", b.Resource.Word(), p)}
	case p.policy.DryRun:
		return notice{reasonShadow, fmt.Sprintf("%s has its %ss, but denies nothing while it has the annotation %s", p, b.Resource.Word(), restapi.DryRunAnnotation)}
	default:
		return notice{reasonApplied, fmt.Sprintf("%s has its %ss", p, b.Resource.Word())}
	}
}
