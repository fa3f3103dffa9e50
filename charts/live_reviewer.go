package charts

import (
	"slices"
	"strings"
)

// reviewerSuffix ends the names of the reviewer's objects.
const reviewerSuffix = "-reviewer"

// reviewerPortOffset is what the chart adds to the reviewer's ports on the host network.
const reviewerPortOffset = 10

// webhookValues are the values that the reviewer's Deployment does not share with the webhook's.
var webhookValues = []string{
	"identity.namespaces", "guard.enabled", "resources", "goMemoryLimit", "podAnnotations", "podLabels", "serviceAccount.name", "istio.sidecar",
}

func ofReviewer(o object) bool {
	return o.at("metadata", "labels", "sluice.dev/component") == "reviewer"
}

// reviewerObject returns the reviewer's object of a kind, or nil.
func (f *liveObjects) reviewerObject(kind string) object {
	if i := slices.IndexFunc(f.objects, func(o object) bool { return o["kind"] == kind && ofReviewer(o) }); i >= 0 {
		return f.objects[i]
	}
	return nil
}

// useReviewer lets the reviewer's Deployment stand in for a missing webhook, since they share most values.
func (f *liveObjects) useReviewer() {
	if f.deployment = f.reviewerObject("Deployment"); f.deployment != nil {
		name, _ := f.deployment.at("metadata", "name").(string)
		f.name, f.container, f.byReviewer = strings.TrimSuffix(name, reviewerSuffix), containerOf(f.deployment, "reviewer"), true
	}
}

// withDeployment returns the object of a kind that has the name of f.deployment, or nil.
func (f *liveObjects) withDeployment(kind string) object {
	if f.byReviewer {
		return f.reviewerObject(kind)
	}
	return f.one(kind, f.name)
}

// reviewerWebhook returns the reviewer's only webhook, or nil.
func (f *liveObjects) reviewerWebhook() object {
	return firstWebhook(f.reviewerObject("ValidatingWebhookConfiguration"))
}

// reviewer infers the values under reviewer. It returns nil if the reviewer is not installed.
func (f *liveObjects) reviewer() any {
	deployment := f.reviewerObject("Deployment")
	if deployment == nil {
		return nil
	}
	container := containerOf(deployment, "reviewer")
	values := map[string]any{
		"enabled": true, "replicas": deployment.at("spec", "replicas"), "goMemoryLimit": goMemoryLimit(container),
		"podLabels":      f.podMetadata(deployment, "reviewer.podLabels", "labels", "sidecar.istio.io/inject"),
		"podAnnotations": f.podMetadata(deployment, "reviewer.podAnnotations", "annotations", "sluice.dev/settings-checksum", "sluice.dev/installer-version"),
	}
	if timeout := f.reviewerWebhook().at("timeoutSeconds"); timeout != nil {
		values["timeoutSeconds"] = timeout
	}
	if resources := f.resources(deployment, container, "reviewer.resources"); resources != nil {
		values["resources"] = resources
	}
	return values
}
