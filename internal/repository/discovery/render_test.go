package discovery_test

import (
	"regexp"
	"strings"
	"testing"
)

func release(spec string) string {
	return "apiVersion: helm.toolkit.fluxcd.io/v2\nkind: HelmRelease\nmetadata: {name: gate, namespace: bus}\n" +
		"spec: {" + strings.Replace(spec, "CHART", "chart: {spec: {chart: gate, sourceRef: {kind: GitRepository, name: flux-system}", 1) + "}\n"
}

func configMap(data string) string {
	return "{apiVersion: v1, kind: ConfigMap, metadata: {name: knobs}, data: {" + data + "}}\n"
}

func source(name, spec string) string {
	return "{apiVersion: source.toolkit.fluxcd.io/v1, kind: GitRepository, metadata: {name: " + name + "}, spec: {" + spec + "}}\n"
}

func set(generator, path string) string {
	return "apiVersion: argoproj.io/v1alpha1\nkind: ApplicationSet\nmetadata: {name: all}\nspec:\n  generators: [" + generator + "]\n" +
		"  template: {metadata: {name: app}, spec: {destination: {namespace: bus}, source: {repoURL: 'https://example.com/shop/repo', path: '" + path + "'}}}\n"
}

func generator(copies string) string {
	return join("apiVersion: source.extensions.fluxcd.io/v1beta1\nkind: ArtifactGenerator\nmetadata: {name: split}\n"+
		"spec: {sources: [{alias: all, kind: GitRepository, name: flux-system}], artifacts: [{name: part, copy: ["+copies+"]}]}\n",
		strings.Replace(kustomization("a", "own", ""), "GitRepository, name: flux-system", "ExternalArtifact, name: part", 1))
}

// gate has the policy closed, unless its value open is true.
var gate = files{"gate/Chart.yaml": chartFile, "gate/values.yaml": "open: true", "gate/templates/all.yaml": "{{ if not .Values.open }}\n" + policy("closed") + "{{ end }}"}

var rules = files{"rules/a.yaml": policy("a"), "rules/drafts/b.yaml": policy("b")}

func template(text string) files {
	return with(gate, files{"gate/templates/all.yaml": text, "sync.yaml": release("CHART}}")})
}

