package changes

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/rules/lossfacts"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system"
	"github.com/sluice-dev/sluice/internal/system/graph"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
)

// review is the state of one comparison.
type review struct {
	*Request
	system.Comparison
	// reported holds the findings that the pod webhook gives for the same request.
	reported []verdict.Finding
	// undecided is as in Result.
	undecided string
}

// Review compares a system with the one that a request leads to.
func Review(ctx context.Context, before *system.System, request *Request) Result {
	return (&review{Request: request, Comparison: system.Compare(before, before.Derive(ctx, request.change()))}).run(ctx)
}

func (r *review) run(ctx context.Context) Result {
	effect, failed := r.Effect(ctx)
	losses, unknown := r.losses(ctx)
	added := slices.Concat(effect.Added, losses)
	findings := make([]*verdict.Finding, len(added))
	for i := range added {
		findings[i] = &added[i].Finding
	}
	waivers := r.After.Pipeline.Decide(r.root(), r.namespace(), findings)
	added = slices.DeleteFunc(added, func(f system.Finding) bool {
		return f.Action == verdict.ActionOff || r.isReported(&f) || isOfStoppedServer(&f)
	})

	result := Result{Undecided: r.undecided}
	var notes []string
	for i := range added {
		if f := &added[i]; f.Action == verdict.ActionDeny {
			if why := r.whyNotDenied(ctx, f, effect); why != "" {
				f.Action, f.NotDenied, notes = verdict.ActionWarn, why, append(notes, "not denied, because "+why)
			}
		}
		result.Findings = append(result.Findings, added[i].Finding)
	}
	for _, skip := range waivers {
		// The pod webhook does not report these, and only they explain why a waiver has no effect.
		if skip.Reason != verdict.RuleWaived && len(added) > 0 {
			notes = append(notes, skip.Message)
		}
	}
	result.Messages = slices.Concat(r.describe(added), r.describeDoubts(effect.Connections))
	slices.Sort(notes)
	for _, note := range slices.Compact(notes) {
		result.Messages = append(result.Messages, Message{Text: note})
	}
	// The errors may quote other namespaces. The rules that did run still count.
	if failed != nil {
		result.Messages = append(result.Messages, Message{Text: "did not decide on every rule, because some failed; run sluice audit to see why"})
	}
	if unknown != nil && r.Old != nil {
		result.Messages = append(result.Messages, Message{Text: "did not decide whether workloads lose access; run sluice acl diff to see why"})
	}
	return result
}

// isOfStoppedServer reports whether a finding is about a connection of a server without replicas, such as to itself.
func isOfStoppedServer(f *system.Finding) bool {
	if f.Blocked == nil || f.Blocked.Server == nil {
		return false
	}
	replicas, set := f.Blocked.Server.In.Root.At("spec", "replicas").Int()
	return set && replicas == 0
}

// isReported is true if the pod webhook reports a finding at least as strictly.
func (r *review) isReported(f *system.Finding) bool {
	return slices.ContainsFunc(r.reported, func(other verdict.Finding) bool {
		return other.Rule == f.Rule && other.Fingerprint == f.Fingerprint && other.Action.AtLeast(f.Action)
	})
}

// whyNotDenied returns "" if a finding whose action is deny may block the change.
func (r *review) whyNotDenied(ctx context.Context, f *system.Finding, effect *system.Effect) string {
	isError := func(f system.Finding) bool { return f.Severity == verdict.Error }
	heals := slices.ContainsFunc(effect.Connections, func(change graph.Change) bool { return change.Heals() })
	switch {
	case r.undecided != "":
		return "the review is incomplete"
	case f.Blocked != nil && f.Blocked.DependsOn != "":
		return "it is not certain that the connection fails"
	case f.Blocked != nil && f.Blocked.New && graph.LacksServers(f.Blocked.Connection):
		return "the servers may not have been deployed yet"
	case f.Blocked != nil && f.Blocked.Waited:
		return "the client could not connect before either"
	case f.Blocked == nil && r.After.Pipeline.ForbidsAnnotations(f.Rule): // a team must not trade one finding for another
		return ""
	case f.Blocked == nil && f.Rule != lossfacts.Rule && strings.HasPrefix(f.Rule, "acl/") && r.OnlyRevokes(ctx):
		return "it only revokes permissions"
	case heals:
		return "it also repairs a connection"
	case count(effect.Fixed, isError) > count(effect.Added, isError):
		return "it fixes more errors than it adds"
	default:
		return ""
	}
}

func count(all []system.Finding, counts func(system.Finding) bool) int {
	return len(slices.DeleteFunc(slices.Clone(all), func(f system.Finding) bool { return !counts(f) }))
}

// losses evaluates the rules on the permissions that clients lose, once for those that lose the same.
func (r *review) losses(ctx context.Context) (all []system.Finding, unknown error) {
	losses, unknown := r.Losses(ctx)
	var instances []*lossfacts.Loss
	for _, loss := range losses {
		text := describeLost(loss.Lost)
		at := slices.IndexFunc(instances, func(other *lossfacts.Loss) bool { return other.Cluster == loss.Cluster && other.Permissions == text })
		if at < 0 {
			home := facts.Home{Object: surroundings.Object{Root: r.root()}, Name: r.name()}
			at, instances = len(instances), append(instances, &lossfacts.Loss{Home: home, Principal: loss.Principal, Cluster: loss.Cluster, Permissions: text})
		}
		for _, client := range loss.Clients {
			if client.Namespace == r.namespace() {
				instances[at].Workloads = append(instances[at].Workloads, client.String())
			} else {
				instances[at].Elsewhere++
			}
		}
	}
	for _, one := range instances {
		findings, err := r.After.Pipeline.Evaluate(ctx, pipeline.Request{Root: r.root()}, one)
		for i := range findings {
			all = append(all, system.Finding{Finding: findings[i], Home: r.name()})
		}
		unknown = errors.Join(unknown, err)
	}
	return all, unknown
}

func describeLost(all []access.Permission) string {
	const most = 2
	// Topics say more than the groups that are needed to read them.
	all = slices.SortedStableFunc(slices.Values(all), func(a, b access.Permission) int { return cmp.Compare(a.On.Resource, b.On.Resource) })
	text := strs.Join(all[:min(len(all), most)], " and ", func(p access.Permission) string { return p.Lost.String() + " on " + p.On.String() })
	if len(all) > most {
		text += fmt.Sprintf(", and access to %d more", len(all)-most)
	}
	return text
}
