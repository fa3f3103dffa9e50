package objects

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// jobTable is the fact table of a pod that has to come to an end.
var jobTable = []facts.Row{
	facts.Text("subject", []string{string(facts.Job)},
		"always the same",
		(*job).subject, (*job).pod),
	facts.Text("in_mesh", facts.Answers,
		"whether the pod will have a sidecar",
		(*job).inMesh, (*job).pod),
	facts.Text("sidecar", []string{"native", "classic", "unknown"},
		"how the pod carries its proxy, by what is there or by its annotation; unknown when the mesh decides",
		(*job).sidecar, (*job).sidecarPlace),
	facts.Boolean("quits_proxy",
		"whether some container of the pod tells the proxy to quit",
		(*job).quitsProxy, (*job).pod),
}

// job is a pod that has to come to an end.
type job struct {
	facts.Home
	*workload.Workload
	membership mesh.Membership
}

// jobs is the pod of a Job, if it has to do with Kafka.
func jobs(ctx context.Context, w *workload.Workload, in facts.Home, around surroundings.Surroundings) []facts.Instance {
	if !isOfJob(w) || len(w.Processes) == 0 && !isAboutKafka(w) && len(dials(ctx, w, in, around)) == 0 {
		return nil
	}
	return []facts.Instance{&job{in, w, w.InMesh(ctx, around)}}
}

// isAboutKafka reports whether a pod runs tools of Kafka, or belongs to an operator or a chart of Kafka
// or ZooKeeper by its name or account.
func isAboutKafka(w *workload.Workload) bool {
	called := strings.ToLower(w.Object.Name + " " + w.Pod.At("spec", "serviceAccountName").Text())
	return strings.Contains(called, "kafka") || strings.Contains(called, "zookeeper") ||
		slices.ContainsFunc(w.Containers(), func(c *document.Node) bool { return workload.Mentions(c, catalogue.KafkaTools...) })
}

func isOfJob(w *workload.Workload) bool {
	kind := w.Object.Kind
	if owner := workload.ControllerOf(w.Root); kind == "Pod" && owner != nil {
		kind = owner.Get("kind").Text()
	}
	return kind == "Job" || kind == "CronJob"
}

func (j *job) Named() facts.Subject { return facts.Job }
func (j *job) Called() string       { return j.Name.String() }
func (j *job) Within() facts.Home   { return j.Home }

func (j *job) subject() any     { return string(facts.Job) }
func (j *job) pod() facts.Place { return facts.At(j.Pod) }
func (j *job) inMesh() any      { return string(j.membership.Answer) }
func (j *job) sidecar() any     { return pods.SidecarKind(j.Workload) }

func (j *job) sidecarPlace() facts.Place { return pods.SidecarPlace(j.Workload) }

// quitsProxy looks for the agent's own way to be told, and for the wrappers that use it:
// scuttle and Envoy Preflight.
func (j *job) quitsProxy() any {
	return slices.ContainsFunc(j.Containers(), func(container *document.Node) bool {
		return workload.Mentions(container, "quitquitquit", "scuttle", "envoy-preflight") || document.EnvEntry(container, "ISTIO_QUIT_API") != nil
	})
}
