package aclquery

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/acl/components"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/workload"
)

// clientWith returns a client with the given configuration. Flags take precedence over it.
func (q *Question) clientWith(configured func(name string) string) *access.Client {
	overrides := map[string]string{"transactional.id": q.TransactionalID, "application.id": q.Application}
	return &access.Client{Reads: q.Consumes, Writes: q.Produces, Groups: q.Groups, Cluster: q.Alias, Setting: func(name string) string {
		if overrides[name] != "" {
			return overrides[name]
		}
		return configured(name)
	}}
}

// Request returns what the flags alone say that a client does.
func (q *Question) Request() (access.Request, error) {
	return q.requestBy(func(string) string { return "" })
}

// RequestOfFile returns what a client with a properties file does.
func (q *Question) RequestOfFile(client string, data []byte) (access.Request, error) {
	file, err := readClientProperties(client, data)
	if err != nil {
		return access.Request{}, err
	}
	if _, isRegistry := file["kafkastore.bootstrap.servers"]; isRegistry {
		q.registry = components.Confluent
	}
	request, unseen, err := q.requestFrom(file.get)
	if len(unseen) > 0 {
		return request, fmt.Errorf("%s: cannot determine %s; write the plain value into the file, or pass it with --group, --transactional-id or --application-id",
			client, file.describe(unseen))
	}
	if err == nil && len(q.Consumes) > 0 && !slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return need.Resource == access.Group }) && q.Alias == "" {
		q.Notify(fmt.Errorf("%s does not set group.id, so this checks a consumer without a group; pass its group with --group", client))
	}
	return request, err
}

// requestBy returns the request of a client with the given configuration.
func (q *Question) requestBy(configured func(name string) string) (access.Request, error) {
	client := q.clientWith(configured)
	if err := checkWholeTopics(client); err != nil {
		return access.Request{}, err
	}
	request, err := components.Request(client, q.registry, q.FirstStart)
	if err != nil && q.registry != 0 {
		return request, err
	} else if err != nil {
		return request, fmt.Errorf("%w; use --consume, --produce, --group and --alias for what the configuration does not specify", err)
	}
	q.addTransactionalID(&request, client.Setting("application.id"))
	return request, q.Narrow(request.Needs)
}

// addTransactionalID adds --transactional-id for a client whose configuration would not use it.
func (q *Question) addTransactionalID(request *access.Request, application string) {
	need := access.Requirement{Operation: access.Write, Pattern: access.Pattern{Resource: access.TransactionalID, Name: q.TransactionalID}}
	if q.TransactionalID == "" || slices.Contains(request.Needs, need) {
		return
	}
	if application != "" && q.TransactionalID != application+"-*" && !slices.ContainsFunc(request.Needs, func(other access.Requirement) bool { return other.Resource == access.TransactionalID }) {
		q.Notify(fmt.Errorf("with exactly-once processing, Kafka Streams generates its own transactional IDs; to cover those, use --transactional-id '%s-*'", application))
	}
	if application != "" && q.TransactionalID == application+"-*" {
		need.Name, need.Prefixed = application+"-", true
	}
	request.Needs, request.Idempotent = append(request.Needs, need), false
}

// requestFrom is requestBy for a configuration with unknown values. unseen lists those that matter.
func (q *Question) requestFrom(property func(name string) (value string, known bool)) (request access.Request, unseen []string, err error) {
	worker, _ := property("config.storage.topic")
	request, err = q.requestBy(func(name string) string {
		value, known := property(name)
		// --group stands in for a consumer's group, but a worker has its own besides those of its
		// sinks. An unknown enable.idempotence counts as the default, which needs more.
		if !known && name != "enable.idempotence" && (name != "group.id" || len(q.Groups) == 0 || worker != "") {
			unseen = append(unseen, name)
		}
		return value
	})
	slices.Sort(unseen)
	return request, slices.Compact(unseen), err
}

