package rbacsync

import (
	"github.com/prometheus/client_golang/prometheus"

	"github.com/sluice-dev/sluice/internal/acl/aclsync"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
)

// Metrics is a prometheus.Collector for the controller. Only the leader's series change.
type Metrics struct {
	lastSuccess, acls, warnings *prometheus.GaugeVec
	policyFill, policyShadow    *prometheus.GaugeVec
	rounds, changes             *prometheus.CounterVec
}

// NewMetrics returns zeroed metrics for the clusters. The caller must register them.
func NewMetrics(clusters ...rolesconfig.Cluster) *Metrics {
	m := &Metrics{
		lastSuccess: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "sluice_rbac_sync_last_success_timestamp_seconds",
			Help: "Time of the last round that read all Roles and ACLs and made all changes that were due; 0 before the first.",
		}, []string{"kafka"}),
		rounds: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_rbac_sync_rounds_total",
			Help: "Number of rounds by result: success or error.",
		}, []string{"kafka", "result"}),
		changes: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "sluice_rbac_sync_changes_total",
			Help: "Number of ACLs by operation: added or removed. Receipts are not counted.",
		}, []string{"kafka", "operation"}),
		acls: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "sluice_rbac_sync_acls",
			Help: "Number of ACLs by state: declared by Roles, withheld (declared, but not added), unowned (declared, but existed before), other_owner, or pending (in shadow mode, or waiting to be removed).",
		}, []string{"kafka", "state"}),
		warnings: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "sluice_rbac_sync_objects_with_warnings",
			Help: "Number of RoleBindings and Roles whose latest Events include a warning.",
		}, []string{"kafka"}),
		policyFill: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "sluice_rbac_sync_rest_policy_fill_ratio",
			Help: "Share of its capacity that a policy in rbacSync.restPolicies uses; at least 1 while it has no room for a RoleBinding.",
		}, []string{"kafka", "policy"}),
		policyShadow: prometheus.NewGaugeVec(prometheus.GaugeOpts{
			Name: "sluice_rbac_sync_rest_policy_shadow",
			Help: "1 if a policy in rbacSync.restPolicies is in shadow mode, and 0 if it is enforced.",
		}, []string{"kafka", "policy"}),
	}
	for _, cluster := range clusters {
		m.lastSuccess.WithLabelValues(cluster.Name)
		m.rounds.WithLabelValues(cluster.Name, "success")
		m.rounds.WithLabelValues(cluster.Name, "error")
		m.changes.WithLabelValues(cluster.Name, "added")
		m.changes.WithLabelValues(cluster.Name, "removed")
	}
	return m
}

func (m *Metrics) all() []prometheus.Collector {
	return []prometheus.Collector{m.lastSuccess, m.rounds, m.changes, m.acls, m.warnings, m.policyFill, m.policyShadow}
}

// Describe implements prometheus.Collector.
func (m *Metrics) Describe(to chan<- *prometheus.Desc) {
	for _, collector := range m.all() {
		collector.Describe(to)
	}
}

// Collect implements prometheus.Collector.
func (m *Metrics) Collect(to chan<- prometheus.Metric) {
	for _, collector := range m.all() {
		collector.Collect(to)
	}
}

func (m *Metrics) finished(kafka string, err error, complete bool) {
	if err != nil {
		m.rounds.WithLabelValues(kafka, "error").Inc()
		return
	}
	m.rounds.WithLabelValues(kafka, "success").Inc()
	if complete {
		m.lastSuccess.WithLabelValues(kafka).SetToCurrentTime()
	}
}

// observePolicy has no series for a policy that could not be read, which fails the round.
func (m *Metrics) observePolicy(kafka string, p *restPolicy) {
	name := p.Namespace + "/" + p.Name
	if p.result == nil {
		m.policyFill.DeleteLabelValues(kafka, name)
		m.policyShadow.DeleteLabelValues(kafka, name)
		return
	}
	shadow := 0.0
	if p.policy.DryRun {
		shadow = 1
	}
	m.policyFill.WithLabelValues(kafka, name).Set(p.result.Fill)
	m.policyShadow.WithLabelValues(kafka, name).Set(shadow)
}

func (m *Metrics) planned(kafka string, plan *aclsync.Plan, shadow bool) {
	added, removed := aclsync.CountACLs(plan.Add), aclsync.CountACLs(plan.Remove)
	states := map[string]int{"declared": plan.Wanted, "withheld": len(plan.Withheld), "unowned": len(plan.Unowned), "other_owner": 0, "pending": pending(plan, shadow)}
	for _, count := range plan.OtherOwners {
		states["other_owner"] += count
	}
	if shadow {
		added, removed = 0, 0
	}
	m.changes.WithLabelValues(kafka, "added").Add(float64(added))
	m.changes.WithLabelValues(kafka, "removed").Add(float64(removed))
	for name, count := range states {
		m.acls.WithLabelValues(kafka, name).Set(float64(count))
	}
}
