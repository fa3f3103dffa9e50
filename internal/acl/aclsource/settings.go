package aclsource

import (
	"regexp"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// settingName matches the authorizer's properties, also as variables and as fields of charts and operators.
var settingName = regexp.MustCompile(`(?i)authorizer.?class|super.?users|allow.?everyone.?if|partition.?acls`)

// Settings returns the texts in an object that look like authorizer settings. They are not evaluated,
// but a comparison must not overlook that they differ.
func Settings(root *document.Node) (texts []string) {
	kind := surroundings.KindOf(root)
	if kind.Name == "CustomResourceDefinition" {
		return nil
	}
	var visit func(node *document.Node)
	visit = func(node *document.Node) {
		switch {
		case node.Key == "metadata" || node.Key == "status":
			return
		case settingName.MatchString(node.Key), settingName.MatchString(node.Get("name").Text()), node.Key == "authorization" && kafkaVendor.MatchString(kind.Group) && kind.Name == "Kafka":
			texts = append(texts, flatten(node))
			return
		}
		for line := range strings.Lines(node.Text()) {
			if line = strings.TrimSpace(line); !strings.HasPrefix(line, "#") && settingName.MatchString(line) {
				texts = append(texts, line)
			}
		}
		for _, child := range node.Children {
			visit(child)
		}
	}
	visit(root)
	return texts
}

// flatten returns the keys and values within a node on one line.
func flatten(node *document.Node) string {
	words := []string{node.Key, script.Scalar(node)}
	for _, child := range node.Children {
		words = append(words, flatten(child))
	}
	return strings.Join(strings.Fields(strings.Join(words, " ")), " ")
}
