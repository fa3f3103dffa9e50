package rights

import (
	"context"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/acl/components"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/internal/kube/objectref"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/workload"
)

// clientFlags holds the flags that describe what a client does, in addition to its configuration.
type clientFlags struct {
	reads, writes, groups        []string
	transactionalID, application string
	alias                        string
	// registry is set if the client is one. firstStart is true for acl grant --for.
	registry   components.Registry
	firstStart bool
}

func (d *clientFlags) addClientFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringArrayVar(&d.groups, "group", nil, "consumer `GROUP` (repeatable with run)")
	flags.StringVar(&d.transactionalID, "transactional-id", "", "the producer's transactional `ID`, if any")
}

// addRunFlags adds the flags of "run".
func (d *clientFlags) addRunFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringArrayVar(&d.reads, "consume", nil, "with run: a `TOPIC` that the client reads (repeatable)")
	flags.StringArrayVar(&d.writes, "produce", nil, "with run: a `TOPIC` that the client writes (repeatable)")
	flags.StringVar(&d.application, "application-id", "", "with run: the Kafka Streams application `ID` (application.id)")
	flags.StringVar(&d.alias, "alias", "", "with run: `NAME` of the cluster to check, as aliased in the MirrorMaker configuration")
}

// client returns a client with the given configuration. Flags take precedence over it.
func (d *clientFlags) clientWith(configured func(name string) string) *access.Client {
	overrides := map[string]string{"transactional.id": d.transactionalID, "application.id": d.application}
	return &access.Client{Reads: d.reads, Writes: d.writes, Groups: d.groups, Cluster: d.alias, Setting: func(name string) string {
		if overrides[name] != "" {
			return overrides[name]
		}
		return configured(name)
	}}
}

func nothingSet(string) string { return "" }

// requestOfArgument interprets the argument of run as a workload, or as a properties file if such a
// file exists.
func (q *questionOptions) requestOfArgument(client string) (access.Request, error) {
	if object, err := objectref.Parse(client, q.Namespace); err == nil && object.IsWorkload() && !exists(client) {
		q.runs = object
		return access.Request{}, nil
	}
	file, err := readClientProperties(client)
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
	if err == nil && len(q.reads) > 0 && !slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return need.Resource == access.Group }) && q.alias == "" {
		q.Warn(fmt.Errorf("%s does not set group.id, so this checks a consumer without a group; pass its group with --group", client))
	}
	return request, err
}

// exists reports whether a file or directory exists.
func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// requestBy returns the request of a client with the given configuration.
func (q *questionOptions) requestBy(configured func(name string) string) (access.Request, error) {
	client := q.clientWith(configured)
	if err := checkWholeTopics(client); err != nil {
		return access.Request{}, err
	}
	request, err := components.Request(client, q.registry, q.firstStart)
	if err != nil && q.registry != 0 {
		return request, err
	} else if err != nil {
		return request, fmt.Errorf("%w; use --consume, --produce, --group and --alias for what the configuration does not specify", err)
	}
	q.addTransactionalID(&request, client.Setting("application.id"))
	return request, q.narrow(request.Needs)
}

// addTransactionalID adds --transactional-id for a client whose configuration would not use it.
func (q *questionOptions) addTransactionalID(request *access.Request, application string) {
	need := access.Requirement{Operation: access.Write, Pattern: access.Pattern{Resource: access.TransactionalID, Name: q.transactionalID}}
	if q.transactionalID == "" || slices.Contains(request.Needs, need) {
		return
	}
	if application != "" && q.transactionalID != application+"-*" && !slices.ContainsFunc(request.Needs, func(other access.Requirement) bool { return other.Resource == access.TransactionalID }) {
		q.Warn(fmt.Errorf("with exactly-once processing, Kafka Streams generates its own transactional IDs; to cover those, use --transactional-id '%s-*'", application))
	}
	if application != "" && q.transactionalID == application+"-*" {
		need.Name, need.Prefixed = application+"-", true
	}
	request.Needs, request.Idempotent = append(request.Needs, need), false
}

// requestFrom is requestBy for a configuration with unknown values. unseen lists those that matter.
func (q *questionOptions) requestFrom(property func(name string) (value string, known bool)) (request access.Request, unseen []string, err error) {
	worker, _ := property("config.storage.topic")
	request, err = q.requestBy(func(name string) string {
		value, known := property(name)
		// --group stands in for a consumer's group, but a worker has its own besides those of its
		// sinks. An unknown enable.idempotence counts as the default, which needs more.
		if !known && name != "enable.idempotence" && (name != "group.id" || len(q.groups) == 0 || worker != "") {
			unseen = append(unseen, name)
		}
		return value
	})
	slices.Sort(unseen)
	return request, slices.Compact(unseen), err
}

// requestOf returns the question's explicit request, or derives it from the workload's properties.
func (q *canIOptions) requestOf(ctx context.Context, inv *inventory.Inventory, explicit access.Request) (access.Request, error) {
	switch {
	case q.runs.Name == "":
		return explicit, nil
	case inventory.IsOperatorClient(q.runs):
		found, err := findOperatorClient(inv, q.runs)
		if err != nil {
			return access.Request{}, err
		}
		q.inferAlias(inv, found.Name.Namespace, found.Settings["clusters"], found.Bootstrap)
		return q.requestBy(func(name string) string { return found.Settings[name] })
	}
	client, err := find(inv, q.runs)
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
func (q *canIOptions) inferAlias(inv *inventory.Inventory, namespace, aliases string, bootstrap func(alias string) string) {
	found := slices.DeleteFunc(strings.Fields(strings.ReplaceAll(aliases, ",", " ")), func(alias string) bool {
		addresses, _ := clientconfig.Parse(bootstrap(alias), clientconfig.KafkaPort)
		return !slices.ContainsFunc(addresses, func(at clientconfig.Address) bool {
			brokers := inv.BrokersAt(inv.EndpointsAt(topology.Origin{Namespace: namespace}, links.Address(at)))
			return slices.ContainsFunc(brokers, func(one *inventory.BrokerConfig) bool { return q.MatchesCluster(one.Cluster) })
		})
	})
	if q.alias == "" && len(found) == 1 {
		q.alias = found[0]
	}
}
