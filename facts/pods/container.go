package pods

import (
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/workload"
)

// containerFacts describe the security settings and image of a process's container.
var containerFacts = []facts.Row{
	facts.Boolean("privileged",
		"whether the container is privileged",
		func(p *process) any { return p.security("privileged").IsTrue() }, (*process).privilegedPlace),
	facts.Boolean("runs_as_root",
		"whether the container or pod sets runAsUser: 0; the image's own user is not considered",
		(*process).runsAsRoot, (*process).userPlace),
	facts.Text("capability", nil,
		"the first added capability that the Baseline Pod Security Standard does not allow; empty if there is none",
		func(p *process) any { return p.addedCapability().Text() }, (*process).capabilityPlace),
	facts.Boolean("privilege_escalation",
		"whether the container sets allowPrivilegeEscalation: true",
		func(p *process) any { return p.security("allowPrivilegeEscalation").IsTrue() }, (*process).privilegeEscalationPlace),
	facts.Text("host_namespace", []string{"", "hostPID", "hostIPC"},
		"the host namespace that the pod shares",
		(*process).hostNamespace, (*process).hostNamespacePlace),
	facts.Text("seccomp", nil,
		"the container's effective seccomp profile type; empty if unset",
		(*process).seccomp, (*process).seccompPlace),
	facts.Boolean("hardened",
		"whether the container disables privilege escalation or drops all capabilities",
		(*process).hardened, (*process).container),
	facts.Text("image_tag", nil,
		"the image tag; empty if there is none",
		(*process).imageTag, (*process).imagePlace),
	facts.Boolean("image_moves",
		"whether the image has no digest and either no tag or a floating tag such as latest",
		(*process).imageMoves, (*process).imagePlace),
	facts.Text("token", []string{"default", "asked-for", "refused"},
		"the pod's automountServiceAccountToken: default if unset, asked-for if true, refused if false",
		(*process).token, (*process).tokenPlace),
	facts.Boolean("asks_api_server",
		"whether the pod may need that token, because it has another container, a command that mentions Kubernetes, or a config provider",
		(*process).mayUseAPIServer, (*process).container),
	facts.Text("pod_security", nil,
		"the Pod Security Standards level that the namespace enforces; empty if none is known",
		func(p *process) any { return p.namespace.Labels[podSecurityLabel] }, (*process).container),
	facts.Text("pod_security_breach", nil,
		"how the pod violates the restricted level; empty if it complies or the namespace is not known to enforce that level",
		(*process).podSecurityBreach, (*process).podSecurityPlace),
}

func (p *process) security(keys ...string) *document.Node {
	return p.Container.Get("securityContext").At(keys...)
}

func (p *process) privilegedPlace() facts.Place {
	return facts.Nearest(p.Container, "securityContext", "privileged")
}

func (p *process) runsAsRoot() any {
	user, set := workload.EitherSecurity(p.Pod, p.Container, "runAsUser").Int()
	return set && user == 0
}

func (p *process) userPlace() facts.Place {
	return p.orContainer(workload.EitherSecurity(p.Pod, p.Container, "runAsUser"))
}

// orContainer returns the place of node, or of the container if node is nil.
func (p *process) orContainer(node *document.Node) facts.Place {
	if node == nil {
		return p.container()
	}
	return facts.At(node)
}

// baselineCapabilities may be added under the Baseline profile:
// https://kubernetes.io/docs/concepts/security/pod-security-standards/
var baselineCapabilities = []string{
	"AUDIT_WRITE", "CHOWN", "DAC_OVERRIDE", "FOWNER", "FSETID", "KILL", "MKNOD", "NET_BIND_SERVICE",
	"SETFCAP", "SETGID", "SETPCAP", "SETUID", "SYS_CHROOT",
}

func (p *process) addedCapability() *document.Node { return first(p.addedCapabilities()) }

func (p *process) addedCapabilities() (all []*document.Node) {
	for _, added := range p.security("capabilities", "add").Items() {
		if !slices.Contains(baselineCapabilities, strings.TrimPrefix(added.Text(), "CAP_")) {
			all = append(all, added)
		}
	}
	return all
}

func (p *process) capabilityPlace() facts.Place { return p.orContainer(p.addedCapability()) }

func (p *process) privilegeEscalationPlace() facts.Place {
	return facts.Nearest(p.Container, "securityContext", "allowPrivilegeEscalation")
}

func (p *process) sharedNamespace() *document.Node { return first(p.sharedNamespaces()) }

func (p *process) sharedNamespaces() (all []*document.Node) {
	for _, name := range []string{"hostPID", "hostIPC"} {
		if shared := p.Pod.At("spec", name); shared.IsTrue() {
			all = append(all, shared)
		}
	}
	return all
}

