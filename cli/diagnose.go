package cli

import (
	"context"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/diagnosis"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/report"
)

func diagnoseCommand(a *app.App) *cobra.Command {
	var output string
	command := &cobra.Command{
		Use:   "diagnose FILE|-...",
		Short: "Find known problems in logs and suggest fixes",
		Long: `Find known problems in Kubernetes events and in the logs of brokers, ZooKeeper
servers, sidecars, ztunnel and clients, and explain how to fix them. Messages
from Sluice's broker plugin and admission policies are recognized too.

Each symptom is printed as soon as it first appears, and later occurrences are
counted. Possible causes are listed most likely first, each with a command to
confirm it.

For a request denied by Kafka's authorizer, diagnose prints the command that
allows it: "sluice acl grant" for a client with mesh identity, and otherwise
kafka-acls.sh. Decide whether the client should have that permission first.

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
			return diagnoseLogs(ctx, a, arguments, output)
		}),
	}
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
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
}

func diagnoseLogs(ctx context.Context, a *app.App, arguments []string, output string) error {
	d := &diagnoser{App: a, grants: map[*diagnosis.Sign][]string{}}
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
	seen, acl := d.symptoms.Add(log, line)
	if acl != "" {
		// The Roles controller would never revoke an ACL from kafka-acls.sh.
		missing, _ := access.ReadDenial(line.Text)
		if grant, ok := kafkaroles.CommandFor(missing); ok {
			acl, d.grants[line.Sign] = grant, append(d.grants[line.Sign], grant)
		}
	}
	if d.text == nil {
		return nil
	}
	if seen != nil {
		if err := d.text.Write(seen); err != nil {
			return err
		}
	}
	if acl != "" {
		return d.text.WriteACL(log, line.Number, acl)
	}
	return nil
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
