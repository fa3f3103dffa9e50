package restart

import (
	"context"
	"strings"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// resumeAnnotation is on a StatefulSet while its pods are restarted. It holds the start time and the
// UIDs of the pods at that time, separated by spaces, from which a later run can tell which pods
// --all has already replaced, and that an election is due. No eviction is allowed because of it.
const resumeAnnotation = "sluice.dev/restarting"

// resumeWithin is how long an interrupted restart can be resumed. After that, the replaced pods may
// be as outdated as the others.
const resumeWithin = 24 * time.Hour

// interrupted returns the start time and the original pods of an unfinished restart, or nil.
func interrupted(set *statefulSet) (began string, uids []string) {
	began, list, _ := strings.Cut(set.Annotations[resumeAnnotation], " ")
	if at, err := time.Parse(time.RFC3339, began); err != nil || time.Since(at) > resumeWithin || list == "" {
		return "", nil
	}
	return began, strings.Fields(list)
}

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
	for _, set := range selection.sets {
		if _, original := interrupted(set); original == nil {
			value := time.Now().UTC().Format(time.RFC3339) + " " + strings.Join(selection.uids[set], " ")
			if err := r.cluster.annotate(ctx, set, value); err != nil {
				r.say("Cannot record the progress on %s, so --all would start over after an interruption: %v", set.owner, err)
				continue
			}
		}
		annotated = append(annotated, set)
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
		if r.options.AllowDowntime {
			for _, cause := range s.downtime(pending) {
				r.say("  downtime: %s", cause)
			}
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
	for _, set := range selection.sets {
		if names := set.podNames(); len(names) > 0 {
			await = append(await, types.NamespacedName{Namespace: set.Namespace, Name: names[0]})
		}
	}
	return r.groupsOf(ctx, selection.Pods, await)
}
