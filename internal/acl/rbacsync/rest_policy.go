package rbacsync

import (
	"cmp"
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
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/surroundings"
)

// restPolicy keeps the rules of one AuthorizationPolicy in line with the Roles. It changes no other field,
// so the server's owner decides which pods the policy selects, and when shadow mode ends.
type restPolicy struct {
	rolesconfig.RESTPolicy
	// written holds the permissions behind the rules, with the bindings that last declared them. It is nil
	// until the first write. due holds the times at which those that are no longer declared are removed.
	written map[access.Binding][]*kafkaroles.Object
	due     map[access.Binding]time.Time

	// These are the results of the last round. policy and result are nil if it could not be read.
	policy *restapi.Policy
	result *kafkaroles.RESTResult
	err    error
	// enforced is whether it was out of shadow mode when it was last read.
	enforced bool
}

type restPolicies []*restPolicy

func newRESTPolicies(config *rolesconfig.Config, cluster string) (all restPolicies) {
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
		if r.metrics.observePolicy(r.cluster.Name, p); p.policy == nil {
			continue
		}
		if p.enforced && p.policy.DryRun {
			r.log.Error("the policy is back in shadow mode, and denies nothing; remove its annotation "+restapi.DryRunAnnotation, "namespace", p.Namespace, "name", p.Name)
		}
		p.enforced = !p.policy.DryRun
	}
}

func (r *reconciler) syncPolicy(ctx context.Context, p *restPolicy, objects *kafkaroles.Objects, target kafkaroles.Target) error {
	p.policy, p.result = nil, nil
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
	due := p.removalTimes(r.listed.Add(r.options.Delay))
	held := slices.DeleteFunc(slices.Collect(maps.Keys(due)), func(b access.Binding) bool { return !r.listed.Before(due[b]) || !p.policy.Takes(b) })
	if p.result = objects.ResolveREST(target, &p.policy.API, kafkaroles.Stored{Policy: p.policy, Held: held}); r.options.Shadow {
		return nil
	}
	permissions, rules := p.withHeld(held, due), p.result.Rules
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

// removalTimes returns when each written permission is removed unless a Role declares it, as removals does for ACLs.
func (p *restPolicy) removalTimes(unscheduled time.Time) map[access.Binding]time.Time {
	due := map[access.Binding]time.Time{}
	for b := range p.written {
		due[b] = cmp.Or(p.due[b], unscheduled)
	}
	return due
}

// withHeld schedules the removals, and returns the permissions behind the rules of the round.
func (p *restPolicy) withHeld(held []access.Binding, due map[access.Binding]time.Time) map[access.Binding][]*kafkaroles.Object {
	all := maps.Clone(p.result.Origins)
	maps.DeleteFunc(due, func(b access.Binding, _ time.Time) bool { return all[b] != nil })
	for _, b := range held {
		if all[b] == nil {
			all[b] = p.written[b]
		}
	}
	p.due = due
	return all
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

// refuses reports whether the policy has no room for a binding, or for what another one approves for it.
func (p *restPolicy) refuses(outcome *kafkaroles.Outcome) bool {
	if p.result == nil {
		return false
	}
	included, concerns := p.result.Included[outcome.Object]
	return concerns && !included || slices.ContainsFunc(outcome.Requests, func(one kafkaroles.Request) bool {
		one.ACL.Principal = p.policy.Principal(outcome.Object.Namespace, one.Account)
		return one.Approved && p.policy.Takes(one.ACL) && !p.policy.InForce(one.ACL) &&
			slices.ContainsFunc(p.result.Refused.Own(one.ACL.Principal), func(b access.Binding) bool { return b.Covers(one.ACL.Pattern) })
	})
}

// notices returns the Events for the permissions of one binding on subjects and connectors.
func (all restPolicies) notices(outcome *kafkaroles.Outcome, shadow bool) (notices []notice) {
	if at := slices.IndexFunc(all, func(p *restPolicy) bool { return p.refuses(outcome) }); at >= 0 {
		return []notice{{string(kafkaroles.TooManyACLs), fmt.Sprintf("%s: %v", all[at], kafkaroles.ErrPolicyFull)}}
	}
	for _, b := range slices.Concat(outcome.REST, slices.DeleteFunc(approved(outcome), func(b access.Binding) bool { return !restapi.Is(b) })) {
		own := slices.DeleteFunc(slices.Clone(all), func(p *restPolicy) bool {
			// An approved request is in the policy under the owner's binding.
			return p.policy != nil && (!p.policy.Enforces(b.Resource) || !p.result.Included[outcome.Object] && slices.Contains(outcome.REST, b))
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
