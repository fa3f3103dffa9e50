package pipeline

import (
	"context"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// kedaOperator and kedaNamespace are the defaults of KEDA's chart for the Deployment that queries
// Kafka for all KEDA resources. kedaOperator is also the app label of its pods.
const kedaOperator, kedaNamespace = "keda-operator", "keda"

// scaler returns KEDA's operator as a client of the Kafka triggers in a ScaledObject or ScaledJob.
// It returns nil for other objects, and if there is no Kafka trigger.
func (p *Pipeline) scaler(ctx context.Context, request Request) *Member {
	kind := surroundings.KindOf(request.Root)
	if kind != surroundings.ScaledObject && kind != surroundings.ScaledJob {
		return nil
	}
	var servers []string
	var at *document.Node
	for _, trigger := range request.Root.At("spec", "triggers").Items() {
		named := trigger.At("metadata", "bootstrapServers")
		if slices.Contains([]string{"kafka", "apache-kafka"}, trigger.Get("type").Text()) && named.Text() != "" {
			servers, at = append(servers, named.Text()), named
		}
	}
	if at == nil {
		return nil
	}
	named := workload.Identify(request.Root)
	if named.Namespace == "" {
		named.Namespace = request.Namespace
	}
	end := &links.End{
		Object: verdict.Object{APIVersion: "apps/v1", Kind: "Deployment", Namespace: kedaNamespace, Name: kedaOperator},
		In:     surroundings.Object{Root: request.Root, Document: request.Document},
		Proxy:  mesh.Membership{Answer: mesh.Unknown, Reason: "its Deployment was not found", Node: at},
	}
	return &Member{End: end, scales: named, client: links.NewAsking(ctx, end, strings.Join(servers, ","), p.surroundings)}
}

// bindScalers gives each scaler the pod of KEDA's operator, if that is a member.
func (n *Network) bindScalers() {
	at := slices.IndexFunc(n.Members, func(member *Member) bool {
		return member.scales.Kind == "" && member.Pod.At("metadata", "labels", "app").Text() == kedaOperator
	})
	if at < 0 {
		return
	}
	for _, member := range n.Members {
		if member.scales.Kind == "" {
			continue
		}
		in, named := member.In, member.Proxy.Node
		*member.End = *n.Members[at].End
		member.In, member.Proxy.Node = in, named
	}
}
