package rbacsync

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
)

// policyWriter applies the rules of a patch to the world's policy.
type policyWriter struct {
	client.Writer
	w       *world
	patches int
}

func (p *policyWriter) Patch(_ context.Context, _ client.Object, patch client.Patch, _ ...client.PatchOption) error {
	text, _ := patch.Data(nil)
	var fields map[string]map[string]any
	err := json.Unmarshal(text, &fields)
	if len(fields["spec"]) != 1 || len(fields["metadata"]) != 1 || fields["metadata"]["resourceVersion"] != "3" {
		p.w.t.Errorf("the patch must have only the rules and the version: %s", text)
	}
	p.patches++
	p.w.policy.Object["spec"].(map[string]any)["rules"] = fields["spec"]["rules"]
	return err
}

func worldWithPolicy(t *testing.T, config string) (*world, *policyWriter) {
	t.Helper()
	w := newWorld(t, "restPolicies: [{namespace: data, name: connect, cluster: bus}], "+config)
	w.policy = &unstructured.Unstructured{Object: map[string]any{"kind": "AuthorizationPolicy", "spec": map[string]any{"action": "DENY"}}}
	w.policy.SetResourceVersion("3")
	w.policy.SetAnnotations(map[string]string{restapi.Annotation: "{resources: connectors, ports: [8083], trustDomain: td, unrestricted: [data/connect], format: 2}"})
	writer := &policyWriter{w: w}
	w.r.writer, w.r.policies = writer, newRESTPolicies(&w.r.options.Config, "bus")
	return w, writer
}

func (w *world) grantOn(resources, namespace, name, verb string, subject rbacv1.Subject) {
	w.grant(namespace, name, verb, subject)
	w.roles[len(w.roles)-1].Rules[0].Resources = []string{resources}
}

func (w *world) wantPolicyAllows(account string, want bool) {
	w.t.Helper()
	text, _ := w.policy.MarshalJSON()
	policy, err := restapi.ReadPolicy(text)
	need := access.Requirement{Operation: access.Read, Pattern: access.Pattern{Resource: restapi.Connector, Name: "a"}}
	if namespace, name, _ := strings.Cut(account, "/"); err != nil || policy.Allows(policy.Principal(namespace, name), need) != want {
		w.t.Fatalf("want allowed=%t for %s, with the error %v and the policy %s", want, account, err, text)
	}
}

func TestAPolicyFollowsTheRolesAlsoWhileKafkaIsDown(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, writer := worldWithPolicy(t, "removalDelay: 10s")
		w.grantOn("connectors", "bus", "a", "read", app)
		w.round(false, "", "a Applied")
		w.wantPolicyAllows("bus/app", true)
		w.wantPolicyAllows("shop/app", false)
		bindings := w.bindings
		w.bindings = nil
		if w.round(false, "", ""); time.Until(w.next) != 10*time.Second || w.teams["bus"].Revoking != 1 {
			t.Errorf("the next round is in %s, with the status %+v", time.Until(w.next), w.teams["bus"])
		}
		w.bindings = bindings
		if w.round(false, "", "a Applied"); writer.patches != 1 {
			t.Errorf("replacing a binding took %d patches", writer.patches-1)
		}
		w.bindings, w.down = nil, true
		w.r.unchanged.Store(false)
		for range 2 {
			w.wantPolicyAllows("bus/app", true)
			time.Sleep(outageListGap)
			w.r.kafka = w
			if _, err := w.r.round(t.Context()); err == nil {
				t.Fatal("Kafka is not down")
			}
		}
		w.wantPolicyAllows("bus/app", false)
	})
}

func grantMetrics(w *world) {
	w.roles[0].Rules[0].Resources, w.roles[0].Rules[0].ResourceNames = []string{"adminpaths"}, []string{"/metrics"}
}

// grantLarge binds a Role that takes more than half of a policy.
func (w *world) grantLarge(name string) {
	w.grantOn("connectors", "bus", name, "read", rbacv1.Subject{Kind: "ServiceAccount", Name: name})
	rule := &w.roles[len(w.roles)-1].Rules[0]
	rule.ResourceNames = []string{"a"}
	for i := range 1000 {
		rule.ResourceNames = append(rule.ResourceNames, fmt.Sprintf("%s.%0150d", name, i))
	}
}

