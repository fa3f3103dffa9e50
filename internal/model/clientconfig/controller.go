package clientconfig

// Names that the chart gives the Roles controller.
const (
	// ControllerSuffix follows the installation's name in the names of its objects.
	ControllerSuffix = "-rbac-sync"
	// ControllerApp is the label app.kubernetes.io/name of its pods.
	ControllerApp = "sluice-rbac-sync"
	// ControllerConfigKey is the entry of its ConfigMap.
	ControllerConfigKey = "config.yaml"
)

// Values of the facts client_kind and depends_on for the Roles controller's connections.
const (
	ControllerClient = "roles-controller"
	OnController     = "controller"
)
