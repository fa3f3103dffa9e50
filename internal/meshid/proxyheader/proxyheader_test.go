package proxyheader_test

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document/documenttest"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/proxyheader"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/surroundings/surroundingstest"
)

const port = 9192

func object(kind, metadata, rest string) string {
	version := map[string]string{"Sidecar": "networking.istio.io/v1", "EnvoyFilter": "networking.istio.io/v1alpha3", "Deployment": "apps/v1"}[kind]
	if version == "" {
		version = "v1"
	}
	return fmt.Sprintf("---\n{apiVersion: %s, kind: %s, metadata: {%s}, %s}\n", version, kind, metadata, rest)
}

func namespace(labels string) string {
	return object("Namespace", "name: data, labels: {"+labels+"}", "")
}

func filter(name, labels string) string {
	return object("EnvoyFilter", "name: "+name+", namespace: istio-system, labels: {"+labels+"}", "spec: {workloadSelector: {labels: {"+identity.Label(port)+": mesh}}}")
}

func sidecar(metadata, spec string) string { return object("Sidecar", metadata, "spec: {"+spec+"}") }

func istiodService(name, revision string) string {
	return object("Service", "name: "+name+", namespace: istio-system, labels: {istio.io/rev: "+revision+"}", "spec: {ports: [{port: 15012}]}")
}

func istiodPod(name, revision, container string) string {
	return object("Pod", "name: "+name+", namespace: istio-system, labels: {app: istiod, istio.io/rev: "+revision+"}", "spec: {containers: [{name: discovery, "+container+"}]}")
}

// check returns the worst obstacle as "CERTAINTY CODE: MESSAGE", or "".
func check(t *testing.T, state surroundings.Surroundings, annotations string, clients proxyheader.Clients) string {
	t.Helper()
	receiver := proxyheader.Receiver{
		State: state, Namespace: "data", Pod: documenttest.Parse(t, "{metadata: {labels: {app: log}, annotations: {"+annotations+"}}}"),
		Services: []surroundings.Object{{Root: documenttest.Parse(t, "{spec: {ports: [{port: 9192}]}}")}}, AllServices: true,
	}
	worst := receiver.Check(t.Context(), port, clients).Worst(proxyheader.Unseen)
	if worst == nil {
		return ""
	}
	return fmt.Sprintf("%s %s: %s", []string{"unseen", "unread", "suspected", "certain"}[worst.Certainty], strings.TrimPrefix(string(worst.Code), "principal-builder/"), worst)
}

func expect(t *testing.T, got, want string) {
	t.Helper()
	start, part, _ := strings.Cut(want, "...")
	if (got == "") != (want == "") || !strings.HasPrefix(got, start) || !strings.Contains(got, part) {
		t.Errorf("got %q, want %q", got, want)
	}
}

const (
	own       = "name: own, namespace: data"
	selecting = "workloadSelector: {labels: {app: log}}, "
	metrics   = "ingress: [{port: {number: 7071, protocol: HTTP}}]"
	merges    = "env: [{name: PILOT_ALLOW_SIDECAR_SERVICE_INBOUND_LISTENER_MERGE, value: 'true'}]"
)

var installed = namespace("istio-injection: enabled") + filter(identity.FilterName(port), "")

func TestSidecarResources(t *testing.T) {
	listing := func(listener string) string {
		return sidecar(own, selecting+"ingress: [{port: {number: 9192, "+listener+"}]")
	}
	created := func(name, day string) string {
		return "name: " + name + ", namespace: data, creationTimestamp: '2026-01-" + day + "T00:00:00Z'"
	}
	omits := sidecar(own, selecting+metrics)
	for name, test := range map[string]struct{ objects, want string }{
		"none":                      {},
		"only egress":               {sidecar(own, selecting+"egress: [{hosts: ['./*']}]"), ""},
		"another port":              {omits, "certain sidecar-ingress...data/own has ingress listeners and none for port 9192"},
		"other pods":                {sidecar(own, "workloadSelector: {labels: {app: other-log}}, "+metrics), ""},
		"the namespace's default":   {sidecar(own, metrics), "certain"},
		"the mesh's default":        {sidecar("name: all, namespace: istio-system", metrics), "certain...istio-system/all"},
		"a selector in the root":    {sidecar("name: all, namespace: istio-system", selecting+metrics), ""},
		"an overridden default":     {sidecar("name: all, namespace: data", metrics) + sidecar(own, selecting), ""},
		"the older one has ingress": {sidecar(created("b", "01"), selecting+metrics) + sidecar(created("a", "02"), selecting), "certain"},
		"the newer one has ingress": {sidecar(created("a", "02"), selecting+metrics) + sidecar(created("b", "01"), selecting), ""},
		"their ages are unknown":    {omits + sidecar("name: a, namespace: data", selecting), "suspected"},
		"another revision's":        {sidecar(own+", labels: {istio.io/rev: old}", metrics) + istiodService("istiod", "default"), ""},
		"maybe another revision's":  {sidecar(own+", labels: {istio.io/rev: old}", metrics), "suspected"},

		"the port as TCP":       {listing("protocol: TCP}"), ""},
		"the port to localhost": {listing("protocol: TCP}, defaultEndpoint: '127.0.0.1:9192'"), ""},
		"the port elsewhere":    {listing("protocol: TCP}, defaultEndpoint: '127.0.0.1:19192'"), "suspected...defaultEndpoint"},
		"the port as HTTP":      {listing("protocol: HTTP}") + istiodPod("a", "default", merges), "certain...as HTTP"},

		"istiod merges":            {omits + istiodPod("a", "default", merges), ""},
		"istiod does not":          {omits + istiodPod("a", "default", "env: []"), "certain"},
		"its Deployment will":      {omits + istiodPod("a", "default", "env: []") + object("Deployment", "name: istiod, namespace: istio-system", "spec: {template: {metadata: {labels: {app: istiod}}, spec: {containers: [{name: discovery, "+merges+"}]}}}"), ""},
		"another revision merges":  {omits + istiodService("istiod", "default") + istiodPod("a", "default", "env: []") + istiodPod("b", "next", merges), "certain"},
		"istiod is rolling":        {omits + istiodPod("a", "default", "env: []") + istiodPod("b", "default", merges), "suspected...differ"},
		"istiod uses envFrom":      {omits + istiodPod("a", "default", "envFrom: [{configMapRef: {name: flags}}]"), "suspected...another object"},
		"only its Service is seen": {omits + istiodService("istiod", "default"), "suspected...no pod or Deployment"},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, check(t, surroundingstest.Files(t, installed+test.objects), "", proxyheader.MutualTLS), test.want)
		})
	}
}

