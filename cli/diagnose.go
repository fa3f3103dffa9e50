package cli

import (
	"context"
	"os"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/diagnosis"
	"github.com/sluice-dev/sluice/report"
)

func diagnoseCommand(a *app.App) *cobra.Command {
	var output string
	command := &cobra.Command{
		Use:   "diagnose FILE|-...",
		Short: "Name what a log shows, and how to put it right",
		Long: `Diagnose reads the logs of brokers, ZooKeeper servers, proxies and clients, and events,
and says what the lines mean that it knows: what is wrong, and how to put it right. A symptom is
shown where it is first seen, as soon as it is read, and counted afterwards. Of several causes
the likeliest comes first, and each with a command that decides whether it is this one.
It also recognizes the messages of Sluice's broker plugin and admission policies.

Where Kafka's authorizer refuses somebody, diagnose writes the ACL that he lacked, as a call of
kafka-acls.sh, or the one that denies it to him. Whether he should have the right is for you to say.

"-" is standard input. Of a line the first 64 KiB are looked at. A log may be packed by
gzip, as the kubelet packs those that it has rotated; 1 GiB of it is unpacked at most.

Exit code: 0 no symptom that is known, or only such as healthy servers have while they start;
1 symptoms; 2 wrong usage, or a log that could not be read. What could be read is diagnosed all
the same.`,
		Example: `  # Why does this broker restart?
  kubectl logs kafka-0 --all-containers --previous | sluice diagnose -

  # While it runs
  kubectl logs --follow zookeeper-0 | sluice diagnose -

  # Why are there no pods?
  kubectl get events | sluice diagnose -

  # For a program: the rules, most often seen first
  sluice diagnose -o json *.log | jq -r 'sort_by(-.count)[].rules[]'`,
		Args: app.AtLeastOneFile,
		RunE: app.Running(func(ctx context.Context, arguments []string) error {
			return diagnoseLogs(ctx, a, arguments, output)
		}),
	}
	app.Choose(command, &output, "output", "o", "format: `text|json`; JSON is always an array", "text", "json")
	return command
}

// diagnosing is one run of diagnose.
type diagnosing struct {
	*app.App
	// said is nil if nothing is said before the end.
	said     *report.Symptoms
	symptoms diagnosis.Symptoms
	lines    int
}

func diagnoseLogs(ctx context.Context, a *app.App, arguments []string, output string) error {
	d := &diagnosing{App: a}
	if output == "text" {
		d.said = report.NewSymptoms(a.Stdout, a.OutputStyle())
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

// readLog returns what is wrong with a log, and apart from that an error that ends the
// run.
func (d *diagnosing) readLog(ctx context.Context, name string) (problems []error, err error) {
	from := d.Stdin
	if name != app.StandardInput {
		file, err := os.Open(name)
		if err != nil {
			return []error{app.Readable(name, err)}, nil
		}
		defer func() { _ = file.Close() }()
		from = file
	}
	var unsaid error
	lines, err := app.Interruptible(ctx, func() (int, error) {
		return diagnosis.Read(from, func(line diagnosis.Line) error {
			unsaid = d.see(name, line)
			return unsaid
		})
	})
	d.lines += lines
	if err != nil && ctx.Err() == nil && unsaid == nil {
		return []error{app.Readable(name, err)}, nil
	}
	return nil, err
}

func (d *diagnosing) see(log string, line diagnosis.Line) error {
	seen, acl := d.symptoms.Add(log, line)
	if d.said == nil {
		return nil
	}
	if seen != nil {
		if err := d.said.Write(seen); err != nil {
			return err
		}
	}
	if acl != "" {
		return d.said.WriteACL(log, line.Number, acl)
	}
	return nil
}

func (d *diagnosing) finish() error {
	if d.said != nil {
		return d.said.Flush(d.symptoms.All, d.lines)
	}
	items := app.Array{To: d.Stdout, Opening: "[", Closing: "]\n"}
	for _, seen := range d.symptoms.All {
		sign := seen.Sign
		item := diagnosed{
			Sign: sign.Text, Rules: sign.Rules(), Says: sign.Says, Normal: sign.Normal, Log: seen.FirstLog, Line: seen.First.Number, Text: seen.First.Text,
			LastLog: seen.LastLog, LastLine: seen.Last.Number, Count: seen.Count, ACLs: seen.ACLs,
		}
		for i := range sign.Causes {
			item.Causes = append(item.Causes, behind(sign.Causes[i]))
		}
		if err := items.Add(item); err != nil {
			return err
		}
	}
	return items.End()
}

// diagnosed is one item of the JSON output: what was seen, where first and where last, and
// in how many lines.
type diagnosed struct {
	Sign     string   `json:"sign"`
	Rules    []string `json:"rules"`
	Says     string   `json:"says,omitempty"`
	Normal   string   `json:"normal,omitempty"`
	Causes   []behind `json:"causes"`
	Log      string   `json:"log"`
	Line     int      `json:"line"`
	Text     string   `json:"text"`
	LastLog  string   `json:"lastLog"`
	LastLine int      `json:"lastLine"`
	Count    int      `json:"count"`
	// ACLs would have let in whom Kafka refused.
	ACLs []string `json:"acls,omitempty"`
}

// behind is a cause in it.
type behind struct {
	Title string   `json:"title"`
	Rules []string `json:"rules,omitempty"`
	Look  string   `json:"look"`
	Shows string   `json:"shows"`
	Fix   string   `json:"fix,omitempty"`
}
