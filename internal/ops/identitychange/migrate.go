package identitychange

import (
	"context"
	"fmt"
	"slices"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/mutators"
)

// stage is a phase to pass through, and the pods that have to restart in it.
type stage struct {
	phase phase
	next  prediction
	stale func(*pool, node) bool
}

// Enable plans the migration to mesh identity.
func Enable(ctx context.Context, t *Target) (*Plan, error) {
	c, err := t.observeAnnotated(ctx)
	if err != nil {
		return nil, err
	}
	during, err := c.predict(ctx, moving)
	if err == nil {
		err = c.checkListeners(ctx, during)
	}
	if err != nil {
		return nil, err
	}
	after, err := c.predict(ctx, moved)
	if err == nil {
		err = c.checkSuperUsers(ctx, after)
	}
	if err != nil {
		return nil, err
	}
	var stages []stage
	lacksPorts := func(p *pool, n node) bool {
		return !slices.Equal(nodeidentity.Ports(n.Pod), nodeidentity.Ports(after[p.set.Name].Pod))
	}
	if c.requests(off, plaintext) || len(c.pods(lacksPorts)) > 0 {
		stages = append(stages, stage{moving, during, during.differs})
	}
	plan := &Plan{Target: t, outcome: fmt.Sprintf("Mesh identity is enabled on Kafka cluster %s.", t)}
	if err := plan.ensureSecret(ctx, c); err != nil {
		return nil, err
	}
	err = plan.addStages(ctx, c, stages, stage{moved, after, after.differs})
	return plan, err
}

// Disable plans the rollback to the listeners as they are written.
func Disable(ctx context.Context, t *Target) (*Plan, error) {
	c, err := t.observeAnnotated(ctx)
	if err != nil {
		return nil, err
	}
	plan := &Plan{Target: t, outcome: fmt.Sprintf("Mesh identity is disabled on Kafka cluster %s.", t)}
	written, err := c.predict(ctx, off)
	if err != nil {
		return nil, err
	}
	last := stage{off, written, written.differs}
	if c.reached(last) {
		err = plan.addStages(ctx, c, nil, last)
		return plan, err
	}
	stages, err := c.rollback(ctx)
	if err != nil {
		return nil, err
	}
	if stages[0].phase == moving {
		if err := plan.ensureSecret(ctx, c); err != nil {
			return nil, err
		}
	}
	if why := c.needsWebhook(ctx); why != "" {
		stages, last = stages[:len(stages)-1], stages[len(stages)-1]
		last.stale = last.next.differs
		add(&plan.notes, "The cluster stays in phase plaintext, where the webhook makes User:ANONYMOUS a super user, because %s, and run the command again.", why)
	} else if !c.requests(moving, moved) && len(c.pods(hasIdentity)) == 0 {
		stages = nil
	}
	err = plan.addStages(ctx, c, stages, last)
	return plan, err
}

// rollback returns the stages that end with phase plaintext.
func (c *cluster) rollback(ctx context.Context) (stages []stage, err error) {
	deniesAnonymous := func(p *pool, n node) bool { return hasIdentity(p, n) && !nodeidentity.AnonymousIsSuperUser(n.Workload) }
	if c.requests(moved) || len(c.pods(deniesAnonymous)) > 0 {
		stages = append(stages, stage{phase: moving, stale: deniesAnonymous})
	}
	stages = append(stages, stage{phase: plaintext, stale: hasIdentity})
	for i := range stages {
		if stages[i].next, err = c.predict(ctx, stages[i].phase); err != nil {
			return nil, err
		}
		for _, p := range c.pools {
			if !nodeidentity.AnonymousIsSuperUser(stages[i].next[p.set.Name]) {
				return nil, fmt.Errorf("the webhook cannot add User:ANONYMOUS to super.users of %s, so it would deny plaintext nodes; see sluice audit for the cause", p)
			}
		}
	}
	return stages, nil
}

