package charts

import "sigs.k8s.io/yaml"

// controllerSuffix ends the names of the objects of the rbacSync controller.
const controllerSuffix = "-rbac-sync"

// defaultRemovalDelay is the value that the chart leaves out of the controller's config file.
const defaultRemovalDelay = "10s"

// rbacSync infers the values under rbacSync. It returns nil if the controller is not installed.
func (f *liveObjects) rbacSync() any {
	deployment := f.one("Deployment", f.name+controllerSuffix)
	if deployment == nil {
		return nil
	}
	values := map[string]any{}
	text, _ := f.one("ConfigMap", f.name+controllerSuffix).at("data", "config.yaml").(string)
	if yaml.Unmarshal([]byte(text), &values) != nil || values == nil {
		values = map[string]any{}
	}
	for _, derived := range []string{"rootNamespace", "identityPorts", "trustDomain"} {
		delete(values, derived)
	}
	if values["removalDelay"] == nil {
		values["removalDelay"] = defaultRemovalDelay
	}
	if values["restPolicies"] == nil {
		values["restPolicies"] = []any{}
	}
	values["auditLog"] = values["auditLog"] == true
	// The config file has the defaults filled in, and paths instead of Secrets.
	if text, ok := deployment.at("metadata", "annotations", "sluice.dev/chart-values").(string); ok {
		_ = yaml.Unmarshal([]byte(text), &values) // on an error, the config file's clusters remain
	}
	delete(values, "cni")
	values["enabled"], values["replicas"] = true, deployment.at("spec", "replicas")
	values["sidecar"] = deployment.at("spec", "template", "metadata", "labels", "sidecar.istio.io/inject") != "false"
	values["podLabels"] = f.podMetadata(deployment, "rbacSync.podLabels", "labels", "sidecar.istio.io/inject")
	values["podAnnotations"] = f.podMetadata(deployment, "rbacSync.podAnnotations", "annotations",
		"sluice.dev/settings-checksum", "sluice.dev/installer-version", "traffic.sidecar.istio.io/excludeInboundPorts", "proxy.istio.io/config")
	if resources := f.resources(deployment, containerOf(deployment, "rbac-sync"), "rbacSync.resources"); resources != nil {
		values["resources"] = resources
	}
	return values
}

// usesCNI infers istio.cni, which only matters to the controller.
func (f *liveObjects) usesCNI() any {
	var values struct {
		CNI *bool `json:"cni"`
	}
	text, _ := f.one("Deployment", f.name+controllerSuffix).at("metadata", "annotations", "sluice.dev/chart-values").(string)
	if yaml.Unmarshal([]byte(text), &values) != nil || values.CNI == nil {
		return nil
	}
	return *values.CNI
}
