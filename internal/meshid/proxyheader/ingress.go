package proxyheader

import (
	"context"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/network/proxyconfig"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
)

// ingress checks that the pod's Sidecar resource leaves the port the inbound filter chain and cluster
// that the EnvoyFilters patch (buildInboundChainConfigs in pilot/pkg/networking/core).
func (r *Receiver) ingress(ctx context.Context, port int) *Obstacle {
	labels := r.Pod.At("metadata", "labels")
	unread := r.unread(ctx, surroundings.Sidecar, SidecarIngress, func(version surroundings.Object) bool {
		return proxyconfig.HasIngress(version) && proxyconfig.Selects(version, labels)
	})
	possible := r.possibleSidecars(ctx)
	var found Obstacles
	for _, sidecar := range possible {
		if one := r.ingressOf(ctx, sidecar, port); one != nil {
			found = append(found, one)
		}
	}
	worst := found.Worst(Suspected)
	if worst == nil {
		return unread
	}
	if worst.Certainty == Certain && (unread != nil || len(found) < len(possible) || slices.ContainsFunc(found, func(one *Obstacle) bool { return one.Certainty != Certain })) {
		worst.Certainty, worst.Because = Suspected, worst.Because+", unless its age or its revision label makes istiod pass it over"
	}
	return worst
}

// possibleSidecars returns the Sidecars that istiod may use for the pod. The zero Object stands for none.
func (r *Receiver) possibleSidecars(ctx context.Context) (possible []surroundings.Object) {
	own, _ := r.State.Objects(ctx, surroundings.Sidecar, r.Namespace)
	root, _ := r.State.Objects(ctx, surroundings.Sidecar, r.State.Mesh(ctx).RootNamespace)
	if !slices.ContainsFunc(own, proxyconfig.HasIngress) && !slices.ContainsFunc(root, proxyconfig.HasIngress) {
		return nil
	}
	// A Sidecar with a revision label may or may not count, so try both.
	for _, doubtful := range []bool{true, false} {
		ignored := func(sidecar surroundings.Object) bool {
			read := r.istiodReads(ctx, sidecar)
			return read == mesh.No || read == mesh.Unknown && !doubtful
		}
		competing := proxyconfig.CompetingSidecars(slices.DeleteFunc(slices.Clone(own), ignored), slices.DeleteFunc(slices.Clone(root), ignored), r.Pod.At("metadata", "labels"))
		if possible = append(possible, proxyconfig.PossibleSidecars(competing)...); len(competing) == 0 {
			possible = append(possible, surroundings.Object{})
		}
	}
	return possible
}

// ingressOf returns the obstacle that a Sidecar puts before a port, or nil.
func (r *Receiver) ingressOf(ctx context.Context, sidecar surroundings.Object, port int) *Obstacle {
	if !proxyconfig.HasIngress(sidecar) {
		return nil
	}
	plain := fmt.Sprintf("{port: {number: %d, protocol: TCP, name: tcp-%[1]d}}", port)
	found := &Obstacle{Certainty: Certain, Code: SidecarIngress, In: sidecar}
	if listener := proxyconfig.Ingress(sidecar, port); listener != nil {
		found.Fix = "replace that listener with " + plain
		protocol := listener.At("port", "protocol")
		if slices.Contains(httpProtocols, strings.ToUpper(protocol.Text())) {
			found.At, found.Because = protocol, fmt.Sprintf("Sidecar %s declares port %d as %s, and the PROXY header is only sent on TCP ports", nameOf(sidecar), port, protocol.Text())
			return found
		}
		if found.At = divertingField(listener, port); found.At == nil {
			return nil
		}
		found.Certainty, found.Because = Suspected, fmt.Sprintf("the ingress listener of Sidecar %s for port %d sets %s, which is not evaluated", nameOf(sidecar), port, found.At.Key)
		return found
	}
	found.At, found.Fix = sidecar.Root.At("spec", "ingress"), "add "+plain+" to its ingress"
	found.Because = fmt.Sprintf("Sidecar %s has ingress listeners and none for port %d, so the port gets no PROXY header", nameOf(sidecar), port)
	switch merges := r.mergesListeners(ctx); merges.answer {
	case mesh.Yes:
		return nil
	case mesh.Unknown:
		found.Certainty, found.Because = Suspected, fmt.Sprintf("%s unless istiod sets %s, and %s", found.Because, mergeVariable, merges.doubt)
	default:
	}
	return found
}

// httpProtocols get an HTTP connection manager instead of the TCP proxy that the filters patch.
var httpProtocols = []string{"HTTP", "HTTP2", "HTTP_PROXY", "GRPC", "GRPC-WEB"}

// divertingField returns a field of an ingress listener that may keep the header from the port, or nil.
func divertingField(listener *document.Node, port int) *document.Node {
	for _, field := range listener.Entries() {
		switch value := field.Text(); {
		case field.Key == "tls",
			field.Key == "bind" && !slices.Contains([]string{"", "0.0.0.0", "::"}, value),
			field.Key == "captureMode" && value == "NONE",
			field.Key == "defaultEndpoint" && value != "" && !strings.HasSuffix(value, ":"+strconv.Itoa(port)):
			return field
		}
	}
	return nil
}
