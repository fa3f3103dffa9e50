// Package identity defines the contract between a broker, its sidecar and the mesh for passing a
// client's mesh identity to Kafka: shared names and constants, and the objects needed outside the
// pod. The Java plugin in principal/ implements the broker side.
package identity

import "strconv"

// LabelPrefix plus a port number is the pod label that selects the EnvoyFilter for that
// port. Each port has its own label and filter, because editing a shared filter would affect
// running brokers.
const LabelPrefix = "sluice.dev/identity-"

// LabelValue is the value of the port labels.
const LabelValue = "mesh"

// Label returns the pod label that enables the PROXY header on a port.
func Label(port int) string { return LabelPrefix + strconv.Itoa(port) }

// FilterName returns the name of the EnvoyFilter for a port.
func FilterName(port int) string { return "sluice-identity-" + strconv.Itoa(port) }

// HBONEFilterName returns the name of a port's second EnvoyFilter, which passes the identity of
// clients that connect over HBONE, as ambient clients do.
func HBONEFilterName(port int) string { return FilterName(port) + "-hbone" }

// The shared secret that authenticates the PROXY header of a pod's own sidecar.
const (
	// SecretName is the name of the Secret in each namespace with mesh identity brokers.
	SecretName = "sluice-identity"
	// SecretCurrent is the key of the value that sidecars get at startup.
	SecretCurrent = "current"
	// SecretPrevious is the key of the value held by sidecars that started before the last
	// rotation.
	SecretPrevious = "previous"
	// SecretVariable is the istio-proxy environment variable that holds the secret.
	SecretVariable = "SLUICE_IDENTITY_SECRET" //nolint:gosec // a variable name, not a credential
)

// The TLV types in the PROXY header, from the range reserved for applications. They must match
// ProxyV2.java.
const (
	idTLV     = 0xE0
	secretTLV = 0xE1
)

// LeastIstio is the first Istio 1.x minor version that supports mesh identity. Its Envoy 1.37 can
// delay the upstream connection until the TLS handshake has identified the client
// (upstream_connect_mode). Older proxies reject the filter, and with it all later updates to that
// listener.
const LeastIstio = 29

// Paths in the broker container.
const (
	// PlugInDirectory is the mount path of the plugin.
	PlugInDirectory = "/opt/sluice"
	// PlugInFile is the file name of the plugin jar.
	PlugInFile = "sluice-principal.jar"
	// PlugInInImage is the path of the jar in Sluice's image.
	PlugInInImage = "/usr/share/sluice/" + PlugInFile
	// SecretDirectory is the mount path of the Secret, and the plugin's default.
	SecretDirectory = "/etc/sluice/identity" //nolint:gosec // a path, not a credential
)
