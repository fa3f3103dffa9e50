package restart

import (
	"context"
	"strings"

	"k8s.io/apimachinery/pkg/types"
)

// Run restarts the selected pods, and finishes the restarts that were interrupted.
func (r *Restarter) Run(ctx context.Context, selection *Selection) error {
	defer r.cluster.disconnect()
	groups, err := r.groupsOfSelection(ctx, selection)
	if err == nil {
		err = r.check(ctx, groups, nil)
	}
	if err != nil {
		return err
	}
	var annotated []*statefulSet
	for _, one := range selection.sets {
		if one.progress != "" {
			if err := r.cluster.annotate(ctx, one.set, one.progress); err != nil {
				r.say("Cannot record the progress on %s, so --all would start over after an interruption: %v", one.set.owner, err)
				continue
			}
		}
		if one.finishes {
			annotated = append(annotated, one.set)
		}
	}
	if err := r.rollAll(ctx, groups); err != nil {
		return err
	}
	for _, set := range annotated {
		if err := r.cluster.annotate(ctx, set, ""); err != nil {
			r.say("Cannot remove the annotation %s from %s; remove it before the next restart with --all: %v", resumeAnnotation, set.owner, err)
		}
	}
	return nil
}

// Preview prints what Run would do, and changes nothing. It fails where Run would refuse, or would
// have to wait before its first eviction in a cluster.
func (r *Restarter) Preview(ctx context.Context, selection *Selection) error {
	defer r.cluster.disconnect()
	groups, err := r.groupsOfSelection(ctx, selection)
	if err != nil {
		return err
	}
	waits := false
	err = r.check(ctx, groups, func(g *group, s *state, eviction error) {
		pending := s.inOrder(g.targets)
		if len(pending) == 0 {
			r.say("Would wait until %s is back in service", g)
			return
		}
		names := make([]string, len(pending))
		for i, m := range pending {
			names[i] = s.describe(m)
		}
		r.say("Would restart %s of %s: %s", count(len(pending), "pod"), g, strings.Join(names, ", "))
		obstacles := r.obstacles(ctx, s, pending[0])
		if eviction != nil {
			obstacles = append(obstacles, describeEviction(pending[0], eviction))
		}
		for _, why := range obstacles {
			waits = true
			r.say("  would wait: %s", why)
		}
		allowed, _ := s.outage(pending).split(&r.options.AllowDowntime)
		for _, cause := range allowed.causes() {
			r.say("  downtime: %s", cause)
		}
	})
	if err == nil && waits {
		return stopped("a restart cannot begin now")
	}
	return err
}

func (r *Restarter) groupsOfSelection(ctx context.Context, selection *Selection) ([]*group, error) {
	for _, line := range selection.resumed {
		r.say("%s", line)
	}
	var await []types.NamespacedName
	for _, one := range selection.sets {
		if names := one.set.podNames(); len(names) > 0 {
			await = append(await, types.NamespacedName{Namespace: one.set.Namespace, Name: names[0]})
		}
	}
	return r.groupsOf(ctx, selection.Pods, await)
}
