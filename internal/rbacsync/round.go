package rbacsync

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/aclsync"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kafkaroles"
)

// admin is the part of kafka.Client that a round uses.
type admin interface {
	aclsync.Kafka
	AllowIfNone(ctx context.Context, acls []access.Binding) (value, known bool)
	Own(ctx context.Context, topic string) (access.Operations, error)
	Close()
}

// reconciler keeps the ACLs of one Kafka cluster in line with the Roles.
type reconciler struct {
	options *Options
	cluster Cluster
	// reader is not cached.
	reader  client.Reader
	mapper  meta.RESTMapper
	metrics *Metrics
	log     *slog.Logger
	events  *eventWriter
	// clusterIDs maps the ID of each Kafka cluster to the name under which it is reconciled.
	clusterIDs *sync.Map

	// kafka is nil until the first round, and after a failed one. bootstrap holds its addresses.
	kafka     admin
	bootstrap []string
	owner     string
	// backlog holds the removals that the last round left for the next, each with the number of
	// removals that became due together with it.
	backlog map[access.Binding]int
	// reported holds the last Events for each object, by UID. logged holds the last of the log
	// messages that would otherwise repeat in every round.
	reported map[string]reported
	logged   struct{ owners, shadow string }
}

// state is what a round has found.
type state struct {
	*kafkaroles.Result
	bindings []*kafkaroles.Binding
	// self is the controller's principal under mesh identity. guessed is true if ACLs depend on a trust
	// domain that is only Istio's default.
	self    string
	guessed bool
	current []access.Binding
	plan    *aclsync.Plan
	// held explains why a declared ACL that does not exist is not added.
	held map[access.Binding]notice
	// frozen is true if a Deny ACL may be missing, so that nothing may widen access.
	frozen bool
}

// maxRemovals bounds one round, because removing is slow and other changes would wait behind it.
const maxRemovals = 250

var errFrozen = errors.New("the Deny ACLs in a Role's annotation cannot be read or written, so no access is added and no Deny ACL is removed; " +
	"see the Events in Kafka's namespace")

// round reads the Roles and the ACLs, and writes the difference.
func (r *reconciler) round(ctx context.Context) error {
	s, err := r.declared(ctx)
	if err == nil {
		if err = r.reconcile(ctx, s); err != nil {
			r.disconnect()
		}
		if ctx.Err() == nil {
			r.report(s, err)
		}
	}
	if err == nil && s.frozen {
		err = errFrozen
	}
	r.metrics.finished(r.cluster.Name, err, len(r.backlog) == 0)
	return err
}

// declared returns what the Roles grant on this Kafka cluster.
func (r *reconciler) declared(ctx context.Context) (*state, error) {
	trustDomain, known, err := r.trustDomain(ctx)
	if err != nil {
		return nil, err
	}
	objects, err := snapshot(ctx, r.reader, r.reported)
	if err != nil {
		return nil, err
	}
	target := r.options.target(r.cluster, trustDomain)
	account := target.Account
	s := &state{bindings: objects.Bindings, self: account(r.options.Namespace, r.options.Account), held: map[access.Binding]notice{}}
	target.Account = func(namespace, name string) string {
		s.guessed = !known
		return account(namespace, name)
	}
	s.Result = objects.Resolve(target)
	for _, other := range r.options.Clusters {
		if other.Name != r.cluster.Name {
			s.excuse(objects.Resolve(r.options.target(other, trustDomain)))
		}
	}
	return s, nil
}

// excuse drops the complaints about delegation for objects that are valid on another cluster.
func (s *state) excuse(other *kafkaroles.Result) {
	notDelegated := func(p *kafkaroles.Problem) bool { return p.Reason == kafkaroles.NotDelegated }
	valid := map[*kafkaroles.Object]bool{}
	for _, outcome := range other.Outcomes {
		valid[outcome.Object] = !slices.ContainsFunc(outcome.Problems, notDelegated)
	}
	s.Outcomes = slices.DeleteFunc(s.Outcomes, func(outcome *kafkaroles.Outcome) bool {
		return valid[outcome.Object] && len(outcome.ACLs) == 0 && slices.ContainsFunc(outcome.Problems, notDelegated)
	})
}

