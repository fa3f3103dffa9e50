package rights

import (
	"context"
	"errors"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/access/broker"
)

// queryBroker asks a broker which operations the calling client may perform. The broker does not
// reveal the client's principal.
func (q *canIOptions) queryBroker(ctx context.Context, needs []access.Requirement) (canIResult, error) {
	if len(q.acls) > 0 || q.host != "" {
		return canIResult{}, errors.New("specify the client with either --principal or --as, or use --bootstrap alone to ask the broker about this client")
	}
	if slices.ContainsFunc(needs, func(need access.Requirement) bool {
		return need.Resource != access.Topic && need.Resource != access.Cluster
	}) {
		return canIResult{}, errors.New("a broker only reports a client's own permissions on topics and the cluster; specify the client with either --principal or --as")
	}
	result := canIResult{Answer: yes}
	for _, need := range needs {
		topic := need.Name
		if need.Resource == access.Cluster {
			topic = ""
		}
		own, err := broker.Own(ctx, q.brokers.bootstrap.String(), topic)
		if err != nil {
			return result, err
		}
		one := reasonFor(need, own&need.Operation != 0, "reported by "+q.brokers.bootstrap.String())
		if !one.Allowed {
			result.Answer = no
		}
		result.Because = append(result.Because, one)
	}
	return result, nil
}
