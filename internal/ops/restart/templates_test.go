package restart

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/sluice-dev/sluice/verdict"
)

const upgrade = "spec.containers[server].image: kafka:1 -> kafka:2"

var (
	byName  = []string{"node"}
	planned = []verdict.Object{{APIVersion: "apps/v1", Kind: "StatefulSet", Namespace: "events", Name: "node"}}
	due     = map[verdict.Object][]string{planned[0]: {"node-0", "node-1", "node-2"}}
)

func holdBack(c *simulation) {
	c.set.Spec.UpdateStrategy.Type = appsv1.OnDeleteStatefulSetStrategyType
	c.setImage("kafka:2")
}

// canary gives the new image to node-2, and then sets the partition.
func canary(partition int32) func(*simulation) {
	return func(c *simulation) {
		c.setImage("kafka:2")
		c.created["2.0"] = c.set.Status.UpdateRevision
		c.set.Spec.UpdateStrategy.RollingUpdate = &appsv1.RollingUpdateStatefulSetStrategy{Partition: &partition}
	}
}

func (c *simulation) selected(request Request) *Selection {
	c.t.Helper()
	selection, err := c.restarter(false, patient).Select(c.t.Context(), request)
	if err != nil {
		c.t.Fatal(err)
	}
	return selection
}

func TestHeldBackTemplatesNeedConsent(t *testing.T) {
	forbidden := func(c *simulation) {
		holdBack(c)
		c.api = interceptor.NewClient(c.api, interceptor.Funcs{Get: func(context.Context, client.WithWatch, client.ObjectKey, client.Object, ...client.GetOption) error {
			return apierrors.NewForbidden(appsv1.Resource("controllerrevisions"), "", errors.New("no"))
		}})
	}
	annotated := func(c *simulation) {
		c.set.Spec.UpdateStrategy.Type, c.set.Spec.Template.Annotations = appsv1.OnDeleteStatefulSetStrategyType, map[string]string{"sluice.dev/identity-phase": "moving"}
		c.setImage("kafka:1")
	}
	unobserved := func(c *simulation) {
		before := c.set.Status
		holdBack(c)
		c.set.Status, c.set.Generation = before, 1
	}
	for name, test := range map[string]struct {
		prepare func(*simulation)
		request Request
		shows   string
		refused bool
	}{
		"the plan":                       {holdBack, Request{Due: due, Planned: planned}, upgrade, true},
		"the command that plan prints":   {holdBack, Request{Workloads: byName, Due: due, Planned: planned}, upgrade, true},
		"a plan in shadow mode":          {holdBack, Request{Workloads: byName, Planned: planned}, upgrade, true},
		"all pods":                       {holdBack, Request{All: true}, upgrade, true},
		"all pods of a name":             {holdBack, Request{Workloads: byName, All: true}, upgrade, true},
		"a name and no other reason":     {holdBack, Request{Workloads: byName}, upgrade, false},
		"a name and Sluice's annotation": {annotated, Request{Workloads: byName, Due: due, Planned: planned}, "[sluice.dev/identity-phase]: added moving", false},
		"Sluice's annotation, no name":   {annotated, Request{Due: due, Planned: planned}, "[sluice.dev/identity-phase]: added moving", true},
		"unreadable revisions":           {forbidden, Request{Workloads: byName, Due: due, Planned: planned}, "get controllerrevisions.apps in namespace events", true},
		"a name and unreadable ones":     {forbidden, Request{Workloads: byName}, "the difference is unknown", false},
		"a status that lags":             {unobserved, Request{All: true}, upgrade, true},
		"a canary stays":                 {canary(2), Request{All: true}, "[]", false},
		"a canary below the partition":   {canary(3), Request{All: true}, "would give node-2 another template: below partition 3", true},
	} {
		t.Run(name, func(t *testing.T) {
			c := simulate(t, combined, 3)
			test.prepare(c)
			r, selection := c.restarter(false, patient), c.selected(test.request)
			if got := fmt.Sprint(selection.Templates.Rollouts); !strings.Contains(got, test.shows) {
				t.Errorf("the rollouts are %s", got)
			}
			if _, err := r.Preview(t.Context(), selection); (err != nil) != test.refused {
				t.Errorf("the dry run gave %v", err)
			}
			if test.refused {
				err := r.Run(t.Context(), selection)
				if _, is := errors.AsType[*StoppedError](err); !is || !strings.Contains(err.Error(), "--apply-template") || len(c.evicted)+len(c.set.Annotations) > 0 {
					t.Fatalf("evicted %q and annotated %v: %v", c.evicted, c.set.Annotations, err)
				}
				selection.Templates.Accept()
			}
			if err := r.Run(t.Context(), selection); err != nil || len(c.evicted) != 3 {
				t.Errorf("evicted %q: %v", c.evicted, err)
			}
		})
	}
}

func TestConsentDoesNotCoverALaterTemplate(t *testing.T) {
	for _, request := range []Request{{All: true}, {Workloads: byName}} {
		c := simulate(t, combined, 3)
		holdBack(c)
		selection := c.selected(request)
		selection.Templates.Accept()
		c.interrupt = func() {
			if len(c.evicted) == 1 {
				c.setImage("kafka:3")
			}
		}
		if err := c.restarter(false, patient).Run(t.Context(), selection); !strings.Contains(fmt.Sprint(err), "has changed since the command began") || len(c.evicted) != 1 {
			t.Errorf("evicted %q: %v", c.evicted, err)
		}
		resumed := c.selected(request)
		if got := fmt.Sprint(resumed.Templates.Rollouts); resumed.Templates.Refusal() == nil || !strings.Contains(got, "kafka:1 -> kafka:3") {
			t.Errorf("%+v resumes without consent to %s", request, got)
		}
	}
}

func TestANamedRestartResumesWithItsTemplate(t *testing.T) {
	c := simulate(t, combined, 3)
	holdBack(c)
	ctx, kill := context.WithCancel(t.Context())
	defer kill()
	c.interrupt = func() {
		if len(c.evicted) == 1 {
			kill()
		}
	}
	r, request := c.restarter(false, patient), Request{Workloads: byName}
	if err := r.Run(ctx, c.selected(request)); !errors.Is(err, context.Canceled) {
		t.Fatal(err)
	}
	if err := r.Run(t.Context(), c.selected(request)); err != nil || !strings.Contains(c.output.String(), "Resuming") || len(c.selected(request).Pods) > 0 {
		t.Errorf("evicted %q: %v\n%s", c.evicted, err, &c.output)
	}
}
