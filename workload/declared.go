package workload

import (
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/verdict"
)

// Annotations that declare what a pod runs when its image and command do not show it.
const (
	// RoleAnnotation declares the role of one container: a Role name, or "broker,controller" for a
	// combined node.
	RoleAnnotation = "sluice.dev/role"
	// ContainerAnnotation names that container in a multi-container pod.
	ContainerAnnotation = "sluice.dev/container"
	// WaitForAnnotation lists the targets that must respond before the application starts,
	// overriding those in its config. A pod with this annotation depends on Kafka, and is a Client
	// if it is not recognized as anything else.
	WaitForAnnotation = "sluice.dev/wait-for"
)

// defaultContainerAnnotation names kubectl's default container. Istio's injector also sets it, to
// the pod's original first container.
const defaultContainerAnnotation = "kubectl.kubernetes.io/default-container"

// declaration is the role that a pod declares, or that is inferred for it.
type declaration struct {
	role catalogue.Role
	// controller is true for a KRaft controller, including a combined node.
	controller bool
	// container runs the process. It is nil if nothing is declared.
	container *document.Node
	// presumed is true if the role is inferred only from the image name and ports.
	presumed bool
}

// Misdeclaration explains why a pod's role annotations are ignored.
type Misdeclaration struct {
	Reason  verdict.Code
	Message string
	// Near is the offending annotation.
	Near *document.Node
}

// Misdeclared returns the problem with the role annotations of an object's pod, or nil if they are
// valid or absent. w is the workload recognized in the object, and may be nil.
func Misdeclared(root *document.Node, w *Workload) *Misdeclaration {
	pod := podOf(root)
	if pod == nil {
		return nil
	}
	declared, wrong := readDeclaration(pod)
	if wrong != nil || w == nil || declared.container == nil {
		return wrong
	}
	for _, process := range w.Processes {
		if process.Container == declared.container && declared.matches(process) {
			return nil
		}
	}
	for _, process := range w.Processes {
		if process.Container == declared.container {
			return &Misdeclaration{
				verdict.RoleContradicted,
				fmt.Sprintf("the pod declares that container %s has the role %s, but it was recognized as %s (%s), which takes precedence",
					process.Name(), declared, declaration{role: process.Role, controller: process.Controller}, process.Distribution.Title),
				pod.At("metadata", "annotations", RoleAnnotation),
			}
		}
	}
	return nil
}

// readDeclaration parses a pod's role annotations.
func readDeclaration(pod *document.Node) (declaration, *Misdeclaration) {
	annotations := pod.At("metadata", "annotations")
	role, named := annotations.Get(RoleAnnotation), annotations.Get(ContainerAnnotation)
	wrong := func(near *document.Node, format string, args ...any) (declaration, *Misdeclaration) {
		return declaration{}, &Misdeclaration{verdict.RoleInvalid, fmt.Sprintf(format, args...), near}
	}
	if role == nil {
		if named != nil {
			return wrong(named, "%s has no effect without %s; add the container's role", ContainerAnnotation, RoleAnnotation)
		}
		return declaration{}, nil
	}
	declared, ok := parseRole(role.Text())
	if !ok {
		return wrong(role, "%s is %s, which is not a valid role: use one of %s, or %q for a combined node",
			RoleAnnotation, role.AppendJSON(nil), roleNames(), catalogue.Combined)
	}
	candidates := applications(pod)
	if named == nil && len(candidates) > 1 {
		if named = annotations.Get(defaultContainerAnnotation); named == nil {
			return wrong(role, "the pod has several containers; set %s to the one with the role %s: one of %s",
				ContainerAnnotation, declared, containerNames(candidates))
		}
	}
	for _, container := range candidates {
		if named == nil || container.Get("name").Text() == named.Text() {
			declared.container = container
			return declared, nil
		}
	}
	if named == nil {
		return declaration{}, nil // no containers; the API server rejects such a pod
	}
	return wrong(named, "%s is %s, but there is no such container: use one of %s", named.Key, named.AppendJSON(nil), containerNames(candidates))
}

// waitingClient returns a client declaration for a pod that has WaitForAnnotation but no role. The
// whole pod waits, so the container matters only in reports, and kubectl's default container is
// used.
func waitingClient(pod *document.Node) declaration {
	annotations := pod.At("metadata", "annotations")
	if annotations.Get(WaitForAnnotation) == nil || annotations.Get(RoleAnnotation) != nil {
		return declaration{}
	}
	candidates := applications(pod)
	if len(candidates) == 0 {
		return declaration{}
	}
	container := candidates[0]
	if name := annotations.Get(defaultContainerAnnotation).Text(); name != "" {
		if i := slices.IndexFunc(candidates, func(c *document.Node) bool { return c.Get("name").Text() == name }); i >= 0 {
			container = candidates[i]
		}
	}
	return declaration{role: catalogue.Client, container: container}
}

// applications returns a pod's containers, except those that Istio and Sluice inject.
func applications(pod *document.Node) []*document.Node {
	var all []*document.Node
	for _, container := range pod.At("spec", "containers").Items() {
		if name := container.Get("name").Text(); name != mesh.SidecarName && name != mesh.GateContainer {
			all = append(all, container)
		}
	}
	return all
}

// parseRole parses the value of RoleAnnotation.
func parseRole(text string) (declaration, bool) {
	names := strings.Split(text, ",")
	for i, name := range names {
		names[i] = strings.TrimSpace(name)
	}
	slices.Sort(names)
	if strings.Join(names, ",") == catalogue.Combined {
		return declaration{role: catalogue.Broker, controller: true}, true
	}
	if role := catalogue.Role(names[0]); len(names) == 1 && slices.Contains(catalogue.Roles(), role) {
		return declaration{role: role, controller: role == catalogue.Controller}, true
	}
	return declaration{}, false
}

// String formats the role as a RoleAnnotation value.
func (d declaration) String() string {
	if d.controller && d.role == catalogue.Broker {
		return catalogue.Combined
	}
	return string(d.role)
}

// product returns the product that the container runs.
func (d declaration) product() catalogue.Product {
	if d.role.ServesKafka() {
		return catalogue.KafkaProduct
	}
	return catalogue.Product(d.role)
}

// matches reports whether a process has the declared role.
func (d declaration) matches(p *Process) bool {
	return p.Role == d.role && p.Controller == d.controller
}

// processRoles returns the declared roles in the format of process.roles. It returns "" for a plain
// broker, which may run in ZooKeeper mode.
func (d declaration) processRoles() string {
	if !d.controller {
		return ""
	}
	return d.String()
}

// asMatch returns the match for a declared process about which nothing else is known.
func (d declaration) asMatch(c Recogniser, r *candidate) startMatch {
	row := c.Declared()
	if own := ofProduct(r.byImage, d.product()); own != nil {
		row = own
	}
	return startMatch{distribution: row, start: &catalogue.Start{}, row: row, byImage: r.byImage, unclear: true}
}

func roleNames() string {
	return strs.Join(catalogue.Roles(), ", ", func(role catalogue.Role) string { return string(role) })
}

func containerNames(containers []*document.Node) string {
	return strs.Join(containers, ", ", func(container *document.Node) string { return container.Get("name").Text() })
}
