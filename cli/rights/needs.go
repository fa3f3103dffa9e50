package rights

import (
	"errors"
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/workload"
)

// doing is what people say that a client does, where no configuration does.
type doing struct {
	reads, writes, groups        []string
	transactionalID, application string
	alias                        string
}

func (d *doing) doingFlags(command *cobra.Command) {
	flags := command.Flags()
	flags.StringArrayVar(&d.groups, "group", nil, "`GROUP` of the consumer, or connect-NAME of a sink connector; repeatable for run")
	flags.StringVar(&d.transactionalID, "transactional-id", "", "transactional `ID` of the producer, if it has one")
	flags.StringArrayVar(&d.reads, "consume", nil, "`TOPIC` that a client of run reads; repeatable")
	flags.StringArrayVar(&d.writes, "produce", nil, "`TOPIC` that a client of run writes; repeatable")
	flags.StringVar(&d.application, "application-id", "", "application.id of Kafka Streams: `ID`")
	flags.StringVar(&d.alias, "alias", "", "`NAME` that MirrorMaker's configuration gives the cluster that is asked about")
}

// client is one with that configuration, of which people know better.
func (d *doing) client(configured func(name string) string) *access.Client {
	said := map[string]string{"transactional.id": d.transactionalID, "application.id": d.application}
	return &access.Client{Reads: d.reads, Writes: d.writes, Groups: d.groups, Cluster: d.alias, Setting: func(name string) string {
		if said[name] != "" {
			return said[name]
		}
		return configured(name)
	}}
}

// wanted is what can-i is asked for: rights, or those of a workload, which only objects tell.
type wanted struct {
	needs []access.Requirement
	named
}

func nothingSet(string) string { return "" }

// want reads the arguments.
func (q *asking) want(arguments []string) (wanted, error) {
	d, what := &q.doing, arguments[0]
	runs, produces, consumes := what == "run", what == "produce", what == "consume"
	switch {
	case !runs && (len(d.reads)+len(d.writes) > 0 || d.application != "" || d.alias != ""):
		return wanted{}, errors.New("--consume, --produce, --application-id and --alias belong to run")
	case len(d.groups) > 0 && !runs && !consumes, d.transactionalID != "" && !runs && !produces:
		return wanted{}, errors.New("--group belongs to consume and run, and --transactional-id to produce and run")
	case (produces || consumes) && len(arguments) != 2:
		return wanted{}, fmt.Errorf("name one topic behind %s", what)
	case produces:
		d.writes = arguments[1:]
	case consumes && len(d.groups) != 1:
		return wanted{}, errors.New("say the group with --group; for a consumer without one ask for: read topic " + arguments[1])
	case consumes:
		d.reads = arguments[1:]
	case runs && len(arguments) > 2:
		return wanted{}, errors.New("run takes one workload, or one file with properties")
	case runs && len(arguments) == 2:
		return q.wantsOf(arguments[1])
	case !runs:
		need, err := readNeed(arguments)
		return wanted{needs: []access.Requirement{need}}, err
	}
	needs, err := q.needsBy(nothingSet)
	return wanted{needs: needs}, err
}

// wantsOf reads the properties of a client, if there is such a file, or names a workload.
func (q *asking) wantsOf(client string) (wanted, error) {
	if object, ok := readNamed(client); ok && !isThere(client) {
		return wanted{named: object}, nil
	}
	text, err := app.ReadFile(client)
	if err != nil {
		return wanted{}, err
	}
	settings := workload.ReadSettings(script.ContentOf(&script.ConfigText{Text: document.Text{Value: string(text)}}, nil))
	needs, err := q.needsBy(func(name string) string { return settings[name].Value })
	return wanted{needs: needs}, err
}

// isThere reports whether there is such a file or directory.
func isThere(file string) bool {
	_, err := os.Stat(file)
	return err == nil
}

// needsBy are those of a client with a configuration.
func (q *asking) needsBy(configured func(name string) string) ([]access.Requirement, error) {
	needs, err := q.client(configured).Needs()
	if err != nil {
		return nil, fmt.Errorf("%w; --consume, --produce, --group and --alias say what no setting does", err)
	}
	return needs, nil
}

// needsOf are what was asked for, or what a workload needs by the properties that can be seen of it.
func (q *asking) needsOf(m *meeting, want wanted) ([]access.Requirement, error) {
	switch {
	case want.name == "":
		return want.needs, nil
	case isDescribed(want.kind):
		found, err := q.findDescribed(m, want.kind, want.name)
		if err != nil {
			return nil, err
		}
		return q.needsBy(func(name string) string { return found.Settings[name] })
	}
	client, err := q.find(m, want.kind, want.name)
	if err != nil {
		return nil, err
	}
	var unseen []string
	needs, err := q.needsBy(func(name string) string {
		for _, process := range client.Processes {
			setting, ok := process.Property(name)
			if ok && !setting.Known {
				unseen = append(unseen, name)
			}
			if setting.Value != "" {
				return setting.Value
			}
		}
		return ""
	})
	if len(unseen) > 0 {
		slices.Sort(unseen)
		return nil, fmt.Errorf("%s of %s cannot be seen: give the file with its properties instead", strings.Join(slices.Compact(unseen), ", "), client.Object)
	}
	return needs, err
}

// readNeed reads OPERATION RESOURCE NAME.
func readNeed(arguments []string) (need access.Requirement, err error) {
	if len(arguments) < 2 {
		return need, errors.New("name an operation, a resource and its name, as in: read topic orders")
	}
	if need.Operation, err = access.OperationNamed(arguments[0]); err != nil {
		return need, err
	}
	if need.Resource, err = access.ResourceNamed(arguments[1]); err != nil {
		return need, err
	}
	switch possible := need.Resource.Operations(); {
	case possible&need.Operation == 0:
		return need, fmt.Errorf("no request of a client asks for %s on a %s, but for %s", need.Operation, arguments[1], possible)
	case need.Resource == access.Cluster && len(arguments) == 2:
		need.Name = access.ClusterName
	case len(arguments) != 3 || need.Resource == access.Cluster && arguments[2] != access.ClusterName:
		return need, fmt.Errorf("name one %s; the cluster has no name", arguments[1])
	default:
		need.Name = arguments[2]
	}
	return need, nil
}