// observeAnnotated is observe for the commands that work through annotations.
func (t *Target) observeAnnotated(ctx context.Context) (*cluster, error) {
	c, err := t.observe(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range c.pools {
		if nodeidentity.ConfiguredForIdentity(p.written) {
			return nil, fmt.Errorf("mesh identity is written into the manifest of %s, so annotations do not control it; change the manifest as in %s", p, manualSteps)
		}
	}
	return c, nil
}

// needsWebhook returns why the nodes would not work as they are written, and the fix, or "".
func (c *cluster) needsWebhook(ctx context.Context) string {
	for _, p := range c.pools {
		if nodeidentity.CountsClients(p.written) {
			return fmt.Sprintf("the config of %s names a class of the plugin. Remove that class", p)
		}
		if nodeidentity.RestrictsAnonymousPeers(p.written) && !c.aclAllowsAnonymousPeers(ctx) {
			return fmt.Sprintf("the nodes are User:ANONYMOUS again, and %s would deny them. Add that user to its super.users", p)
		}
	}
	return ""
}

// aclAllowsAnonymousPeers is false for KRaft, whose nodes must connect before they can load the ACLs.
func (c *cluster) aclAllowsAnonymousPeers(ctx context.Context) bool {
	if !c.usesZooKeeper() {
		return false
	}
	acls, err := c.Brokers.ACLs(ctx)
	return err == nil && !slices.ContainsFunc(c.pools, func(p *pool) bool {
		_, authorization := pods.Doors(ctx, p.written, c.State)
		return authorization == nil ||
			!access.New(acls, authorization.Config).Decide(access.Requester{Principal: access.Anonymous}, access.ClusterAction, access.Cluster, access.ClusterName).Allowed
	})
}

// reached reports whether the annotations and all pods are in a stage.
func (c *cluster) reached(s stage) bool {
	return len(c.pods(s.stale)) == 0 && !slices.ContainsFunc(c.pools, func(p *pool) bool { return c.requested(p) != s.phase })
}

// addStages adds the steps through the stages to the last one, and what they mean for clients.
func (p *Plan) addStages(ctx context.Context, c *cluster, stages []stage, last stage) error {
	p.verify = func(ctx context.Context) error { return p.verifyNodes(ctx, !p.Changes(), last.next.differs) }
	if len(stages) == 0 && c.reached(last) && !c.held() {
		return nil
	}
	final := last
	final.stale = func(pool *pool, n node) bool { return last.stale(pool, n) || awaitsRestart(pool, n) }
	stages = append(stages, final)
	if err := c.request(ctx, stages[0].phase, client.DryRunAll); err != nil {
		return err
	}
	if err := p.Restarter.Check(ctx, c.pods(everyPod)); err != nil {
		return err
	}
	phases := make([]phase, len(stages))
	for i, s := range stages {
		phases[i] = s.phase
	}
	p.reviewTemplates(ctx, c, func(pool *pool, n node) bool {
		return slices.ContainsFunc(stages, func(s stage) bool { return s.stale(pool, n) }) || pool.held()
	}, phases...)
	for i, s := range stages {
		change, restarts := "Set phase "+string(s.phase), "restart the pods that this changes"
		if s.phase == off {
			change = "Turn off principal-builder"
		}
		if stale := c.pods(s.stale); i == 0 && len(stale) > 0 {
			restarts = "restart " + podNames(stale)
		}
		p.addStep(func(ctx context.Context) error { return p.enter(ctx, s) }, "%s on %s, and %s", change, c.place(), restarts)
	}
	p.noteAnnotations(c, last.phase)
	p.findWidening(ctx, c, stages)
	return p.findLockedOut(ctx, c, last)
}

// noteAnnotations tells users who deploy from Git what to do, and adds the step that ends OnDelete.
func (p *Plan) noteAnnotations(c *cluster, last phase) {
	if c.unlisted != nil {
		add(&p.unknown, "whether other namespaces have nodes of this cluster: %v", c.unlisted)
	}
	annotations := fmt.Sprintf("%s: enforce and %s: %s", mutators.PrincipalBuilderAnnotation, mutators.PhaseAnnotation, last)
	if last == off {
		annotations = fmt.Sprintf("%s: \"off\", without %s,", mutators.PrincipalBuilderAnnotation, mutators.PhaseAnnotation)
	}
	commit := fmt.Sprintf("the annotations %s on %s", annotations, c.place())
	add(&p.notes, "If Argo CD, Flux or Helm manages %s, pause it until this command ends.", c.place())
	p.outcome += "\nIf you deploy from manifests, commit " + commit + "."
	if c.held() || c.onTemplates() && slices.ContainsFunc(c.pools, (*pool).rollsItself) {
		add(&p.notes, "The update strategy is OnDelete until the last step, so that Kubernetes does not restart the pods itself.")
		p.addStep(func(ctx context.Context) error {
			c, err := p.observe(ctx)
			if err != nil {
				return err
			}
			return c.restoreStrategies(ctx)
		}, "Restore the update strategy")
	}
}

// enter moves all nodes to a stage.
func (p *Plan) enter(ctx context.Context, s stage) error {
	c, err := p.observe(ctx)
	if err == nil {
		err = p.checkTemplates(c, s.phase)
	}
	if err == nil {
		err = c.request(ctx, s.phase)
	}
	if err != nil {
		return err
	}
	if _, err := p.await(ctx, func(c *cluster) error { return c.inEffect(ctx, s.phase, s.next) }); err != nil {
		return fmt.Errorf("phase %s did not take effect: %w", s.phase, err)
	}
	return p.restart(ctx, s.stale)
}

// findWidening lists the stages that let unauthenticated clients do more.
func (p *Plan) findWidening(ctx context.Context, c *cluster, stages []stage) {
	for _, pool := range c.pools {
		if authorizer, set := nodeidentity.KafkaProcess(pool.written).Property(identity.AuthorizerProperty); !set || authorizer.Known && authorizer.Value == "" {
			continue
		}
		until := "until the last round of restarts"
		if nodeidentity.AnonymousIsSuperUser(stages[len(stages)-1].next[pool.set.Name]) {
			until = "from then on"
		}
		for _, s := range stages {
			next := s.next[pool.set.Name]
			if slices.ContainsFunc(pool.nodes, func(n node) bool {
				return nodeidentity.Widens(n.Workload, next) || s.phase == plaintext && hasIdentity(pool, n)
			}) {
				add(&p.widened, "phase %s: User:ANONYMOUS is a super user of %s %s, so any client of a listener without authentication%s may do everything",
					s.phase, pool, until, c.openListeners(ctx, pool))
				break
			}
		}
	}
}