func (p *process) hostNamespace() any {
	if shared := p.sharedNamespace(); shared != nil {
		return shared.Key
	}
	return ""
}

func (p *process) hostNamespacePlace() facts.Place { return p.orContainer(p.sharedNamespace()) }

func (p *process) seccomp() any {
	return workload.EitherSecurity(p.Pod, p.Container, "seccompProfile", "type").Text()
}

func (p *process) seccompPlace() facts.Place {
	if profile := workload.EitherSecurity(p.Pod, p.Container, "seccompProfile", "type"); profile != nil {
		return facts.At(profile)
	}
	return facts.Nearest(p.Pod, "spec", "securityContext", "seccompProfile", "type")
}

func (p *process) hardened() any {
	return p.security("allowPrivilegeEscalation").IsFalse() || dropsAll(p.Container)
}

// dropsAll reports whether a container drops all capabilities.
func dropsAll(container *document.Node) bool {
	return slices.ContainsFunc(container.At("securityContext", "capabilities", "drop").Items(), func(dropped *document.Node) bool { return dropped.Text() == "ALL" })
}

// floatingTags are tags that are routinely moved to newer images.
var floatingTags = []string{"", "latest", "main", "master", "edge", "nightly", "snapshot", "dev"}

func (p *process) imageTag() any {
	tag, _ := p.tag()
	return tag
}

func (p *process) imageMoves() any {
	tag, pinned := p.tag()
	return !pinned && slices.Contains(floatingTags, strings.ToLower(tag)) && p.Container.Get("image").Text() != ""
}

// tag returns the image tag. pinned is true if the image has a digest.
func (p *process) tag() (tag string, pinned bool) {
	image, _, pinned := strings.Cut(p.Container.Get("image").Text(), "@")
	if colon := strings.LastIndexByte(image, ':'); colon > strings.LastIndexByte(image, '/') {
		tag = image[colon+1:]
	}
	return tag, pinned
}

func (p *process) token() any {
	switch mounted := p.Pod.At("spec", "automountServiceAccountToken"); {
	case mounted.IsTrue():
		return "asked-for"
	case mounted.IsFalse():
		return "refused"
	default:
		return "default"
	}
}

func (p *process) tokenPlace() facts.Place {
	return facts.Nearest(p.Pod, "spec", "automountServiceAccountToken")
}

// mayUseAPIServer reports whether the pod may need its token. Any other container counts, because
// init containers often look up node labels or Service addresses.
func (p *process) mayUseAPIServer() any {
	for _, other := range p.Containers() {
		if other != p.Container && !strings.HasPrefix(other.Get("name").Text(), "istio-") {
			return true
		}
	}
	for word := range p.Words() {
		if strings.Contains(word, "kube") || strings.Contains(word, "serviceaccount") {
			return true
		}
	}
	// A listener for tokens reads the API server's CA, and often the pod's own token, from that volume.
	return p.textOf("config.providers") != "" || p.brokerConfig().ListenersWhere(func(l *broker.Listener) bool { return l.Tokens != nil }) != nil
}

// podSecurityLabel is the namespace label that sets the enforced level.
const podSecurityLabel = "pod-security.kubernetes.io/enforce"

func (p *process) podSecurityBreach() any {
	breach, _ := p.restrictedViolation()
	return breach
}

func (p *process) podSecurityPlace() facts.Place {
	_, node := p.restrictedViolation()
	return p.orContainer(node)
}

// restrictedViolation returns the first violation of the restricted level that no other rule
// reports, and the container that has it.
func (p *process) restrictedViolation() (breach string, at *document.Node) {
	found := first(p.restrictedViolations())
	return found.text, found.container
}

// violation is a container's violation of a Pod Security Standard.
type violation struct {
	text      string
	container *document.Node
}

// restrictedViolations follows https://kubernetes.io/docs/concepts/security/pod-security-standards/#restricted
func (p *process) restrictedViolations() (all []violation) {
	if p.namespace.Labels[podSecurityLabel] != "restricted" {
		return nil
	}
	for _, container := range p.Containers() {
		name := container.Get("name").Text()
		if strings.HasPrefix(name, "istio-") {
			continue // Istio configures its own containers
		}
		require := func(holds bool, breach string) {
			if !holds {
				all = append(all, violation{"container " + name + " " + breach, container})
			}
		}
		require(workload.EitherSecurity(p.Pod, container, "runAsNonRoot").IsTrue(), "does not set runAsNonRoot: true")
		require(container.At("securityContext", "allowPrivilegeEscalation").IsFalse(), "does not set allowPrivilegeEscalation: false")
		require(dropsAll(container), "does not drop all capabilities")
		require(facts.IsOneOf(workload.EitherSecurity(p.Pod, container, "seccompProfile", "type").Text(), "RuntimeDefault", "Localhost"), "has no seccompProfile")
	}
	return all
}
