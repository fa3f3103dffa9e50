package cli

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"sync"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/cluster"
	"github.com/sluice-dev/sluice/diagnosis"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/surroundings"
)

// shownCauses is how many causes of a symptom the text report has without --all-causes.
const shownCauses = 3

func diagnoseCommand(a *app.App) *cobra.Command {
	var output string
	var allCauses bool
	var in kube.Cluster
	command := &cobra.Command{
		Use:   "diagnose FILE|-...",
		Short: "Find known problems in logs and suggest fixes",
		Long: `Find known problems in Kubernetes events and in the logs of brokers, ZooKeeper
servers, sidecars, ztunnel and clients, and explain how to fix them. Messages
from Sluice's broker plugin and admission policies are recognized too.

Each symptom is printed as soon as it first appears, and later occurrences are
counted. The three most likely causes are listed, each with a command to confirm
it. Their order depends on the rest of the line, such as the inner error and the
form of the hostname.

Lines about Sluice's own requests and the Roles controller's ACLs are ignored.
Pass --settings if the controller's account or the trust domain is not the
default.

For a request denied by Kafka's authorizer, diagnose prints the command that
allows it: "sluice acl grant" for a client with mesh identity, and otherwise
kafka-acls.sh. Decide whether the client should have that permission first. If
another team owns the name, the command is a request to that team. For that,
diagnose reads the delegations from --context-file, or else from the cluster.

Use "-" for standard input. Logs may be in a tar archive, and compressed with
gzip, zstd, xz or bzip2, up to 1 GiB uncompressed.

Exit codes:
  0  no known symptoms, or only ones that are normal during startup
  1  symptoms were found
  2  invalid usage or an unreadable log; readable logs are still diagnosed`,
		Example: `  # Find out why a broker restarted
  kubectl logs kafka-0 --all-containers --previous | sluice diagnose -

  # Follow a running server
  kubectl logs --follow zookeeper-0 | sluice diagnose -

  # Find out why a client is denied, and get the Role that allows it
  sluice diagnose -f kafka-authorizer.log

  # Find out why pods are not created
  kubectl get events | sluice diagnose -

  # List the related rules, most frequent first
  sluice diagnose -o json *.log | jq -r 'sort_by(-.count)[].rules[]'`,
		Args: app.AtLeastOneFile,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			return diagnoseLogs(ctx, a, in, arguments, output, allCauses)
		}),
	}
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	command.Flags().BoolVar(&allCauses, "all-causes", false, "list all possible causes of each symptom, as JSON always does")
	a.SettingsFlag(command)
	a.ContextFlag(command)
	cluster.Flags(command, &in)
	return command
}

// diagnoser holds the state of one diagnose run.
type diagnoser struct {
	*app.App
	// text streams the text report. It is nil for JSON, which is written at the end.
	text     *report.Symptoms
	symptoms diagnosis.Symptoms
	lines    int
	// grants holds the sluice acl grant commands for each sign.
	grants map[*diagnosis.Sign][]string
	// shortened has the meanings that were printed with fewer causes. It is nil with --all-causes.
	shortened map[*diagnosis.Meaning]*diagnosis.Meaning
	// controller is the principal of the Roles controller.
	controller string
	// delegations calls readDelegations once, if a denial needs them.
	delegations func() (all []kafkaroles.Delegations, known bool)
}

func diagnoseLogs(ctx context.Context, a *app.App, in kube.Cluster, arguments []string, output string, allCauses bool) error {
	config, err := a.Settings()
	if err != nil {
		return err
	}
	controller := identity.ID{TrustDomain: cmp.Or(config.Identity.TrustDomain, surroundings.DefaultTrustDomain)}
	controller.Namespace, controller.Account, _ = strings.Cut(cmp.Or(config.Roles.Controller, settings.DefaultController), "/")
	d := &diagnoser{App: a, grants: map[*diagnosis.Sign][]string{}, controller: "User:" + controller.String()}
	d.delegations = sync.OnceValues(func() ([]kafkaroles.Delegations, bool) { return readDelegations(ctx, a, in, config.Roles.Namespaces) })
	if !allCauses {
		d.shortened = map[*diagnosis.Meaning]*diagnosis.Meaning{}
	}
	if output == "text" {
		d.text = report.NewSymptoms(a.Stdout, a.OutputStyle())
	}
	outcome := app.Tally{App: a}
	for _, name := range arguments {
		problems, err := d.readLog(ctx, name)
		if err != nil {
			return err
		}
		outcome.Count(problems)
	}
	outcome.Failed = d.symptoms.Sick()
	if err := d.finish(); err != nil {
		return err
	}
	return outcome.Exit()
}

// readLog diagnoses one log. Read failures are returned as problems; err aborts the run.
func (d *diagnoser) readLog(ctx context.Context, name string) (problems []error, err error) {
	from, err := d.Open(name)
	if err != nil {
		return []error{err}, nil
	}
	defer func() { _ = from.Close() }()
	var writeErr error
	extent, err := app.Interruptible(ctx, func() (diagnosis.Extent, error) {
		return diagnosis.Search(from, func(line diagnosis.Line) error {
			writeErr = d.addLine(name, line)
			return writeErr
		})
	})
	d.lines += extent.Lines
	if doubt := extent.Doubt(name); err == nil && doubt != nil {
		d.Warn(doubt)
	}
	if err != nil && ctx.Err() == nil && writeErr == nil {
		return []error{app.Readable(name, err)}, nil
	}
	return nil, err
}