func TestAFullPolicyKeepsItsGrantsThroughARestartAndAReplacedBinding(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w, _ := worldWithPolicy(t, "removalDelay: 10s")
		fill := func() float64 {
			return testutil.ToFloat64(w.r.metrics.policyFill.WithLabelValues("bus", "data/connect"))
		}
		w.grantLarge("first")
		if w.round(false, "", "first Applied"); fill() < 0.5 || fill() > 0.8 {
			t.Errorf("the fill ratio is %f", fill())
		}
		// The waiting binding comes first in the list, and the new controller remembers nothing.
		w.grantLarge("second")
		first, second := w.bindings[0], w.bindings[1]
		w.bindings, w.r.policies = []rbacv1.RoleBinding{second, first}, newRESTPolicies(&w.r.options.Config, "bus")
		if w.round(false, "", "second TooManyACLs"); fill() != 1 {
			t.Errorf("the fill ratio is %f", fill())
		}
		for _, w.bindings = range [][]rbacv1.RoleBinding{{second}, {second, first}, {second}} {
			w.round(false, "", map[int]string{2: "first Applied"}[len(w.bindings)])
			w.wantPolicyAllows("bus/first", true)
			w.wantPolicyAllows("bus/second", false)
		}
		time.Sleep(10 * time.Second)
		w.round(false, "", "second Applied")
		w.wantPolicyAllows("bus/first", false)
		w.wantPolicyAllows("bus/second", true)
	})
}

func TestAMetricShowsShadowMode(t *testing.T) {
	w, _ := worldWithPolicy(t, "")
	for _, want := range []float64{0, 1} {
		w.policy.SetAnnotations(map[string]string{restapi.Annotation: w.policy.GetAnnotations()[restapi.Annotation], restapi.DryRunAnnotation: fmt.Sprint(want)})
		if w.round(false, "", ""); testutil.ToFloat64(w.r.metrics.policyShadow) != want {
			t.Errorf("the metric is not %v", want)
		}
	}
	w.policy = nil
	if w.round(true, "", ""); testutil.CollectAndCount(w.r.metrics.policyShadow) != 0 {
		t.Error("a policy that cannot be read has a mode")
	}
}

func TestABindingIsOnlyAppliedIfAPolicyEnforcesIt(t *testing.T) {
	for name, test := range map[string]struct {
		change  func(w *world)
		event   string
		state   teamstatus.State
		patches int
	}{
		"dry run": {func(w *world) {
			w.policy.SetAnnotations(map[string]string{restapi.Annotation: w.policy.GetAnnotations()[restapi.Annotation], restapi.DryRunAnnotation: "true"})
		}, "Shadow", teamstatus.Pending, 1},
		"shadow controller": {func(w *world) { w.r.options.Shadow = true }, "Shadow", teamstatus.Pending, 0},
		"adminpaths":        {func(w *world) { grantMetrics(w) }, "Applied", teamstatus.Applied, 1},
		"adminpaths on a policy of 0.3": {func(w *world) {
			grantMetrics(w)
			w.policy.SetAnnotations(map[string]string{restapi.Annotation: strings.Replace(w.policy.GetAnnotations()[restapi.Annotation], ", format: 2", "", 1)})
		}, "NotEnforced", teamstatus.Refused, 1},
		"not listed":       {func(w *world) { w.r.policies = nil }, "NotEnforced", teamstatus.Refused, 0},
		"another resource": {func(w *world) { w.roles[0].Rules[0].Resources = []string{"subjects"} }, "NotEnforced", teamstatus.Refused, 1},
		"missing":          {func(w *world) { w.policy = nil }, "NotApplied", teamstatus.Pending, 0},
		"not Sluice's":     {func(w *world) { w.policy.SetAnnotations(nil) }, "NotApplied", teamstatus.Pending, 0},
		"an ALLOW policy":  {func(w *world) { w.policy.Object["spec"] = map[string]any{} }, "NotApplied", teamstatus.Pending, 0},
	} {
		t.Run(name, func(t *testing.T) {
			w, writer := worldWithPolicy(t, "")
			w.grantOn("connectors", "bus", "a", "read", app)
			test.change(w)
			w.round(test.event == "NotApplied", "", "a "+test.event)
			if state := w.teams["bus"].Bindings[0].State; state != test.state || writer.patches != test.patches {
				t.Errorf("it is %s, after %d patches", state, writer.patches)
			}
		})
	}
}

func TestATeamCanRequestAnothersConnector(t *testing.T) {
	w, _ := worldWithPolicy(t, "")
	w.grantOn("connectors", "bus", "a", "grant", rbacv1.Subject{Kind: "Group", Name: "system:serviceaccounts:shop"})
	w.grantOn("connectors", "billing", "a", "read", app)
	w.round(false, "", "a Applied, a NotDelegated, sluice-acl-status AccessRequested")
	w.wantPolicyAllows("billing/app", false)
	text, _ := json.Marshal(teamstatus.Status{Clusters: []teamstatus.Cluster{*w.teams["shop"]}})
	if status, err := teamstatus.Parse("shop", string(text)); err != nil || status.Clusters[0].Requests[0].Describe()[0] != "Read on connector a for service account billing/app" {
		t.Fatalf("the owner reads %s with the error %v", text, err)
	}
	w.grantOn("connectors", "shop", "a", "read", rbacv1.Subject{Kind: "ServiceAccount", Namespace: "billing", Name: "app"})
	w.round(false, "", "a Applied, a Applied")
	w.wantPolicyAllows("billing/app", true)
}
