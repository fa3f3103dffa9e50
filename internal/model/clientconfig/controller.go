package clientconfig

import (
	"cmp"
	"context"
	"path"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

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

// Controller is the part of the Roles controller's config file that other commands need. Other keys
// are ignored, because the controller may be of any release.
type Controller struct {
	Clusters []ControllerCluster `json:"clusters"`
	Shadow   bool                `json:"shadow"`
	// IdentityPorts are the ports on which it looks for the Services of a cluster without Bootstrap.
	IdentityPorts []int `json:"identityPorts"`
}

// ControllerCluster is a Kafka cluster whose ACLs follow Roles.
type ControllerCluster struct {
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	Bootstrap string `json:"bootstrap"`
	// Identity is mesh, token or both. Empty means mesh.
	Identity string `json:"identity"`
}

// ParseController returns nil if the text is not a config file of the Roles controller.
func ParseController(text string) *Controller {
	var config Controller
	if yaml.Unmarshal([]byte(text), &config) != nil || len(config.Clusters) == 0 {
		return nil
	}
	for i := range config.Clusters {
		config.Clusters[i].Name = cmp.Or(config.Clusters[i].Name, config.Clusters[i].Namespace)
	}
	return &config
}

// ReadController reports whether a pod runs the Roles controller. config is nil if its file cannot be read.
func ReadController(ctx context.Context, state surroundings.Surroundings, pod *document.Node, namespace string) (config *Controller, runs bool) {
	for _, container := range pod.At("spec", "containers").Items() {
		args := container.Get("args").Items()
		if len(args) < 2 || args[0].Text() != "rbac-sync" {
			continue
		}
		for _, arg := range args {
			if file, ok := strings.CutPrefix(arg.Text(), "--config="); ok {
				return ParseController(mountedText(ctx, state, pod, container, namespace, file)), true
			}
		}
	}
	return nil, false
}

// mountedText returns the content of a file in a ConfigMap volume, or "" if it is unknown.
func mountedText(ctx context.Context, state surroundings.Surroundings, pod, container *document.Node, namespace, file string) string {
	for _, mount := range container.Get("volumeMounts").Items() {
		for _, volume := range pod.At("spec", "volumes").Items() {
			name := volume.At("configMap", "name").Text()
			if name == "" || volume.Get("name").Text() != mount.Get("name").Text() || path.Clean(mount.Get("mountPath").Text()) != path.Dir(file) {
				continue
			}
			found, _ := state.ConfigMap(ctx, namespace, name)
			return found.Data[path.Base(file)].Value
		}
	}
	return ""
}