// requestOf returns the question's explicit request, or derives it from the workload's properties.
func (q *Question) requestOf(ctx context.Context, inv *inventory.Inventory, explicit access.Request) (access.Request, error) {
	switch {
	case q.Runs.Name == "":
		return explicit, nil
	case inventory.IsOperatorClient(q.Runs):
		found, err := findOperatorClient(inv, q.Runs)
		if err != nil {
			return access.Request{}, err
		}
		q.inferAlias(inv, found.Name.Namespace, found.Settings["clusters"], found.Bootstrap)
		return q.requestBy(func(name string) string { return found.Settings[name] })
	}
	client, err := Find(inv, q.Runs)
	if err != nil {
		return access.Request{}, err
	}
	var own map[string]clientconfig.Property
	// The catalogue knows how Connect and MirrorMaker are configured.
	if !slices.ContainsFunc(client.Processes, func(p *workload.Process) bool { return p.Role != catalogue.Client }) {
		own = clientconfig.NewReader(inv.State, client.In, client.Object.Namespace).ReadProperties(ctx, client.Pod, nil)
	}
	for _, process := range client.Processes {
		if restserver.IsApicurio(process) {
			q.registry = components.Apicurio
		} else if process.Role == catalogue.SchemaRegistry {
			q.registry = components.Confluent
		}
	}
	property := func(name string) (string, bool) {
		for _, process := range client.Processes {
			if setting, ok := process.Property(name); ok && !setting.Known || setting.Value != "" {
				return setting.Value, setting.Known
			}
		}
		return own[name].Value, !own[name].Unknown
	}
	aliases, _ := property("clusters")
	q.inferAlias(inv, client.Object.Namespace, aliases, func(alias string) string {
		addresses, _ := property(alias + ".bootstrap.servers")
		return addresses
	})
	request, unseen, err := q.requestFrom(property)
	if len(unseen) > 0 {
		return request, fmt.Errorf("cannot determine %s of %s; add its ConfigMaps with --context-file, or pass its properties file instead", strings.Join(unseen, ", "), client.Object)
	}
	return request, err
}

// inferAlias sets --alias if exactly one of MirrorMaker's clusters is the chosen Kafka cluster.
func (q *Question) inferAlias(inv *inventory.Inventory, namespace, aliases string, bootstrap func(alias string) string) {
	found := slices.DeleteFunc(strings.Fields(strings.ReplaceAll(aliases, ",", " ")), func(alias string) bool {
		addresses, _ := clientconfig.Parse(bootstrap(alias), clientconfig.KafkaPort)
		return !slices.ContainsFunc(addresses, func(at clientconfig.Address) bool {
			brokers := inv.BrokersAt(inv.EndpointsAt(topology.Origin{Namespace: namespace}, links.Address(at)))
			return slices.ContainsFunc(brokers, func(one *inventory.BrokerConfig) bool { return q.MatchesCluster(one.Cluster) })
		})
	})
	if q.Alias == "" && len(found) == 1 {
		q.Alias = found[0]
	}
}

// Narrow applies --partition to the one topic in needs, and checks the names of partitions.
func (q *Question) Narrow(needs []access.Requirement) error {
	if q.Partition != "" {
		i := slices.IndexFunc(needs, func(need access.Requirement) bool { return need.Resource == access.Topic })
		switch {
		case i < 0:
			return errors.New("--partition only applies to a topic")
		case needs[i].MeansPartition():
			return errors.New("specify the partition either with --partition or as TOPIC#N, not both")
		}
		needs[i].Name += access.PartitionSeparator + q.Partition
	}
	for _, need := range needs {
		switch partition, ok := need.Partition(); {
		case !need.MeansPartition():
		case !ok:
			return fmt.Errorf("%q is no partition; specify the name of one topic and a number without leading zeros, as in orders#3", need.Name)
		case need.Operation&access.PartitionOperations == 0:
			return fmt.Errorf("only read, write and describe apply to a partition; ask about %s on the topic %s", need.Operation, partition.Topic)
		}
	}
	return nil
}

// checkWholeTopics returns an error if a partition is named for a client that cannot be limited to one.
func checkWholeTopics(client *access.Client) error {
	var why string
	names := client.Reads
	switch {
	case client.Setting("clusters") != "":
		names, why = slices.Concat(client.Reads, client.Writes), "MirrorMaker copies all partitions of a topic"
	case client.Setting("config.storage.topic") != "":
		why = "a sink connector subscribes to whole topics"
	case client.Setting("application.id") != "":
		why = "Kafka Streams subscribes to whole topics"
	default:
		return nil
	}
	for _, name := range names {
		if partition, ok := access.ParsePartition(name); ok {
			return fmt.Errorf("%s, so a grant on the partition %s cannot serve it; ask about the topic %s", why, partition, partition.Topic)
		}
	}
	return nil
}
