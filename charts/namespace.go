package charts

import "fmt"

// Namespace returns the release's namespace as a YAML document; with Helm, it is created outside
// the chart. It enforces the restricted Pod Security level, or privileged with hostNetwork, which
// no other level allows.
func Namespace(release Release, values ...map[string]any) ([]byte, error) {
	merged, err := merge(Sluice(), values)
	if err != nil {
		return nil, err
	}
	level := "restricted"
	if merged["hostNetwork"] == true {
		level = "privileged"
	}
	return fmt.Appendf(nil, `---
apiVersion: v1
kind: Namespace
metadata:
  name: %s
  labels:
    pod-security.kubernetes.io/enforce: %s
`, release.Namespace, level), nil
}
