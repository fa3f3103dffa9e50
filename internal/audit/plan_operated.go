package audit

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// addOperated adds a step for each owner of pods that have no template, if its operator records the
// pods that it submits.
func (p *planner) addOperated(ctx context.Context, read operator.Lookup) error {
	var owners []verdict.Object
	pods := map[verdict.Object][]*workload.Workload{}
	for _, pod := range p.running {
		if p.compared[pod] {
			continue
		}
		owner := workload.OwnerOf(pod.Root)
		if pods[owner] == nil {
			owners = append(owners, owner)
		}
		pods[owner] = append(pods[owner], pod)
	}
	for _, owner := range owners {
		if err := p.addOwner(ctx, owner, pods[owner], read); err != nil {
			return err
		}
	}
	return nil
}

// addOwner compares each pod with its own original, because the pods of one owner can differ in
// their roles and config.
func (p *planner) addOwner(ctx context.Context, owner verdict.Object, pods []*workload.Workload, read operator.Lookup) error {
	all := &podTemplate{step: Step{Object: owner, rank: len(rank), unordered: true}, missing: map[verdict.Code]bool{}}
	doubts := p.plan.doubts
	var outdated []*workload.Workload
	for _, pod := range pods {
		original, err := p.originalOf(ctx, pod, read)
		switch {
		case errors.Is(err, operator.ErrNoOriginal) && !slices.ContainsFunc(pods, isServer):
			return nil
		case errors.Is(err, operator.ErrNoOriginal):
			p.plan.addUnknown(owner.String() + " has no pod template that plan can read; sluice audit shows its pods")
			return nil
		case err != nil:
			p.plan.addUnknown(fmt.Sprintf("%s: %v", owner, err))
			continue
		}
		original.Object = owner
		one, err := p.compareAll(ctx, original, []*workload.Workload{pod})
		if err != nil {
			return err
		}
		if len(one.step.Pods) > 0 {
			all.merge(one)
			outdated = append(outdated, pod)
		}
	}
	if doubts == p.plan.doubts {
		p.plan.complete = append(p.plan.complete, owner)
	}
	if outdated != nil {
		all.byOperator = operator.RollPods(outdated, len(outdated) == len(pods), read)
		p.addStep(all)
	}
	return nil
}

// originalOf returns a pod as its operator submits it.
func (p *planner) originalOf(ctx context.Context, pod *workload.Workload, read operator.Lookup) (*workload.Workload, error) {
	root, err := operator.Original(pod.Root, read)
	if err != nil {
		return nil, err
	}
	original := p.catalogue.Recognise(ctx, root, "", p.state)
	if original == nil || original.MadeBy() == nil {
		return nil, fmt.Errorf("the operator's record of pod %s is not recognized", pod.Object.Name)
	}
	// The config decides whether an operator's pod gets the plugin.
	if process := nodeidentity.KafkaProcess(original); process != nil {
		if listeners, _ := process.Property(broker.ListenersProperty); !listeners.Known {
			return nil, fmt.Errorf("cannot read the config of pod %s; check that its ConfigMap exists, and that you may get it", pod.Object.Name)
		}
	}
	return original, nil
}

// merge adds the comparison of another pod of the same owner.
func (t *podTemplate) merge(other *podTemplate) {
	step := other.finish()
	t.step.Pods, t.step.due = append(t.step.Pods, step.Pods...), append(t.step.due, step.due...)
	if t.step.rank = min(t.step.rank, step.rank); t.mode == nil {
		t.mode, t.undoMode = other.mode, other.undoMode
	}
	t.step.Runs = appendNew(t.step.Runs, step.Runs...)
	for _, change := range step.Changes {
		if !slices.ContainsFunc(t.updates, func(known verdict.Change) bool {
			return known.Reason == change.Reason && known.Message == change.Message && known.Shadow == change.Shadow
		}) {
			change.Object = step.Object
			t.updates = append(t.updates, change)
		}
	}
	for _, skip := range step.AtInjection {
		skip.Object, t.missing[skip.Reason] = step.Object, true
		t.atInjection = appendNewSkip(t.atInjection, skip)
	}
}

func appendNew(all []string, more ...string) []string {
	for _, one := range more {
		if !slices.Contains(all, one) {
			all = append(all, one)
		}
	}
	return all
}

func appendNewSkip(all []verdict.Skip, skip verdict.Skip) []verdict.Skip {
	if slices.ContainsFunc(all, func(known verdict.Skip) bool {
		return known.Object == skip.Object && known.Reason == skip.Reason && known.Message == skip.Message
	}) {
		return all
	}
	return append(all, skip)
}
