package mutators

import (
	"context"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// ServiceLinks disables the environment variables that the kubelet generates for each Service in
// the namespace. A Service named "kafka" produces KAFKA_PORT, which Kafka images read as a setting.
//
// The API server applies its default before webhooks run, so an explicit enableServiceLinks: true
// looks the same as an unset field. To keep the links, use the annotation sluice.dev/service-links:
// "off".
//
// Broker and ZooKeeper pods rarely use service links. Other pods may, so there they are disabled
// only if the image would read them as settings. They are kept if the pod refers to one, because
// the reference would be left unexpanded, and if the image was recognized by its name alone.
type ServiceLinks struct{}

// Name returns "service-links".
func (ServiceLinks) Name() string { return "service-links" }

// Mutate sets enableServiceLinks: false.
func (ServiceLinks) Mutate(ctx context.Context, review *Review) {
	spec := review.pod().Get("spec")
	current := spec.Get("enableServiceLinks")
	if current.IsFalse() {
		review.skip(verdict.LinksAlready, current, "service links are already disabled")
		return
	}
	if !slices.ContainsFunc(review.Workload.Processes, isBetterWithoutLinks) {
		review.skip(verdict.LinksHarmless, review.Workload.Processes[0].Container,
			"service links stay enabled: they are harmless for this image, and the application may use them")
		return
	}
	if i := slices.IndexFunc(review.Workload.Processes, func(p *workload.Process) bool { return p.Presumed }); i >= 0 {
		process := review.Workload.Processes[i]
		review.skip(verdict.LinksUnseen, process.Container, fmt.Sprintf(
			"service links stay enabled: the image of container %s may use them to find its servers", process.Name()))
		return
	}
	if owner := review.Workload.ComparedBy(current); owner != nil {
		review.skip(verdict.OperatorOwned, current, fmt.Sprintf(
			"service links stay enabled: %s reconciles enableServiceLinks with the %s; disable them there", owner.Operator, owner.Resource))
		return
	}
	if name, used := review.Workload.LinkInUse(ctx, review.Surroundings); name != "" {
		review.skipAt(verdict.LinksInUse, used, fmt.Sprintf(
			"service links stay enabled: the pod uses %s, which comes from a service link. Replace it with the Service's name, and Sluice will disable them", name))
		return
	}
	near := current
	if near == nil {
		near = spec
	}
	review.change(verdict.LinksDisabled, near, review.path(spec, "enableServiceLinks"),
		"disabled service links, whose variables could be read as Kafka or ZooKeeper settings",
		func(e *document.Editor) { e.SetSpec(review.pod(), "enableServiceLinks", document.NewBool(false)) })
}

func isBetterWithoutLinks(p *workload.Process) bool {
	return p.Role.Serves() || p.LinksHarm() != catalogue.LinksIgnored
}
