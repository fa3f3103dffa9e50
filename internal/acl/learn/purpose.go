package learn

import (
	"strings"

	"github.com/sluice-dev/sluice/access"
)

// purpose is the reason why a broker asked its authorizer.
type purpose int

const (
	// use means that the request fails without the permission.
	use purpose = iota
	// filter means that the broker only filters a listing, or reports authorized operations.
	filter
	// lookup is Describe on a topic in Metadata. Kafka's log does not show whether the client named the
	// topic or listed all.
	lookup
	// shortcut is an operation on the cluster that the broker tries first. If it is allowed, the broker
	// skips the checks on topics or groups, so the log lacks them.
	shortcut
	// creation is DescribeConfigs in CreateTopics, which only decides whether the response includes
	// the config. After a shortcut, it is the only line that names the topic.
	creation
)

// purposeOf follows KafkaApis and ControllerApis.
func purposeOf(d *access.Logged) purpose {
	// ZooKeeper's authorizer logs CREATE_TOPICS, and KRaft's logs CreateTopics.
	request := strings.ToLower(strings.ReplaceAll(d.Request, "_", ""))
	if d.Resource == access.Cluster {
		return purposeOnCluster(request, d.Operation)
	}
	switch request {
	case "metadata":
		switch {
		case d.Operation == access.Describe && d.Rule != access.RuleFirstUse:
			return lookup
		case d.Operation&(access.Describe|access.Create) == 0:
			return filter
		}
	case "createtopics":
		if d.Operation == access.DescribeConfigs {
			return creation
		}
	case "listgroups", "listtransactions":
		return filter
	case "initproducerid", "describetransactions":
		// InitProducerId tries a made-up topic to find out whether the client may write to any.
		if d.Resource == access.Topic {
			return filter
		}
	case "describegroups", "consumergroupdescribe", "sharegroupdescribe", "streamsgroupdescribe", "describetopicpartitions":
		if d.Operation != access.Describe {
			return filter
		}
	}
	return use
}

func purposeOnCluster(request string, operation access.Operations) purpose {
	switch request {
	case "metadata":
		if operation == access.Create {
			return shortcut
		}
		return filter
	case "createtopics", "deletetopics", "initproducerid", "listgroups":
		return shortcut
	case "describecluster", "offsetforleaderepoch", "offsetsforleaderepoch":
		return filter
	default:
		return use
	}
}
