package mutators

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// PrincipalBuilder makes a broker or controller know its clients by the identity that
// the mesh has proved: docs/identity.md. It gives the plug-in to the process, takes
// plaintext listeners over, and makes the pod's proxy say who connects.
//
// It acts once Istio's proxy is in the pod, for only then is it known whether the
// proxy can, or where somebody says which proxy will come. It does all of it or nothing:
// a broker with half of it lets nobody in.
type PrincipalBuilder struct{}

// Name is "principal-builder".
func (PrincipalBuilder) Name() string { return "principal-builder" }

// OptIn makes it run only where somebody asks for it by its name.
func (PrincipalBuilder) OptIn() {}

// Mutate changes the pod, or says what is in the way.
func (PrincipalBuilder) Mutate(ctx context.Context, review *Review) {
	before := len(review.Skips)
	review.withoutIdentity = []verdict.Code{}
	at := slices.IndexFunc(review.Workload.Processes, func(p *workload.Process) bool { return p.Role.ServesKafka() })
	if at < 0 {
		return
	}
	takeIdentity(ctx, review, review.Workload.Processes[at])
	for i := range review.Skips[before:] {
		review.withoutIdentity = append(review.withoutIdentity, review.Skips[before+i].Reason)
	}
	bringClasses(ctx, review, review.Workload.Processes[at])
}

func takeIdentity(ctx context.Context, review *Review, process *workload.Process) {
	if process.Owner != nil {
		equip(ctx, review, process)
		return
	}
	now := phaseOf(ctx, review)
	if now == phasePlaintext {
		stayInPlaintext(ctx, review, process)
		return
	}
	var plan listenerPlan
	found := obstacle(ctx, review, process)
	if found == nil {
		plan, found = planListeners(ctx, review, process, now, newHeader(ctx, review, process))
	}
	proxied := review.proxied()
	if found == nil && !proxied && plan.open {
		found = noProxyYet(review)
	}
	if found != nil {
		review.skipAt(found.why, found.near, found.message)
	}
	if found != nil || !proxied || len(plan.ports) == 0 {
		if now == phaseMoving && proxied && inPlaintext(process) {
			admitAnonymous(ctx, review, process, nil) // as whom it knows the nodes that do move
		}
		return
	}
	before := len(review.Changes)
	review.widening = plan.widening
	for _, p := range plan.properties {
		p.apply(review)
	}
	placePlugIn(ctx, review, process)
	labelPorts(review, &plan)
	giveSecret(review)
	countClients(review, process)
	if len(review.Changes) == before && !plan.refuses {
		alreadyTaken(review, process)
	}
}

const noImage = "the settings do not name identity.image, the image with the plug-in"

func noProxyYet(review *Review) *hindrance {
	return &hindrance{verdict.PrincipalNoProxy, script.At(review.pod()), "the broker takes the mesh's identity once Istio has put its proxy into the pod"}
}

// hindrance is why nothing is done.
type hindrance struct {
	why     verdict.Code
	near    script.Place
	message string
}

