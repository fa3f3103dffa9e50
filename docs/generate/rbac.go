package main

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/charts"
)

// rbacTable returns one row per rule of the Roles and ClusterRoles with one of the names. The comment
// above a rule in the template becomes its purpose.
func rbacTable(names ...string) ([]byte, error) {
	rendered, err := charts.Render(charts.Release{Name: "sluice", Namespace: "sluice-system"},
		map[string]any{
			"identity": map[string]any{"namespaces": []any{"kafka"}}, "rbacSync": map[string]any{"enabled": true},
			"reviewer": map[string]any{"enabled": true},
			"settings": map[string]any{"identity": map[string]any{"ports": []any{9092}}},
		})
	if err != nil {
		return nil, err
	}
	var table markdown
	table.table("scope", "resources", "verbs", "purpose")
	for decoder := yaml.NewDecoder(bytes.NewReader(rendered)); ; {
		var role struct {
			Kind     string
			Metadata struct{ Name, Namespace string }
			Rules    []yaml.Node
		}
		if err := decoder.Decode(&role); errors.Is(err, io.EOF) {
			return table.Bytes(), nil
		} else if err != nil {
			return nil, fmt.Errorf("parsing the rendered chart: %w", err)
		}
		if !slices.Contains(names, role.Metadata.Name) {
			continue
		}
		scope := "cluster"
		if role.Kind == "Role" {
			scope = code(role.Metadata.Namespace)
		}
		for i := range role.Rules {
			if err := addRule(&table, scope, &role.Rules[i]); err != nil {
				return nil, err
			}
		}
	}
}

func addRule(table *markdown, scope string, node *yaml.Node) error {
	var rule struct {
		Resources, Verbs []string
		ResourceNames    []string `yaml:"resourceNames"`
	}
	if err := node.Decode(&rule); err != nil {
		return fmt.Errorf("parsing an RBAC rule of the chart: %w", err)
	}
	resources := strings.Join(rule.Resources, ", ")
	if len(rule.ResourceNames) > 0 {
		resources += ", only " + codes(rule.ResourceNames)
	}
	purpose := strings.Join(strings.Fields(strings.ReplaceAll(node.HeadComment, "#", "")), " ")
	if purpose == "" {
		return fmt.Errorf("the chart's RBAC rule for %s needs a comment that states its purpose", resources)
	}
	table.row(scope, resources, strings.Join(rule.Verbs, ", "), purpose)
	return nil
}