func TestWhatIsAppliedIsExact(t *testing.T) {
	overlay := files{"x/base/kustomization.yaml": "resources: [a.yaml]", "x/base/a.yaml": policy("a"), "x/own/kustomization.yaml": "resources: [../base]"}
	for name, test := range map[string]struct {
		files files
		want  string
	}{
		"a directory without recurse": {with(rules, files{"app.yaml": application("a", local, "path: rules")}), "default: a; unlisted: a b"},
		"an excluded file":            {with(rules, files{"app.yaml": application("a", local, "path: rules, directory: {recurse: true, exclude: a.yaml}")}), "default: b; unlisted: a b"},
		"an excluded directory": {
			files{"set.yaml": set("{git: {repoURL: 'https://example.com/shop/repo', directories: [{path: x/*}, {path: x/b, exclude: true}]}}", "{{path}}"), "x/a/all.yaml": policy("a"), "x/b/all.yaml": policy("b")},
			"default: a; unlisted: a b",
		},
		"the values of a generator": {
			files{"set.yaml": set("{git: {repoURL: 'https://example.com/shop/repo', directories: [{path: x/*}], values: {in: '{{path}}/k8s'}}}", "{{values.in}}"), "x/a/k8s/all.yaml": policy("a")}, "a",
		},
		".sourceignore":      {with(rules, files{"sync.yaml": kustomization("a", "rules", ""), ".sourceignore": "drafts/"}), "default: a; unlisted: a b"},
		"a source's ignore":  {with(rules, files{"sync.yaml": join(kustomization("a", "rules", ""), source("flux-system", "ignore: a.yaml"))}), "default: b; unlisted: a b"},
		"a hidden directory": {files{"sync.yaml": kustomization("a", "rules", ""), "rules/.more/a.yaml": policy("a")}, "a"},
		"common annotations": {with(rules, files{"sync.yaml": kustomization("a", "rules", "commonMetadata: {annotations: {mark: '!'}}")}), "a! b!"},
		"hooks of Argo CD": {files{"app.yaml": application("a", local, "path: rules"), "rules/all.yaml": join(
			annotated("a", "argocd.argoproj.io/hook: PreSync"), annotated("b", "argocd.argoproj.io/hook: Skip"), annotated("c", "argocd.argoproj.io/hook: PostDelete"),
			"{apiVersion: batch/v1, kind: Job, metadata: {generateName: migrate-}}",
		)}, "a"},
		"hooks of Helm": {template(join(annotated("a", "helm.sh/hook: 'pre-install,pre-delete'"), annotated("b", "helm.sh/hook: pre-delete"))), "a"},
		"the last source": {files{
			"app.yaml":   strings.Replace(application("a", local, "path: a}, {repoURL: 'https://example.com/shop/repo', path: b}]}\n#"), "source: ", "sources: [", 1),
			"a/all.yaml": join(annotated("x", "mark: '1'"), policy("y1")), "b/all.yaml": annotated("x", "mark: '2'"),
		}, "x2 y1"},
		"a targetPath": {
			with(gate, files{"sync.yaml": join(configMap("k: 'false'"), release("CHART}}, values: {open: true}, valuesFrom: [{kind: ConfigMap, name: knobs, valuesKey: k, targetPath: open}]"))}), "closed",
		},
		"valuesFiles": {with(gate, files{"sync.yaml": release("CHART, valuesFiles: [gate/small.yaml]}}"), "gate/small.yaml": "size: 1"}), "closed"},
		"a post-render patch": {with(gate, files{"sync.yaml": release("CHART}}, values: {open: false}, postRenderers: [{kustomize: {patches: [{patch: '" +
			"{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: closed, annotations: {mark: x}}}'}]}}]")}), "closedx"},
		"an API with its kind":   {template(`{{ if .Capabilities.APIVersions.Has "kafka.strimzi.io/v1beta2/KafkaUser" }}` + "\n" + policy("a") + "{{ end }}"), "a"},
		"an API for monitoring":  {template(policy("a") + `{{ if .Capabilities.APIVersions.Has "example.com/v1" }}` + "\n---\n{apiVersion: example.com/v1, kind: Probe}\n{{ end }}"), "a"},
		"an ArtifactGenerator":   {with(overlay, files{"sync.yaml": generator("{from: '@all/x/base/**', to: '@artifact/base/'}, {from: '@all/x/own/', to: '@artifact/'}")}), "a"},
		"the remote of a mirror": {with(rules, files{".git/config": "[remote \"origin\"]\n\turl = git@mirror.example.com:Shop/repo.git\n", "app.yaml": application("a", local, "path: rules/drafts")}), "a b"},
	} {
		t.Run(name, func(t *testing.T) {
			all := discover(t, test.files)
			if got := summary(all); got != test.want || unread(all) != "" {
				t.Errorf("got %q, want %q\n%s", got, test.want, unread(all))
			}
		})
	}
}

