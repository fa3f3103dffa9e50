package discovery_test

import (
	"maps"
	"testing"
)

func with(all, more files) files {
	all = maps.Clone(all)
	maps.Copy(all, more)
	return all
}

func TestEnvironmentsComeFromStructure(t *testing.T) {
	regions := files{
		"base/kustomization.yaml": "resources: [all.yaml]", "base/all.yaml": workload("till"),
		"sites/eu/kustomization.yaml": "resources: [../../base, own.yaml]", "sites/eu/own.yaml": policy("eu"),
		"sites/us/kustomization.yaml": "resources: [../../base, own.yaml]", "sites/us/own.yaml": policy("us"),
	}
	stages := files{"shop/dev/all.yaml": policy("dev"), "shop/prod/all.yaml": policy("prod"), "bus/all.yaml": policy("bus")}
	for name, test := range map[string]struct {
		files files
		want  string
	}{
		"a stage in a longer name":              {files{"dev-portal/a.yaml": policy("a"), "kafka-prod/b.yaml": policy("b")}, "a b"},
		"siblings of a stage":                   {with(stages, files{"shop/perf/all.yaml": policy("perf"), "shop/common/all.yaml": policy("common")}), "dev: bus common dev; perf: bus common perf; prod: bus common prod"},
		"a sibling without an effect":           {with(stages, files{"shop/keys/all.yaml": "{apiVersion: v1, kind: Secret}"}), "dev: bus dev; prod: bus prod"},
		"siblings of test":                      {files{"test/a.yaml": policy("a"), "b/b.yaml": policy("b"), "c/c.yaml": policy("c")}, "test: a b c"},
		"two spellings of one stage":            {files{"stage/a.yaml": policy("a"), "staging/b.yaml": policy("b")}, "stage: a; staging: b"},
		"stages in longer names below clusters": {files{"clusters/dev-eu/a.yaml": policy("a"), "clusters/prod-eu/b.yaml": policy("b")}, "dev-eu: a; prod-eu: b"},
		"directories below envs":                {files{"envs/prod-eu/a.yaml": policy("a"), "envs/prod-us/b.yaml": policy("b")}, "prod-eu: a; prod-us: b"},
		"a file named after a stage":            {with(stages, files{"rules/dev.yaml": policy("extra")}), "dev: bus dev extra; prod: bus prod"},
		"files named after namespaces":          {files{"rules/dev.yaml": policy("a"), "rules/prod.yaml": policy("b")}, "a b"},
		"values files": {files{
			"gate/Chart.yaml": chartFile, "gate/templates/all.yaml": policy("{{ .Values.name }}"), "gate/values-prod.yaml": "name: a", "gate/values-perf.yaml": "name: b",
		}, "perf: b; prod: a"},
		"overlays of one base":  {regions, "eu: eu; us: us"},
		"an overlay for one of": {with(regions, files{"mail/sites/eu/kustomization.yaml": "resources: [own.yaml]", "mail/sites/eu/own.yaml": policy("mail")}), "eu: eu mail; us: us"},
		"applications with a common base": {files{
			"base/kustomization.yaml": "resources: [all.yaml]", "base/all.yaml": policy("closed"),
			"a/kustomization.yaml": "resources: [../base, own.yaml]", "a/own.yaml": workload("a"), "b/kustomization.yaml": "resources: [../base, own.yaml]", "b/own.yaml": workload("b"),
		}, "closed closed"}, //nolint:dupword // once from each application

		"one Flux cluster with two stages":   {with(stages, files{"sync.yaml": join(kustomization("a", "shop/dev", ""), kustomization("b", "shop/prod", ""))}), "bus dev prod"},
		"one Flux cluster with two overlays": {with(regions, files{"clusters/one/sync.yaml": join(kustomization("a", "sites/eu", ""), kustomization("b", "sites/us", ""))}), "one: eu us"},
		"Flux clusters":                      {with(stages, files{"clusters/a/sync.yaml": kustomization("shop", "shop/dev", ""), "clusters/b/sync.yaml": kustomization("shop", "shop/prod", "")}), "a: bus dev; b: bus prod"},
		"Flux clusters in any directory": {with(stages, files{
			"fleet/a/shop.yaml": kustomization("shop", "shop/dev", ""), "fleet/b/shop.yaml": kustomization("shop", "shop/prod", ""), "fleet/b/bus.yaml": kustomization("bus", "bus", ""),
		}), "a: dev; b: bus prod"},
		"a stage that Flux does not deploy":    {with(stages, files{"clusters/home/sync.yaml": kustomization("shop", "shop/prod", "")}), "dev?: bus dev; home: bus prod"},
		"an overlay that Flux does not deploy": {with(regions, files{"clusters/home/sync.yaml": kustomization("shop", "sites/eu", "")}), "home: eu; home/us?: us"},

		"one server with two stages": {with(stages, files{"apps.yaml": join(application("a", "https://one.example.com", "path: shop/dev"), application("b", "https://one.example.com", "path: shop/prod"))}), "one.example.com: bus dev prod"},
		"two servers": {with(stages, files{
			"apps.yaml": join(application("a", "https://one.example.com", "path: shop/dev"), application("b", "https://two.example.com", "path: shop/prod"), application("c", "https://two.example.com", "path: bus")),
		}), "dev: dev; prod: bus prod"},
		"a server and the local cluster": {files{
			"apps.yaml": join(application("a", local, "path: a"), application("b", "https://one.example.com", "path: b")), "a/all.yaml": policy("a"), "b/all.yaml": policy("b"),
		}, "in-cluster: a; one.example.com: b"},
		"local Applications with two stages": {with(stages, files{
			"apps.yaml": join(application("a", local, "path: shop/dev"), application("b", local, "path: shop/prod"), application("c", local, "path: bus")),
		}), "dev: bus dev; prod: bus prod"},
		"local Applications with two overlays": {with(regions, files{"apps.yaml": join(application("a", local, "path: sites/eu"), application("b", local, "path: sites/us"))}), "eu: eu; us: us"},
		"local Applications of different stages": {files{
			"apps.yaml": join(application("a", local, "path: a/dev"), application("b", local, "path: b/prod")), "a/dev/all.yaml": policy("a"), "b/prod/all.yaml": policy("b"),
		}, "a b"},
		"local Applications from cluster directories": {files{
			"clusters/x/app.yaml": application("a", local, "path: a"), "clusters/y/app.yaml": application("b", local, "path: b"), "a/all.yaml": policy("a"), "b/all.yaml": policy("b"),
		}, "x: a; y: b"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := summary(discover(t, test.files)); got != test.want {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}
