// Package offline implements sluice demo, which needs no cluster.
package offline

import (
	"bytes"
	"context"
	_ "embed"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/yaml"

	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/report"
)

//go:embed pods.yaml
var podsFile []byte

// Run sends the embedded pods to the webhook, and prints its decisions. With patches, it prints every
// JSON Patch operation in place of the main changes.
func Run(ctx context.Context, out io.Writer, patches bool) error {
	api, stop, err := serve(ctx)
	if err != nil {
		return fmt.Errorf("starting the webhook: %w", err)
	}
	defer stop()
	var text strings.Builder
	text.WriteString("The webhook is serving TLS on 127.0.0.1. Sending it three pods, as an API\nserver would before and after Istio adds its sidecar.\n")
	for decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(podsFile)); ; {
		var pod corev1.Pod
		if err := decoder.Decode(&pod); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return err
		}
		result, err := api.admit(ctx, &pod)
		if err == nil {
			err = result.write(&text, patches)
		}
		if err != nil {
			return err
		}
	}
	if err := reviewChange(ctx, &text); err != nil {
		return err
	}
	text.WriteString("\nNext: sluice demo --patches, or sluice demo cluster to write to a real broker.\n")
	_, err = io.WriteString(out, text.String())
	return err
}

func (a *admitted) write(out *strings.Builder, patches bool) error {
	if a.denial != "" {
		fmt.Fprintf(out, "\nPod %s: %s\n", a.before.Name, fold(a.denial))
		return nil
	}
	fmt.Fprintf(out, "\nPod %s: admitted with %d patch operations\n", a.before.Name, len(a.patch))
	if patches {
		for _, operation := range a.patch {
			line, err := json.Marshal(operation)
			if err != nil {
				return err
			}
			fmt.Fprintf(out, "  %s\n", line)
		}
	} else {
		for _, change := range mainChanges(a.before, a.after) {
			fmt.Fprintf(out, "  %-18s %s\n", change.feature, change.value)
		}
	}
	for _, warning := range a.warnings {
		fmt.Fprintf(out, "  warning: %s\n", warning)
	}
	return nil
}

// fold breaks the indented lines of a denial, so that they fit a terminal of 80 columns.
func fold(message string) string {
	const width, indent = 75, "  "
	lines := strings.Split(message, "\n")
	for i, line := range lines[1:] {
		lines[i+1] = indent + strings.ReplaceAll(report.Fill(line, width), "\n", "\n"+indent+indent)
	}
	return strings.Join(lines, "\n")
}

// change is the part of a patch that shows one feature.
type change struct{ feature, value string }

// mainChanges compares a pod with its patched version.
func mainChanges(before, after *corev1.Pod) (changes []change) {
	var proxy map[string]any
	if json.Unmarshal([]byte(after.Annotations[mesh.ProxyConfigAnnotation]), &proxy) == nil && proxy[mesh.HoldField] != nil {
		changes = append(changes, change{"proxy hold", fmt.Sprintf("%s: %v", mesh.HoldField, proxy[mesh.HoldField])})
	}
	for i := range after.Spec.InitContainers {
		if added := &after.Spec.InitContainers[i]; added.Name == mesh.WaitContainer {
			changes = append(changes, change{"init ordering", "waits for " + added.Args[len(added.Args)-1]})
		}
	}
	for _, variable := range after.Spec.Containers[0].Env {
		switch {
		case slices.Contains(before.Spec.Containers[0].Env, variable):
		case variable.Name == "ZOO_LISTEN_ALLIPS_ENABLED":
			changes = append(changes, change{"quorum binding", variable.Name + "=" + variable.Value})
		case strings.HasSuffix(variable.Name, "_PRINCIPAL_BUILDER_CLASS"):
			changes = append(changes, change{"principal builder", variable.Value})
		}
	}
	return changes
}
