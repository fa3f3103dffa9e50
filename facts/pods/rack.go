package pods

import (
	"context"
	"slices"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// rackFacts are the facts about brokers with a rack beside brokers without.
var rackFacts = []facts.Row{
	facts.Boolean("without_rack",
		"whether these brokers certainly have no rack, while others of their cluster, in another workload, have one or ask for one",
		func(p *process) any { return p.rackedBeside() != "" }, (*process).rackPlace),
	facts.Text("racked_beside", nil,
		"that workload; empty where there is none",
		func(p *process) any { return p.rackedBeside() }, (*process).rackPlace),
}

// willHaveRack reports whether a broker has a rack as it is written, or will get one from Sluice.
func (p *process) willHaveRack() mesh.Answer {
	if workload.AsksForRack(p.Pod) {
		return mesh.Yes
	}
	return p.HasRack()
}

// rackedBeside looks for other brokers of the cluster among those that documents describe.
func (p *process) rackedBeside() string {
	if p.described != nil {
		return p.poolBeside()
	}
	if p.Role != catalogue.Broker || p.willHaveRack() != mesh.No {
		return ""
	}
	cluster := p.Cluster()
	if cluster == "" {
		return ""
	}
	for _, other := range slices.Concat(p.fleet.servers(), p.fleet.deployed()) {
		if other.Role == catalogue.Broker && other.Object != p.Object && other.Cluster() == cluster && other.willHaveRack() == mesh.Yes {
			return other.Object.Kind + " " + other.Object.Name
		}
	}
	return ""
}

func (p *process) rackPlace() facts.Place {
	if p.described != nil {
		return facts.Nearest(p.Pod, "metadata", "annotations")
	}
	return p.settingPlace(workload.RackProperty)
}

// poolBeside returns what finds a pool of a Strimzi cluster whose brokers get the variable with their rack,
// where those of the pool itself do not.
func poolBeside(ctx context.Context, pool *document.Node, namespace string, around surroundings.Surroundings) func() string {
	return func() string {
		if surroundings.KindOf(pool) != surroundings.StrimziNodePool {
			return ""
		}
		cluster := strimzi.ClusterOf(pool)
		kafka, _ := around.Object(ctx, surroundings.StrimziKafka, namespace, cluster)
		variable := kafka.Root.At("spec", "kafka", "rack", "envVarName").Text()
		if variable == "" || !runsBrokers(pool) || getsRack(pool, kafka.Root, variable) {
			return ""
		}
		for _, other := range strimzi.Pools(ctx, around, namespace, cluster) {
			if runsBrokers(other.Root) && getsRack(other.Root, kafka.Root, variable) {
				return "KafkaNodePool " + workload.Identify(other.Root).Name
			}
		}
		return ""
	}
}

func runsBrokers(pool *document.Node) bool {
	return strimzi.HasRole(pool, string(catalogue.Broker))
}

// getsRack reports whether the brokers of a pool have a variable. A pool without a template has that of its
// Kafka resource.
func getsRack(pool, kafka *document.Node, variable string) bool {
	template := pool.At("spec", "template")
	if template == nil {
		template = kafka.At("spec", "kafka", "template")
	}
	return workload.AsksForRack(template.Get("pod")) || document.EnvEntry(template.Get("kafkaContainer"), variable) != nil
}
