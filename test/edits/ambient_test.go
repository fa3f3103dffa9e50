package edits

const (
	injected     = "    istio-injection: enabled\n"
	withoutHBONE = `---
{apiVersion: v1, kind: Namespace, metadata: {name: shop, labels: {istio.io/dataplane-mode: ambient}}}
---
{apiVersion: v1, kind: ConfigMap, metadata: {name: istio, namespace: istio-system}, data: {mesh: "trustDomain: cluster.local"}}
`
	proxyStub = "        - name: istio-proxy\n          image: auto\n"
)

var ambientEdits = []edit{
	{rule: "acl/waypoint-principal", deployment: "client-ambient", old: "ServiceAccount, name: checkout", new: "ServiceAccount, name: layer7"},
	{rule: "identity/ambient-clients-rejected", deployment: "kraft-header", old: injected, new: injected + withoutHBONE, at: "  template:"},
	{rule: "identity/waypoint-hides-client", deployment: "kraft-header", old: "        sluice.dev/identity-9092: mesh\n",
		new: "        istio.io/use-waypoint: waypoint\n        sluice.dev/identity-9092: mesh\n"},
	{rule: "mesh/proxy-image-not-replaced", deployment: "client-ambient", old: "      containers:\n", new: "      containers:\n" + proxyStub, at: "image: auto"},
	{rule: "mesh/reserved-port", deployment: "client-ambient", old: "containerPort: 15020", new: "containerPort: 15008"},
}
