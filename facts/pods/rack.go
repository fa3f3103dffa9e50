package pods

import (
	"context"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/strimzi"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// rackFacts describe clusters in which only some brokers have a rack.
var rackFacts = []facts.Row{
	facts.Boolean("without_rack",
		"whether these brokers are known to have no rack, while another workload of the same cluster sets or requests one",
		func(p *process) any { return p.workloadWithRack() != "" }, (*process).rackPlace),
	facts.Text("racked_beside", nil,
		"that other workload; empty if there is none",
		func(p *process) any { return p.workloadWithRack() }, (*process).rackPlace),
}

// willHaveRack reports whether a broker has a rack in its config or will get one from Sluice.
func (p *process) willHaveRack() mesh.Answer {
	if workload.AsksForRack(p.Pod) {
		return mesh.Yes
	}
	return p.HasRack()
}

// workloadWithRack returns another workload of the same cluster whose brokers have a rack, if these
// brokers have none.
func (p *process) workloadWithRack() string {
	if p.described != nil {
		return p.poolWithRack()
	}
	if p.Role != catalogue.Broker || p.willHaveRack() != mesh.No {
		return ""
	}
	for other, sameCluster := range p.otherBrokers {
		if sameCluster == mesh.Yes && other.willHaveRack() == mesh.Yes {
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

// poolWithRack returns a function that finds another node pool of the same Strimzi cluster whose
// brokers get the rack variable, if the brokers in pool do not.
func poolWithRack(ctx context.Context, pool *document.Node, namespace string, state surroundings.Surroundings) func() string {
	return func() string {
		if surroundings.KindOf(pool) != surroundings.StrimziNodePool {
			return ""
		}
		cluster := strimzi.ClusterOf(pool)
		kafka, _ := state.Object(ctx, surroundings.StrimziKafka, namespace, cluster)
		variable := kafka.Root.At("spec", "kafka", "rack", "envVarName").Text()
		if variable == "" || !runsBrokers(pool) || getsRack(pool, kafka.Root, variable) {
			return ""
		}
		for _, other := range strimzi.Pools(ctx, state, namespace, cluster) {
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

// getsRack reports whether a pool's brokers get the rack variable. A pool without a template
// inherits the Kafka resource's.
func getsRack(pool, kafka *document.Node, variable string) bool {
	template := pool.At("spec", "template")
	if template == nil {
		template = kafka.At("spec", "kafka", "template")
	}
	return workload.AsksForRack(template.Get("pod")) || document.EnvEntry(template.Get("kafkaContainer"), variable) != nil
}