func TestRevisions(t *testing.T) {
	labeled := func(revision string) string { return filter(identity.FilterName(port), "istio.io/rev: "+revision) }
	stable, tag := namespace("istio.io/rev: stable"), istiodService("istiod-revision-tag-stable", "one")
	for name, test := range map[string]struct{ objects, annotations, want string }{
		"no label":                 {stable + filter(identity.FilterName(port), ""), "", ""},
		"the pod's revision":       {stable + labeled("one"), "istio.io/rev: one", ""},
		"another revision":         {stable + labeled("two"), "istio.io/rev: one", "certain filter-ignored...belongs to revision one"},
		"the tag's revision":       {stable + tag + labeled("one"), "", ""},
		"the tag itself":           {stable + tag + labeled("stable"), "", "certain filter-ignored"},
		"a revision, not a tag":    {stable + istiodService("istiod-stable", "stable") + labeled("one"), "", "certain"},
		"a revision or a tag":      {stable + labeled("one"), "", "suspected filter-ignored...--context-file"},
		"the default tag":          {namespace("istio-injection: enabled") + istiodService("istiod-revision-tag-default", "one") + labeled("default"), "", "certain"},
		"no Namespace":             {labeled("one"), "", "suspected...revision is unknown"},
		"a copy for all revisions": {stable + labeled("two") + strings.Replace(filter(identity.FilterName(port), ""), "istio-system", "data", 1), "istio.io/rev: one", ""},
	} {
		t.Run(name, func(t *testing.T) {
			expect(t, check(t, surroundingstest.Files(t, test.objects), test.annotations, proxyheader.MutualTLS), test.want)
		})
	}
}

func TestAmbientClientsNeedBothFilters(t *testing.T) {
	files := surroundingstest.Files(t, installed+filter(identity.HBONEFilterName(port), "istio.io/rev: two"))
	for clients, want := range map[proxyheader.Clients]string{proxyheader.MutualTLS: "", proxyheader.HBONE: "certain...-hbone", proxyheader.OnlyHBONE: "certain...-hbone"} {
		expect(t, check(t, files, "istio.io/rev: one", clients), want)
	}
}

func TestARemoteClusterNeedsTheUsersWord(t *testing.T) {
	remote := func(more string) string {
		return object("Namespace", "name: istio-system, annotations: {topology.istio.io/controlPlaneClusters: west, "+more+"}", "")
	}
	for objects, want := range map[string]string{
		installed + remote(""): "suspected...only from the primary",
		installed + remote("sluice.dev/primary-identity-ports: '19192'"):               "suspected",
		sidecar(own, metrics) + remote("sluice.dev/primary-identity-ports: '1, 9192'"): "",
	} {
		expect(t, check(t, surroundingstest.Whole{Files: surroundingstest.Files(t, objects)}, "", proxyheader.MutualTLS), want)
	}
}

type withoutPods struct {
	surroundings.Surroundings
	lists int
}

func (w *withoutPods) PodsWith(context.Context, string, []string) ([]surroundings.Object, bool) {
	w.lists++
	return nil, false
}

func TestWhatCannotBeReadIsNeverCertain(t *testing.T) {
	forbidden := surroundings.WithGaps(surroundingstest.Files(t, installed), map[surroundings.Kind]surroundings.Gap{surroundings.Sidecar: {Message: "forbidden"}})
	expect(t, check(t, forbidden, "", proxyheader.MutualTLS), "unread sidecar-ingress: forbidden")
	expect(t, check(t, &withoutPods{Surroundings: surroundingstest.Files(t, installed+sidecar(own, metrics))}, "", proxyheader.MutualTLS), "suspected...could not be listed")

	ordinary := &withoutPods{Surroundings: surroundingstest.Files(t, installed+sidecar(own, ""))}
	if expect(t, check(t, ordinary, "", proxyheader.MutualTLS), ""); ordinary.lists > 0 {
		t.Error("istiod's pods were listed although no Sidecar omits the port")
	}
}