func TestWhatIsNotAppliedIsListed(t *testing.T) {
	argo := func(options string) files {
		return with(gate, files{"app.yaml": application("a", local, "path: gate, "+options)})
	}
	flux := func(more string) files { return with(rules, files{"sync.yaml": kustomization("a", "rules", more)}) }
	for name, test := range map[string]struct {
		files files
		want  string
	}{
		"a field from a later release":      {flux("future: 1"), "spec.future of Kustomization a was not evaluated"},
		"a field that lost its indentation": {with(rules, files{"sync.yaml": kustomization("a", "rules", "") + "targetNamespace: bus"}), "the field targetNamespace of Kustomization a"},
		"two lists of resources":            {with(rules, files{"rules/kustomization.yaml": "resources: [a.yaml]\nresources: [drafts/b.yaml]"}), "duplicate key resources"},
		"kubeConfig":                        {flux("kubeConfig: {secretRef: {name: other}}"), "spec.kubeConfig"},
		"a suspended Kustomization":         {flux("suspend: true"), "spec.suspend"},
		"an included repository":            {with(flux(""), files{"source.yaml": source("flux-system", "include: [{repository: {name: other}}]")}), "spec.include of GitRepository flux-system"},
		"fileParameters":                    {argo("helm: {fileParameters: [{name: open, path: x}]}"), "spec.source.helm.fileParameters"},
		"a pattern for values":              {argo("helm: {valueFiles: ['*.yaml'], ignoreMissingValueFiles: true}"), "which was not resolved"},
		"the build environment":             {argo("helm: {parameters: [{name: open, value: $ARGOCD_APP_NAME}]}"), "build environment"},
		"overrides":                         {with(argo(""), files{"gate/.argocd-source-a.yaml": "helm: {}"}), "overrides in this file were not applied"},
		"Jsonnet":                           {files{"app.yaml": application("a", local, "path: x"), "x/main.jsonnet": "[]"}, "main.jsonnet: this Jsonnet file was not evaluated"},
		"a mistyped path":                   {files{"app.yaml": application("a", local, "path: rulez")}, "deploys rulez, which was not found"},
		"another repository":                {with(rules, files{".git/config": "[remote \"origin\"]\n\turl = https://example.com/other/repo\n", "app.yaml": application("a", local, "path: rules")}), "shop/repo/rules, which was not read"},
		"the clusters generator":            {with(rules, files{"set.yaml": set("{clusters: {}}", "rules")}), "the clusters generator is not evaluated"},
		"a ResourceSet":                     {files{"set.yaml": "{apiVersion: fluxcd.controlplane.io/v1, kind: ResourceSet, metadata: {name: a}, spec: {inputs: []}}"}, "ResourceSet a were not generated"},
		"copies that are rearranged":        {with(rules, files{"sync.yaml": generator("{from: '@all/rules/a.yaml', to: '@artifact/own/z.yaml'}, {from: '@all/rules/drafts/**', to: '@artifact/own/'}")}), "part/own, which was not read"},
		"an ignored resource":               {with(flux(""), files{"rules/kustomization.yaml": "resources: [a.yaml]", ".sourceignore": "a.yaml"}), "its Flux source leaves it out"},
		"lookup":                            {template(`{{ if lookup "v1" "Namespace" "" "shop" }}` + "\n" + policy("a") + "{{ end }}"), "looks up a Namespace"},
		"an API that may be served":         {template(`{{ if .Capabilities.APIVersions.Has "example.com/v1" }}` + "\n" + policy("a") + "{{ end }}"), "whether the cluster serves example.com/v1"},
		"a hook that is deleted":            {template(annotated("a", "helm.sh/hook: pre-install, helm.sh/hook-delete-policy: hook-succeeded")), "deleted once it has run"},
		"an unknown variable in values": {with(gate, files{
			"sync.yaml": kustomization("a", "x", "postBuild: {substituteFrom: [{kind: Secret, name: hidden}]}"), "x/all.yaml": release("CHART}}, values: {open: '${OPEN}'}"),
		}), "depends on the variable OPEN"},
		"variables without end": {files{
			"sync.yaml": kustomization("a", "x", "postBuild: {substitute: {a: "+strings.Repeat("x", 100_000)+"}}"), "x/all.yaml": annotated("a", "mark: '"+strings.Repeat("${a}", 10_000)+"'"),
		}, "could not be substituted: .*64 MiB"},
		"parameters without end": {files{"set.yaml": set("{list: {elements: [{a: "+strings.Repeat("x", 100_000)+"}]}}", strings.Repeat("{{a}}", 1_000))}, "are not known: .*64 MiB"},
		"a generator's file outside": {files{
			"../secret.yaml": "token: hunter2", "x/a.yaml": "-> ../../secret.yaml", "set.yaml": set("{git: {repoURL: 'https://example.com/shop/repo', files: [{path: x/*.yaml}]}}", "{{token}}"),
		}, "x/a.yaml: it is outside the repository"},
		"a link into .git": {with(template(`{{ fail (.Files.Get "note") }}`), files{".git/config": "hunter2", "gate/note": "-> ../.git/config"}), "outside the repository"},
	} {
		t.Run(name, func(t *testing.T) {
			if got := unread(discover(t, test.files)); !regexp.MustCompile(test.want+`.*\(policies: true\)`).MatchString(got) || strings.Contains(got, "hunter2") {
				t.Errorf("got %.500q, want %q", got, test.want)
			}
		})
	}
}

func TestAChartAtTheRootCannotReadGit(t *testing.T) {
	all := discover(t, files{"Chart.yaml": chartFile, "templates/all.yaml": policy(`x{{ .Files.Get ".git/config" }}`), ".git/config": "hunter2"})
	if got := summary(all); got != "x" {
		t.Errorf("got %q\n%s", got, unread(all))
	}
}
