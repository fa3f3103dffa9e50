package aclinput

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/system/aclquery"
)

// QueryBroker asks a broker which operations the calling client may perform. The broker does not
// reveal the client's principal.
func (r *Reader) QueryBroker(ctx context.Context, needs []access.Requirement) (aclquery.Result, error) {
	if err := r.checkOwnQuery(needs); err != nil {
		return aclquery.Result{}, err
	}
	s, err := r.OpenSession(ctx)
	if err != nil {
		return aclquery.Result{}, err
	}
	defer s.Close()
	if s.actsAs != "" {
		return aclquery.Result{}, errOwnLive
	}
	result := aclquery.Result{Answer: aclquery.Yes}
	var unknown error
	for _, need := range needs {
		one, known, err := s.own(ctx, need)
		switch {
		case err != nil:
			return result, err
		case !known:
			unknown = fmt.Errorf("%s does not reveal whether this client may %s: %s; check the ACLs with --principal or --as", s.Name, need, one.Reason)
			continue
		case !one.Allowed:
			result.Answer = aclquery.No
		}
		result.Because = append(result.Because, one)
	}
	if result.Answer == aclquery.No {
		return result, nil
	}
	return result, unknown
}

var errOwnLive = errors.New("specify the client with either --principal or --as; with --live, the brokers would answer for their administrator")

// checkOwnQuery rejects the questions that a broker cannot answer about its client.
func (r *Reader) checkOwnQuery(needs []access.Requirement) error {
	switch {
	case r.Brokers.Live && r.Brokers.CommandConfig == "":
		return errOwnLive
	case len(r.Files) > 0 || r.Host != "":
		return errors.New("specify the client with either --principal or --as, or use --bootstrap alone to ask the broker about this client")
	case slices.ContainsFunc(needs, func(need access.Requirement) bool {
		return need.Resource != access.Cluster && (need.Resource != access.Topic || need.Prefixed || need.Name == access.Anything)
	}):
		return errors.New("a broker only reports a client's own permissions on topics and the cluster; specify the client with either --principal or --as")
	default:
		return nil
	}
}

// own returns the broker's decision about this client. If it is not known, the reason says why.
func (s *Session) own(ctx context.Context, need access.Requirement) (one aclquery.Reason, known bool, err error) {
	topic := need.Name
	if need.Resource == access.Cluster {
		topic = ""
	} else if partition, ok := need.Partition(); ok {
		topic = partition.Topic
	}
	reported, err := s.Own(ctx, topic)
	if err != nil {
		return one, false, err
	}
	one = aclquery.ReasonFor(need, reported&need.Operation != 0, "reported by "+s.Name)
	switch {
	// A grant on any partition makes the broker report Describe.
	case need.MeansPartition() && reported != 0 && (!one.Allowed || reported == access.Describe):
		return aclquery.ReasonFor(need, false, "it only reports the permissions on whole topics"), false, nil
	case one.Allowed, need.Operation == access.Describe:
		return one, true, nil
	case need.Operation == access.Create && topic != "":
		// Create on the cluster covers all topics.
		cluster, err := s.Own(ctx, "")
		if one.Allowed = cluster&access.Create != 0; !one.Allowed && (reported == 0 || cluster == 0) {
			return aclquery.ReasonFor(need, false, "that needs Describe on the topic and on the cluster"), false, err
		}
		return one, true, err
	case need.Operation == access.Delete:
		return aclquery.ReasonFor(need, false, "Delete on the cluster would allow it, and is never reported"), false, nil
	case need.Operation == access.IdempotentWrite:
		return aclquery.ReasonFor(need, false, "Write on any topic would allow it"), false, nil
	case reported != 0:
		return one, true, nil
	case need.Operation&(access.Read|access.Write) != 0:
		// Producers and consumers describe a topic before they use it.
		return aclquery.ReasonFor(need, false, s.Name+" denies Describe on it"), true, nil
	default:
		return aclquery.ReasonFor(need, false, "that needs Describe on "+need.Pattern.String()), false, nil
	}
}
