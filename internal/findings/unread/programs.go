package unread

import (
	"path/filepath"
	"strings"
)

var (
	jsonnetObjects   = pattern(`apiVersion|\bkind\b|\bimport\b`)
	terraformObjects = pattern(`"(helm_release|(kubernetes|kubectl|kustomization|argocd|flux|kafka|confluent)_\w+)"`)
	helmfileCharts   = pattern(`(?m)^[ -]*chart: *["']?([^\s"']+)`)
	helmfileIncludes = pattern(`(?m)^(helmfiles|bases):`)
)

// ToolOf returns the tool that deploys from a file, if that is one which Sluice does not run, or "".
func ToolOf(name string) string {
	switch base := filepath.Base(name); {
	case strings.HasSuffix(base, ".jsonnet"), strings.HasSuffix(base, ".libsonnet"):
		return "Jsonnet"
	case strings.HasSuffix(base, ".tf"), strings.HasSuffix(base, ".tofu"), strings.HasSuffix(base, ".tf.json"), strings.HasSuffix(base, ".tftpl"):
		return "Terraform"
	case !strings.Contains(base, ".yaml") && !strings.Contains(base, ".yml"):
	case strings.HasPrefix(base, "helmfile"), filepath.Base(filepath.Dir(name)) == "helmfile.d":
		return "helmfile"
	}
	return ""
}

// OfProgram returns the item for a file that has a tool. ok is false if the file deploys nothing to Kubernetes or Kafka.
func OfProgram(name string, text []byte) (item Item, ok bool) {
	item = Item{File: name, Scope: OfText(text, "")}
	if item.Policies {
		item.Namespaces = []string{""}
	}
	switch ToolOf(name) {
	case "Jsonnet":
		item.Message, item.Remedy = "this Jsonnet file was not evaluated", "pass its output instead, and skip it with --exclude"
		return item, item.Matters() || jsonnetObjects().Match(text)
	case "Terraform":
		item.Message, item.Remedy = "what this Terraform file deploys was not read", "pass those manifests instead, and skip it with --exclude"
		item.Access = false // the ACL commands recognize its resources for ACLs
		return item, item.Matters() || terraformObjects().Match(text)
	}
	item.Message, item.Remedy = "the releases of this helmfile were not rendered", "pass the output of helmfile template instead, and skip it with --exclude"
	charts := helmfileCharts().FindAllSubmatch(text, -1)
	for _, chart := range charts {
		item.Scope = item.Join(OfChart(string(chart[1]), nil, ""))
	}
	if len(charts) == 0 || helmfileIncludes().Match(text) {
		item.Scope = Anything("")
	}
	return item, true
}
