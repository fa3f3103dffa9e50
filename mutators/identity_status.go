package mutators

import (
	"cmp"
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/operators"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// AllowIdentityLossAnnotation admits a Kafka node that would be denied for losing mesh identity.
// It is set to "true" on the pod or its namespace.
const AllowIdentityLossAnnotation = annotationPrefix + "allow-identity-loss"

// IdentityRequest is the principal-builder configuration that annotations and settings give a
// workload.
type IdentityRequest struct {
	// Enforced is true if the mutator runs and its changes are applied. Otherwise Disabled explains
	// why not.
	Enforced bool
	Disabled string
	// Plaintext, Moving and Moved are the migration phase. At most one is true.
	Plaintext, Moving, Moved bool
	// PhaseKnown is false if the pod has no phase and its namespace could not be read.
	PhaseKnown bool
	// LossAllowed is the value of AllowIdentityLossAnnotation.
	LossAllowed bool
}

// IdentityRequest reads the annotations and settings that control mesh identity.
func (r *Review) IdentityRequest(ctx context.Context) IdentityRequest {
	chosen, asked := WithMode{PrincipalBuilder{}}.mode(ctx, r)
	allowed, _ := r.annotated(ctx, AllowIdentityLossAnnotation)
	namespace, known := r.Surroundings.Namespace(ctx, r.Namespace)
	written := broker.ReadIdentityRequest(r.pod().At("metadata", "annotations"), namespace, string(r.Settings.Mutators[PrincipalBuilder{}.Name()]))
	now := phase(written.Phase)
	request := IdentityRequest{
		// An operator's node that loads the plugin needs the mutator without a request.
		Enforced:  written.Enforced() || written.Mode == "" && asked && chosen.mode == settings.Enforce,
		Plaintext: now == phasePlaintext, Moving: now == phaseMoving, Moved: now == phaseMoved,
		PhaseKnown: written.Phase != "" || known == surroundings.Found, LossAllowed: allowed.mode == "true",
	}
	switch {
	case !asked:
		request.Disabled = "no annotation or setting enables principal-builder for it"
	case !request.Enforced:
		request.Disabled = "principal-builder is not enforced: " + chosen.origin(r)
	}
	return request
}

// webhookImage is a placeholder for the webhook's own image, which manifests do not reveal.
const webhookImage = "sluice:unknown"

// Predict makes principal-builder decide as the webhook will once the pod has a namespace and a
// sidecar. proxyImage is the sidecar's image; if it is empty, a recent proxy is assumed. A version
// in Istio takes precedence. The resulting tree has placeholders and must not be applied.
func (r *Review) Predict(proxyImage string) {
	r.predicting, r.proxyImage, r.Settings = true, proxyImage, new(r.Settings.Effective(webhookImage))
}

// TryIdentity runs principal-builder without changing the pod. It returns the ports that would get
// mesh identity, and the reasons for which the node or one of its listeners would not.
func (r *Review) TryIdentity(ctx context.Context) (ports []int, unmet []Skip) {
	trial := *r
	trial.shadow, trial.Changes, trial.Skips, trial.identityPorts = true, nil, nil, nil
	InMesh{PrincipalBuilder{}}.Mutate(ctx, &trial)
	return trial.identityPorts, unmetSkips(trial.Skips)
}

// TryWidening runs principal-builder without changing the pod. If that would make ANONYMOUS a super
// user while an authorizer is on, it returns a message that names the affected listeners. Otherwise
// it returns "".
func (r *Review) TryWidening(ctx context.Context) string {
	trial := *r
	trial.shadow, trial.Changes, trial.Skips, trial.widening = true, nil, nil, ""
	InMesh{PrincipalBuilder{}}.Mutate(ctx, &trial)
	return trial.widening
}

func unmetSkips(skips []Skip) []Skip {
	return slices.DeleteFunc(skips, func(skip Skip) bool { return !skip.Reason.Unmet() && !skip.lacksSidecar() })
}

// ResourceIdentity is the state of mesh identity in an operator's resource.
type ResourceIdentity struct {
	// Listener is the first listener that names the plugin, or nil.
	Listener *document.Node
	// Ports are those of all such listeners.
	Ports []int
	// TrustDomains is the value of sluice.identity.trust.domains, written at TrustDomainsAt.
	TrustDomains   string
	TrustDomainsAt *document.Node
	// Unmet are the reasons why identity is requested and cannot be written.
	Unmet []Skip
	// Widening has the same meaning as the result of TryWidening.
	Widening string
}

// TryResourceIdentity is TryIdentity for an operator's resource. The arguments are those of Resource.
func TryResourceIdentity(
	ctx context.Context, resource *operators.Resource, root *document.Node, s *settings.Settings, state surroundings.Surroundings, namespace, istio string,
) (status ResourceIdentity) {
	at := slices.IndexFunc(resource.Parts, func(part operators.Part) bool { return part.Role == catalogue.Broker && !part.Inherited })
	if at < 0 {
		return status
	}
	part := &resourcePart{Part: &resource.Parts[at], resource: resource, root: root}
	review := part.review(s, state, namespace)
	if adapter := part.adapter(ctx, review, phaseNone); adapter != nil {
		status.TrustDomains, status.TrustDomainsAt, _ = adapter.setting(identity.TrustDomainsProperty)
		for _, listener := range adapter.listeners() {
			if listener.usesIdentity {
				status.Listener, status.Ports = cmp.Or(status.Listener, listener.node), append(status.Ports, listener.port)
			}
		}
	}
	request := review.IdentityRequest(ctx)
	if !request.Enforced {
		return status
	}
	review.Istio, review.shadow = istio, true
	InMesh{resourceIdentity{part, new(false)}}.Mutate(ctx, review)
	if status.Widening = review.widening; request.Plaintext {
		return status
	}
	for _, skip := range unmetSkips(review.Skips) {
		if !skip.Near.Node.IsBelow(root) { // it points into the model of the operator's pods
			skip.Near = script.At(part.Node)
		}
		// Node pools may have the sidecar that the resource's own template lacks, and rules report a
		// listener that already has mesh identity on an unsupported Strimzi.
		if status.Listener == nil || !skip.lacksSidecar() && !isVersionSkip(skip) {
			status.Unmet = append(status.Unmet, skip)
		}
	}
	return status
}
