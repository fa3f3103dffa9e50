package restart

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/model/operator"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// unmanaged returns the pods that are not in a plain StatefulSet, by owner and in restart order.
func (s *state) unmanaged() (all [][]*member) {
	for _, m := range s.members {
		if m.notOurs() == "" {
			continue
		}
		if at := slices.IndexFunc(all, func(pods []*member) bool { return pods[0].owner == m.owner }); at >= 0 {
			all[at] = append(all[at], m)
		} else {
			all = append(all, []*member{m})
		}
	}
	slices.SortStableFunc(all, func(a, b []*member) int {
		return cmp.Or(cmp.Compare(a[0].Namespace, b[0].Namespace), cmp.Compare(a[0].roles.rank(), b[0].roles.rank()))
	})
	return all
}

// leave records how the user restarts the pods of one owner, or that there is no need to.
func (s *Selection) leave(pods []*member, request *Request, named bool, read operator.Lookup) {
	first := pods[0]
	due, compared := request.Due[first.owner]
	everyPod := request.All && (named || first.roles != 0)
	// The plan may not have been able to compare the pods that an operator creates without a template.
	direct := first.set == nil && first.owner.Kind != "Deployment" && first.owner.Kind != "DaemonSet"
	if !named && !everyPod && len(due) == 0 && (first.roles == 0 || !direct) {
		return
	}
	// A refusal withholds a command, and there is none for the Deployment of a server.
	if serverDeployment := first.set == nil && !direct && first.roles != 0; request.Refusal != nil && !serverDeployment {
		if err := request.Refusal(first.owner); err != nil {
			s.Skipped = append(s.Skipped, err.Error())
			return
		}
	}
	switch {
	case !direct || operator.RollCommand(first.workload) == "":
		s.Skipped = append(s.Skipped, first.notOurs())
	case everyPod:
		s.Skipped = append(s.Skipped, byOperator(first.owner, ". To restart it", rollCommands(pods, nil, read)...))
	case len(due) > 0:
		s.Skipped = append(s.Skipped, byOperator(first.owner, ". To restart "+some(due), rollCommands(pods, due, read)...))
	case compared:
		s.UpToDate = append(s.UpToDate, first.owner)
	default:
		s.Skipped = append(s.Skipped, byOperator(first.owner, ", and it is unknown whether it needs a restart. To restart it anyway", rollCommands(pods, nil, read)...))
	}
}

// rollCommands returns the commands for the named pods or, without names, for all.
func rollCommands(pods []*member, names []string, read operator.Lookup) []string {
	var chosen []*workload.Workload
	for _, m := range pods {
		if names == nil || slices.Contains(names, m.Name) {
			chosen = append(chosen, m.workload)
		}
	}
	if chosen == nil {
		return []string{"# the operator has just replaced them; run this command again"}
	}
	return operator.RollPods(chosen, len(chosen) == len(pods), read)
}

func byOperator(owner verdict.Object, purpose string, commands ...string) string {
	return fmt.Sprintf("%s is managed by an operator%s:\n  %s", owner, purpose, strings.Join(commands, "\n  "))
}
