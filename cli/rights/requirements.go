package rights

import (
	"context"
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/acl/inventory"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/workload"
)

// clientFlags holds the flags that describe what a client does, in addition to its configuration.
type clientFlags struct {
	reads, writes, groups        []string
	transactionalID, application string
	alias                        string
}

func (d *clientFlags) addClientFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringArrayVar(&d.groups, "group", nil, "consumer `GROUP`, or connect-NAME for a sink connector (repeatable with run)")
	flags.StringVar(&d.transactionalID, "transactional-id", "", "the producer's transactional `ID`, if any")
	flags.StringArrayVar(&d.reads, "consume", nil, "with run: a `TOPIC` that the client reads (repeatable)")
	flags.StringArrayVar(&d.writes, "produce", nil, "with run: a `TOPIC` that the client writes (repeatable)")
	flags.StringVar(&d.application, "application-id", "", "with run: the Kafka Streams application `ID` (application.id)")
	flags.StringVar(&d.alias, "alias", "", "with run: `NAME` of the cluster to check, as aliased in the MirrorMaker configuration")
}

// client returns a client with the given configuration. Flags take precedence over it.
func (d *clientFlags) client(configured func(name string) string) *access.Client {
	overrides := map[string]string{"transactional.id": d.transactionalID, "application.id": d.application}
	return &access.Client{Reads: d.reads, Writes: d.writes, Groups: d.groups, Cluster: d.alias, Setting: func(name string) string {
		if overrides[name] != "" {
			return overrides[name]
		}
		return configured(name)
	}}
}

// query is the parsed can-i question: either explicit requirements, or a workload whose
// configuration determines them.
type query struct {
	request access.Request
	objectRef
}

func nothingSet(string) string { return "" }

// parseQuery parses the positional arguments.
func (q *canIOptions) parseQuery(arguments []string) (query, error) {
	d, what := &q.clientFlags, arguments[0]
	runs, produces, consumes := what == "run", what == "produce", what == "consume"
	switch {
	case !runs && (len(d.reads)+len(d.writes) > 0 || d.application != "" || d.alias != ""):
		return query{}, errors.New("--consume, --produce, --application-id and --alias can only be used with run")
	case len(d.groups) > 0 && !runs && !consumes, d.transactionalID != "" && !runs && !produces:
		return query{}, errors.New("--group can only be used with consume and run, and --transactional-id with produce and run")
	case runs && q.partition != "":
		return query{}, errors.New("with run, name a partition as in --consume 'orders#3' instead of with --partition")
	case (produces || consumes) && len(arguments) != 2:
		return query{}, fmt.Errorf("%s takes exactly one topic", what)
	case produces:
		d.writes = arguments[1:]
	case consumes && len(d.groups) != 1:
		return query{}, errors.New("specify the consumer group with --group; for a consumer without a group, use: read topic " + arguments[1])
	case consumes:
		d.reads = arguments[1:]
	case runs && len(arguments) > 2:
		return query{}, errors.New("run takes one workload or one properties file")
	case runs && len(arguments) == 2:
		return q.queryForClient(arguments[1])
	case !runs:
		need, err := q.readNeed(arguments)
		return query{request: access.Request{Needs: []access.Requirement{need}}}, err
	}
	request, err := q.requestBy(nothingSet)
	return query{request: request}, err
}

// queryForClient interprets the argument of run as a workload, or as a properties file if such a
// file exists.
func (q *canIOptions) queryForClient(client string) (query, error) {
	if object, ok := parseRef(client); ok && !exists(client) {
		return query{objectRef: object}, nil
	}
	file, err := readClientProperties(client)
	if err != nil {
		return query{}, err
	}
	request, unseen, err := q.requestFrom(file.get)
	if len(unseen) > 0 {
		return query{}, fmt.Errorf("%s: cannot determine %s; write the plain value into the file, or pass it with --group, --transactional-id or --application-id",
			client, file.describe(unseen))
	}
	if err == nil && len(q.reads) > 0 && !slices.ContainsFunc(request.Needs, func(need access.Requirement) bool { return need.Resource == access.Group }) && q.alias == "" {
		q.Warn(fmt.Errorf("%s does not set group.id, so this checks a consumer without a group; pass its group with --group", client))
	}
	return query{request: request}, err
}