func (d *diagnoser) addLine(log string, line diagnosis.Line) error {
	if d.isOwn(line.Text) {
		return nil
	}
	seen, acl := d.symptoms.Add(log, line)
	if acl != "" {
		acl = d.remedy(line, acl)
	}
	if d.text == nil {
		return nil
	}
	if seen != nil {
		if err := d.writeSymptom(seen); err != nil {
			return err
		}
	}
	if acl != "" {
		return d.text.WriteACL(log, line.Number, acl)
	}
	return nil
}

// isOwn reports whether a broker logged a line because Sluice works as intended.
func (d *diagnoser) isOwn(line string) bool {
	switch {
	case strings.Contains(line, "mechanism SLUICE-PROBE"):
		// can-connect --probe offers this mechanism, so that the listener lists its own.
		return true
	case strings.Contains(line, kafka.ProbeName):
		// A denial for a random name shows that allow.everyone.if.no.acl.found is false.
		decision, err := access.ReadLogged(line)
		return err == nil && !decision.Allowed && strings.Contains(decision.Name, kafka.ProbeName)
	case strings.Contains(line, "permissionType=ALLOW"):
		// A receipt grants nothing, and the ACL that it marks has its own line.
		return strings.Contains(line, "patternType=LITERAL, principal=Sluice:") || strings.Contains(line, "patternType=PREFIXED, principal=Sluice:") ||
			strings.Contains(line, "resourceType=CLUSTER, resourceName="+access.ClusterName+", patternType=LITERAL, principal="+d.controller+", host=*, operation=ALTER,")
	default:
		return false
	}
}

// remedy returns the commands that allow a denied request, given that of kafka-acls.sh.
func (d *diagnoser) remedy(line diagnosis.Line, acl string) string {
	missing, _ := access.ReadDenial(line.Text)
	var comments []string
	if !missing.Deny && missing.Operation == access.Describe && missing.Resource == access.Topic {
		comments = append(comments, "Kafka checks Describe first. A producer also needs Write, and a consumer Read.")
	}
	// The Roles controller would never revoke an ACL from kafka-acls.sh.
	switch grant, client := kafkaroles.GrantFor(missing); {
	case grant == nil:
	case missing.Principal == d.controller && missing.Resource == access.Cluster:
		return "sluice acl allow-controller --live"
	case strings.HasSuffix(missing.Principal, "/sa/default"), strings.HasSuffix(missing.Principal, ":default"):
		// A grant would reach every pod in the namespace that names no account.
		return "kubectl set serviceaccount deployment/CLIENT ACCOUNT   # then grant access to that account, not to default"
	default:
		if comment := d.askOwner(grant, client); comment != "" {
			comments = append(comments, comment)
		}
		acl = grant.Command("")
		d.grants[line.Sign] = append(d.grants[line.Sign], acl)
	}
	return strings.Join(append([]string{acl}, comments...), "\n    # ")
}

// writeSymptom prints a symptom with its most likely causes.
func (d *diagnoser) writeSymptom(seen *diagnosis.Symptom) error {
	full := seen.Sign.Meaning
	if d.shortened == nil || len(full.Causes) <= shownCauses {
		return d.text.Write(seen)
	}
	// The report recognizes a meaning that it has explained by its address.
	short, explained := d.shortened[full]
	if !explained {
		short = &diagnosis.Meaning{Says: full.Says, Normal: full.Normal, Causes: full.Causes[:shownCauses]}
		d.shortened[full] = short
	}
	sign, shown := *seen.Sign, *seen
	sign.Meaning, shown.Sign = short, &sign
	if err := d.text.Write(&shown); err != nil || explained {
		return err
	}
	_, err := fmt.Fprintf(d.Stdout, "    Add --all-causes for %s.\n", report.Count(len(full.Causes)-shownCauses, "more cause"))
	return err
}

func (d *diagnoser) finish() error {
	if d.text != nil {
		return d.text.Flush(d.symptoms.All, d.lines)
	}
	items := app.Array{To: d.Stdout, Opening: "[", Closing: "]\n"}
	for _, seen := range d.symptoms.All {
		sign := seen.Sign
		item := symptomJSON{
			Sign: sign.Text, Rules: sign.Rules(), Says: sign.Says, Normal: sign.Normal, Log: seen.FirstLog, Line: seen.First.Number, Text: seen.First.Text,
			LastLog: seen.LastLog, LastLine: seen.Last.Number, Count: seen.Count, ACLs: seen.ACLs, Grants: d.grants[sign], MoreACLs: seen.MoreACLs,
		}
		for i := range sign.Causes {
			item.Causes = append(item.Causes, causeJSON(sign.Causes[i]))
		}
		if err := items.Add(item); err != nil {
			return err
		}
	}
	return items.End()
}

// symptomJSON is one item of the JSON output: a symptom, its first and last occurrence, and the
// number of matching lines.
type symptomJSON struct {
	Sign     string      `json:"sign"`
	Rules    []string    `json:"rules"`
	Says     string      `json:"says,omitempty"`
	Normal   string      `json:"normal,omitempty"`
	Causes   []causeJSON `json:"causes"`
	Log      string      `json:"log"`
	Line     int         `json:"line"`
	Text     string      `json:"text"`
	LastLog  string      `json:"lastLog"`
	LastLine int         `json:"lastLine"`
	Count    int         `json:"count"`
	// ACLs would have allowed the requests that Kafka denied.
	ACLs []string `json:"acls,omitempty"`
	// Grants has the same for Roles, for the clients with mesh identity.
	Grants []string `json:"grants,omitempty"`
	// MoreACLs is true if ACLs is incomplete.
	MoreACLs bool `json:"moreAcls,omitempty"`
}

// causeJSON is one possible cause of a symptom.
type causeJSON struct {
	Title string   `json:"title"`
	Rules []string `json:"rules,omitempty"`
	Look  string   `json:"look"`
	Shows string   `json:"shows"`
	Fix   string   `json:"fix,omitempty"`
}
