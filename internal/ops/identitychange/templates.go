package identitychange

import (
	"context"

	"github.com/sluice-dev/sluice/internal/ops/revision"
	"github.com/sluice-dev/sluice/mutators"
)

// reviewTemplates finds the held-back templates that the restarts in these phases would roll out.
func (p *Plan) reviewTemplates(ctx context.Context, c *cluster, restarted func(*pool, node) bool, phases ...phase) {
	// An interrupted run leaves pods that differ in these. Rotate has checked that they change nothing.
	p.Templates.Own = []string{mutators.PrincipalBuilderAnnotation, mutators.PhaseAnnotation}
	for _, pool := range c.pools {
		restart := revision.Restart{Set: pool.set, SetsOnDelete: c.setsOnDelete(pool, phases...)}
		for _, n := range pool.nodes {
			if restart.Pods = append(restart.Pods, n.pod); restarted(pool, n) {
				restart.Evicted = append(restart.Evicted, n.pod.Name)
			}
		}
		p.Templates.Add(ctx, p.Client, restart)
	}
}

// checkTemplates fails if requesting a phase would remove a partition that holds back a template which
// the preflight did not see. The check before each eviction would be too late for that.
func (p *Plan) checkTemplates(c *cluster, next phase) error {
	for _, pool := range c.pools {
		if !c.setsOnDelete(pool, next) {
			continue
		}
		set := revision.WithOnDelete(pool.set)
		for _, n := range pool.nodes {
			if err := p.Templates.Check(set, n.pod); err != nil {
				return err
			}
		}
	}
	return nil
}
