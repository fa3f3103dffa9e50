package charts

import "fmt"

// Namespace returns the release's namespace as a YAML document; with Helm, it is created outside
// the chart. It enforces the restricted Pod Security level, or privileged for what no other level
// allows: hostNetwork, and the init container of the controller's sidecar.
func Namespace(release Release, values ...map[string]any) ([]byte, error) {
	merged, err := merge(Sluice(), values)
	if err != nil {
		return nil, err
	}
	level := "restricted"
	controller := mappingOf(merged["rbacSync"])
	if merged["hostNetwork"] == true || controller["enabled"] == true && controller["sidecar"] != false && mappingOf(merged["istio"])["cni"] != true {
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