func (r *reconciler) reconcile(ctx context.Context, s *state) (err error) {
	if err := r.connect(ctx); err != nil {
		return err
	}
	if s.current, err = r.kafka.ACLs(ctx); err != nil {
		return withAdvice(err)
	}
	if err := r.checkNaming(ctx, s); err != nil {
		return err
	}
	operator, err := r.userOperator(ctx)
	if err != nil {
		return err
	}
	options := aclsync.Options{Owner: r.owner, Prune: true, Adopt: r.options.Adopt, AllowClosing: r.options.AllowClosing, AllowOpening: r.options.AllowOpening}
	s.plan = aclsync.Prepare(s.current, s.wanted(r.owner, operator), options, func() bool {
		open, known := r.kafka.AllowIfNone(ctx, s.current)
		return open || !known
	})
	for _, b := range s.plan.Withheld {
		s.held[b] = notice{reasonWouldClose, "the brokers may have allow.everyone.if.no.acl.found=true, so a first ACL would lock out all other clients; to consent, set rbacSync.allowClosing"}
	}
	if !r.options.Shadow {
		r.limitRemovals(s.plan)
		if err := s.plan.Apply(ctx, r.kafka); err != nil {
			return withAdvice(err)
		}
	}
	r.logPlan(s.plan)
	r.metrics.planned(r.cluster.Name, s, r.options.Shadow, len(r.backlog))
	return nil
}

// limitRemovals moves removals to the backlog. Small revocations go first, so that deleting one
// binding does not wait for thousands of ACLs.
func (r *reconciler) limitRemovals(plan *aclsync.Plan) {
	fresh := 0
	for _, change := range plan.Remove {
		if r.backlog[change.ACL] == 0 {
			fresh++
		}
	}
	due := make(map[access.Binding]int, len(plan.Remove))
	for _, change := range plan.Remove {
		due[change.ACL] = cmp.Or(r.backlog[change.ACL], fresh)
	}
	plan.LimitRemovals(maxRemovals, func(b access.Binding) int { return due[b] })
	for _, change := range plan.Remove {
		delete(due, change.ACL)
	}
	r.backlog = due
}

// wanted returns the ACLs that should exist. A declared ACL that cannot be added is still kept if
// the controller owns it.
func (s *state) wanted(owner string, operator userOperators) []access.Binding {
	exists := make(map[access.Binding]bool, len(s.current))
	for _, b := range s.current {
		exists[b] = true
	}
	s.frozen = s.DeniesUnknown
	wanted := slices.DeleteFunc(s.ACLs(), func(b access.Binding) bool {
		if exists[b] && exists[b.Receipt(owner)] {
			return false
		}
		if why := operator.objection(b.Principal); why != "" {
			s.held[b], s.frozen = notice{reasonStrimzi, why}, s.frozen || b.Deny && !exists[b]
			return true
		}
		// If it adopted its own access, deleting a Role could lock it out.
		return exists[b] && b.Principal == s.self && b.Resource == access.Cluster
	})
	if !s.frozen {
		return wanted
	}
	wanted = slices.DeleteFunc(wanted, func(b access.Binding) bool {
		if b.Deny || exists[b] {
			return false
		}
		s.held[b] = notice{reasonNotApplied, errFrozen.Error()}
		return true
	})
	for _, b := range s.current {
		if b.Deny && exists[b.Receipt(owner)] {
			wanted = append(wanted, b)
		}
	}
	return wanted
}

func withAdvice(err error) error {
	if errors.Is(err, kafka.ErrPermissionDenied) {
		return fmt.Errorf("%w; grant the controller its access with: sluice acl allow-controller --live", err)
	}
	return err
}

// maxLogged is the number of added or removed ACLs that a round logs one by one.
const maxLogged = 200

func (r *reconciler) logPlan(plan *aclsync.Plan) {
	if owners := slices.Sorted(maps.Keys(plan.OtherOwners)); fmt.Sprint(owners) != r.logged.owners {
		r.logged.owners = fmt.Sprint(owners)
		r.log.Info("only ACLs with this owner's receipt are removed", "owner", r.owner, "otherOwners", owners)
	}
	if r.options.Shadow {
		summary := fingerprint(plan.Add, plan.Remove)
		if summary == r.logged.shadow {
			return
		}
		r.logged.shadow = summary
	}
	if plan.Empty() {
		return
	}
	r.log.Info("changed ACLs", "added", len(plan.Add), "removed", len(plan.Remove), "shadow", r.options.Shadow)
	for message, changes := range map[string][]aclsync.Change{"added": plan.Add, "removed": plan.Remove} {
		for _, change := range changes[:min(len(changes), maxLogged)] {
			r.log.Info(message, "acl", change.ACL.String(), "onlyReceipt", !change.Itself, "shadow", r.options.Shadow)
		}
	}
}
