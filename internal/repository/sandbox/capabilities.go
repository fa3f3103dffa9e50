package sandbox

import (
	"regexp"
	"slices"
	"strings"

	"helm.sh/helm/v4/pkg/chart/common"
	chart "helm.sh/helm/v4/pkg/chart/v2"

	"github.com/sluice-dev/sluice/internal/files/helm"
	"github.com/sluice-dev/sluice/internal/findings/unread"
)

// served lists the kinds by the API versions that serve them in the clusters that Sluice is for.
var served = map[string]string{
	"v1":                           "ConfigMap Namespace Pod Secret Service ServiceAccount",
	"apps/v1":                      "DaemonSet Deployment StatefulSet",
	"batch/v1":                     "CronJob Job",
	"networking.k8s.io/v1":         "Ingress IngressClass NetworkPolicy",
	"policy/v1":                    "PodDisruptionBudget",
	"rbac.authorization.k8s.io/v1": "ClusterRole ClusterRoleBinding Role RoleBinding",
	"networking.istio.io/v1alpha3": "EnvoyFilter " + istioNetworking,
	"networking.istio.io/v1beta1":  "ProxyConfig " + istioNetworking,
	"networking.istio.io/v1":       istioNetworking,
	"security.istio.io/v1":         istioSecurity,
	"security.istio.io/v1beta1":    istioSecurity,
	"extensions.istio.io/v1alpha1": "WasmPlugin",
	"kafka.strimzi.io/v1":          strimziKinds,
	"kafka.strimzi.io/v1beta2":     strimziKinds,
}

const (
	istioNetworking = "DestinationRule Gateway ServiceEntry Sidecar VirtualService WorkloadEntry WorkloadGroup"
	istioSecurity   = "AuthorizationPolicy PeerAuthentication RequestAuthentication"
	strimziKinds    = "Kafka KafkaBridge KafkaConnect KafkaConnector KafkaMirrorMaker2 KafkaNodePool KafkaRebalance KafkaTopic KafkaUser"
)

// servedAPIs returns them in both forms that Helm has on a cluster: GROUP/VERSION and GROUP/VERSION/KIND.
func servedAPIs() (all []string) {
	for version, kinds := range served {
		all = append(all, version)
		for kind := range strings.FieldsSeq(kinds) {
			all = append(all, version+"/"+kind)
		}
	}
	return all
}

var (
	askedAPI    = regexp.MustCompile(`APIVersions\.Has +"([^"]+)"`)
	callsLookup = regexp.MustCompile(`\{\{[^}]*\blookup `)
)

// decidesAccess reports whether a manifest or template has a policy or an ACL.
func decidesAccess(text []byte) bool {
	scope := unread.OfText(text, "")
	return scope.Policies || scope.Access
}

func templatesOf(c *chart.Chart) (all []*common.File) {
	for _, one := range allCharts(c) {
		all = append(all, one.Templates...)
	}
	return all
}

// doubtLookups returns a doubt if a chart has looked up objects. Many do so only to keep a generated password.
func doubtLookups(c *chart.Chart, kinds []string) []string {
	matters := func(file *common.File) bool { return callsLookup.Match(file.Data) && decidesAccess(file.Data) }
	for _, kind := range kinds {
		if kind != "Secret" || slices.ContainsFunc(templatesOf(c), matters) {
			return []string{"the chart looks up a " + kind + " in the cluster"}
		}
	}
	return nil
}

// doubtAPIs returns a doubt if the policies or ACLs of a chart depend on an API that a cluster may or may not serve.
func doubtAPIs(c *chart.Chart, context helm.Release, release *Chart, manifests []helm.Manifest) []string {
	var asked []string
	for _, template := range templatesOf(c) {
		for _, found := range askedAPI.FindAllSubmatch(template.Data, -1) {
			if api := string(found[1]); !slices.Contains(context.APIVersions, api) && !common.DefaultCapabilities.APIVersions.Has(api) && !slices.Contains(asked, api) {
				asked = append(asked, api)
			}
		}
	}
	if len(asked) == 0 {
		return nil
	}
	deciding := func(all []helm.Manifest) (texts []string) {
		for _, one := range all {
			if !strings.Contains(one.Text, "containers:") && decidesAccess([]byte(one.Text)) { // a pod may have the checksum of a random password
				texts = append(texts, strings.TrimSpace(one.Text))
			}
		}
		return texts
	}
	context.APIVersions = append(context.APIVersions, asked...)
	if others, err := helm.Render(c, context, release.Values); err == nil && slices.Equal(deciding(others), deciding(manifests)) {
		return nil
	}
	return []string{"the chart's policies depend on whether the cluster serves " + strings.Join(asked[:min(len(asked), 3)], " or ")}
}