// obstacle looks for what makes it impossible or unsafe, whatever the listeners are. Before
// the pod has its proxy, that is what no settings and no proxy can change.
func obstacle(ctx context.Context, review *Review, process *workload.Process) *hindrance {
	pod, proxied := review.pod(), review.proxied()
	if node := pod.At("spec", "hostNetwork"); node.IsTrue() {
		return &hindrance{verdict.PrincipalRedirection, script.At(node), "the pod has hostNetwork, so its connections do not pass a proxy"}
	}
	mode, node := review.Workload.Sidecar.Interception()
	if mode == "" {
		defaults := mesh.ProxyDefaults(review.Surroundings.Mesh(ctx))
		mode, node = defaults.Interception(), pod
	}
	if mode != "" && mode != mesh.Redirect {
		return &hindrance{verdict.PrincipalRedirection, script.At(node), fmt.Sprintf(
			"the pod's interception mode is %s, and only with %s is the proxy known to write its header", mode, mesh.Redirect)}
	}
	if node := workload.RunsAsProxy(pod, process.Container); node != nil {
		return &hindrance{verdict.PrincipalRedirection, script.At(node), fmt.Sprintf(
			"container %s runs as the proxy's own user or group, so what it sends to other nodes bypasses the proxy", process.Name())}
	}
	if found := unsupportedProxy(review); found != nil {
		return found
	}
	// The setting has no effect on an operator's pods: their resource has the trust domain.
	if found := trustDomainConflict(ctx, review); found != nil && process.Owner == nil {
		return found
	}
	account := pod.At("spec", "serviceAccountName")
	if process.Owner == nil && (account.Text() == "" || account.Text() == "default") { // an operator's nodes are no super users by it
		near := account
		if near == nil {
			near = pod
		}
		return &hindrance{verdict.PrincipalAccount, script.At(near),
			"the pod has no service account of its own: with default as a super user, every pod of the namespace would be one"}
	}
	if proxied && (!review.predicting || review.Istio != "") && review.Namespace == "" {
		return &hindrance{verdict.PrincipalUnknownValue, script.At(pod), "the pod's namespace is a part of its identity, and is not known"}
	}
	if node := askingProbe(process.Container); node != nil {
		return &hindrance{verdict.PrincipalProbe, script.At(node), fmt.Sprintf(
			"a probe or hook of container %s runs a Kafka tool: that connects without the proxy, and would be refused", process.Name())}
	}
	if proxied && review.Settings.Identity.Image == "" {
		return &hindrance{verdict.PrincipalNoRoute, script.At(process.Container), noImage}
	}
	return nil
}

// unsupportedProxy checks the version of the proxy that the pod has, or will get.
func unsupportedProxy(review *Review) *hindrance {
	proxy := review.Workload.Sidecar.Container
	if proxy == nil && (review.proxyImage == "" || review.Istio != "") {
		return outdated(review)
	}
	if review.Settings.Identity.AssumeProxy || capableProxy(cmp.Or(proxy.Get("image").Text(), review.proxyImage)) {
		return nil
	}
	return &hindrance{verdict.PrincipalProxyVersion, script.At(cmp.Or(proxy, review.pod())), fmt.Sprintf(
		"the image tag of istio-proxy does not show Istio 1.%d or later, and identity.assumeProxy is not set", identity.LeastIstio)}
}

// outdated says of the proxies that pods will get that they are too old.
func outdated(review *Review) *hindrance {
	minor, said := review.foreseenIstio()
	if !said || minor >= identity.LeastIstio {
		return nil
	}
	return &hindrance{verdict.PrincipalProxyVersion, script.At(review.pod()), fmt.Sprintf(
		"proxies of Istio 1.%d do not know the client before they connect; those of 1.%d do", minor, identity.LeastIstio)}
}

var istioTag = regexp.MustCompile(`^1\.(\d{1,4})(?:[.-].*)?$`)

// capableProxy reports whether the tag of an image of Istio's proxy tells that it is
// late enough.
func capableProxy(image string) bool {
	image, _, _ = strings.Cut(image, "@")
	colon := strings.LastIndexByte(image, ':')
	if colon < strings.LastIndexByte(image, '/') {
		return false
	}
	found := istioTag.FindStringSubmatch(image[colon+1:])
	if found == nil {
		return false
	}
	var minor int
	_, err := fmt.Sscanf(found[1], "%d", &minor)
	return err == nil && minor >= identity.LeastIstio
}

// kafkaTool is how Kafka's tools are called, or told whom to ask.
var kafkaTool = regexp.MustCompile(`\bkafka-[a-z-]+|--bootstrap-(?:server|controller)`)

// askingProbe returns the probe or hook of a container that asks Kafka by a tool.
func askingProbe(container *document.Node) *document.Node {
	for _, path := range [][]string{
		{"startupProbe"}, {"readinessProbe"}, {"livenessProbe"}, {"lifecycle", "postStart"}, {"lifecycle", "preStop"},
	} {
		command := container.At(append(path, "exec", "command")...)
		for _, word := range command.Items() {
			if kafkaTool.MatchString(word.Text()) {
				return command
			}
		}
	}
	return nil
}
