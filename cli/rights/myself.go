package rights

import (
	"context"
	"errors"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/access/broker"
)

// myself has a broker say what this client may do. It does not say as whom it knows the client.
func (q *asking) myself(ctx context.Context, needs []access.Requirement) (answered, error) {
	if len(q.acls) > 0 || q.host != "" {
		return answered{}, errors.New("say who asks, with either --principal or --as; a broker answers for this client by --bootstrap alone")
	}
	if slices.ContainsFunc(needs, func(need access.Requirement) bool {
		return need.Resource != access.Topic && need.Resource != access.Cluster
	}) {
		return answered{}, errors.New("a broker tells a client only its rights on topics and on the cluster: say who asks, with either --principal or --as")
	}
	said := answered{Answer: yes}
	for _, need := range needs {
		topic := need.Name
		if need.Resource == access.Cluster {
			topic = ""
		}
		own, err := broker.Own(ctx, q.bootstrap.String(), topic)
		if err != nil {
			return said, err
		}
		one := reasonFor(need, own&need.Operation != 0, "as "+q.bootstrap.String()+" says")
		if !one.Allowed {
			said.Answer = no
		}
		said.Because = append(said.Because, one)
	}
	return said, nil
}
