package objects

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// jobTable holds the facts about the pod of a Job.
var jobTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Job)},
		"the subject name (constant)",
		func(*job) any { return string(facts.Job) }, (*job).pod),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have a sidecar",
		func(j *job) any { return string(j.membership.Answer) }, (*job).pod),
	facts.MeshMode("the pod", func(j *job) mesh.Mode { return j.membership.Mode() }, (*job).pod),
	facts.Text("sidecar", []string{"native", "classic", "unknown"},
		"the sidecar type, from the injected container or the annotation; unknown if the mesh default applies",
		func(j *job) any { return pods.SidecarKind(j.Workload) }, (*job).sidecarPlace),
	facts.Boolean("quits_proxy",
		"whether a container in the pod stops the sidecar",
		(*job).quitsProxy, (*job).pod),
}

// job is a pod that must run to completion.
type job struct {
	facts.Home
	*workload.Workload
	membership mesh.Membership
}

// jobs returns the workload as a job if it is a Job or CronJob related to Kafka.
func jobs(ctx context.Context, w *workload.Workload, in facts.Home, state surroundings.Surroundings) []facts.Instance {
	if !isJob(w) || len(w.Processes) == 0 && !isKafkaRelated(w) && len(dials(ctx, w, in, state)) == 0 {
		return nil
	}
	return []facts.Instance{&job{in, w, w.InMesh(ctx, state)}}
}

// isKafkaRelated reports whether a pod runs Kafka tools, or its name or service account mentions
// Kafka or ZooKeeper.
func isKafkaRelated(w *workload.Workload) bool {
	called := strings.ToLower(w.Object.Name + " " + topology.ServiceAccount(w.Pod))
	return strings.Contains(called, "kafka") || strings.Contains(called, "zookeeper") ||
		slices.ContainsFunc(w.Containers(), func(c *document.Node) bool { return workload.Mentions(c, catalogue.KafkaTools...) })
}

func isJob(w *workload.Workload) bool {
	kind := w.Object.Kind
	if owner := workload.ControllerOf(w.Root); kind == "Pod" && owner != nil {
		kind = owner.Get("kind").Text()
	}
	return kind == "Job" || kind == "CronJob"
}

func (j *job) Named() facts.Subject { return facts.Job }
func (j *job) Called() string       { return j.Name.String() }
func (j *job) Within() facts.Home   { return j.Home }

func (j *job) pod() facts.Place { return facts.At(j.Pod) }

func (j *job) sidecarPlace() facts.Place { return pods.SidecarPlace(j.Workload) }

// quitsProxy looks for the agent's quitquitquit endpoint and for the wrappers that call it, scuttle
// and Envoy Preflight.
func (j *job) quitsProxy() any {
	return slices.ContainsFunc(j.Containers(), func(container *document.Node) bool {
		return workload.Mentions(container, "quitquitquit", "scuttle", "envoy-preflight") || document.EnvEntry(container, "ISTIO_QUIT_API") != nil
	})
}