// exists reports whether a file or directory exists.
func exists(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// requestBy returns the request of a client with the given configuration.
func (q *canIOptions) requestBy(configured func(name string) string) (access.Request, error) {
	client := q.client(configured)
	if err := checkWholeTopics(client); err != nil {
		return access.Request{}, err
	}
	request, err := client.Request()
	if err != nil {
		return request, fmt.Errorf("%w; use --consume, --produce, --group and --alias for what the configuration does not specify", err)
	}
	return request, q.narrow(request.Needs)
}

// requestFrom is requestBy for a configuration with unknown values. unseen lists those that matter.
func (q *canIOptions) requestFrom(property func(name string) (value string, known bool)) (request access.Request, unseen []string, err error) {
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

// requestOf returns the query's explicit request, or derives it from the workload's properties.
func (q *canIOptions) requestOf(ctx context.Context, inv *inventory.Inventory, want query) (access.Request, error) {
	switch {
	case want.name == "":
		return want.request, nil
	case isOperatorClient(want.kind):
		found, err := q.findOperatorClient(inv, want.kind, want.name)
		if err != nil {
			return access.Request{}, err
		}
		return q.requestBy(func(name string) string { return found.Settings[name] })
	}
	client, err := q.find(inv, want.kind, want.name)
	if err != nil {
		return access.Request{}, err
	}
	var own map[string]clientconfig.Property
	// The catalogue knows how Connect and MirrorMaker are configured.
	if !slices.ContainsFunc(client.Processes, func(p *workload.Process) bool { return p.Role != catalogue.Client }) {
		own = clientconfig.NewReader(inv.Services, client.In, client.Object.Namespace).ReadProperties(ctx, client.Pod, nil)
	}
	request, unseen, err := q.requestFrom(func(name string) (string, bool) {
		for _, process := range client.Processes {
			if setting, ok := process.Property(name); ok && !setting.Known || setting.Value != "" {
				return setting.Value, setting.Known
			}
		}
		return own[name].Value, !own[name].Unknown
	})
	if len(unseen) > 0 {
		return request, fmt.Errorf("cannot determine %s of %s; add its ConfigMaps with --context-file, or pass its properties file instead", strings.Join(unseen, ", "), client.Object)
	}
	return request, err
}

// readNeed parses OPERATION RESOURCE NAME and --partition.
func (r *aclOptions) readNeed(arguments []string) (need access.Requirement, err error) {
	if len(arguments) == 2 {
		if kind, name, ok := strings.Cut(arguments[1], "/"); ok && name != "" { // kubectl's spelling, topics/orders
			arguments = []string{arguments[0], strings.TrimSuffix(kind, "s"), name}
		}
	}
	if len(arguments) < 2 {
		return need, errors.New("specify an operation, a resource type and a name, for example: read topic orders")
	}
	if need.Operation, err = access.OperationNamed(arguments[0]); err != nil {
		return need, err
	}
	if need.Resource, err = access.ResourceNamed(arguments[1]); err != nil {
		return need, err
	}
	switch possible := need.Resource.Operations(); {
	case possible&need.Operation == 0:
		return need, fmt.Errorf("operation %s does not apply to a %s; valid operations: %s", need.Operation, arguments[1], possible)
	case need.Resource == access.Cluster && len(arguments) == 2:
		need.Name = access.ClusterName
	case len(arguments) != 3 || need.Resource == access.Cluster && arguments[2] != access.ClusterName:
		return need, fmt.Errorf("specify exactly one %s name; only the cluster resource takes no name", arguments[1])
	default:
		need.Name = arguments[2]
	}
	needs := []access.Requirement{need}
	err = r.narrow(needs)
	return needs[0], err
}
