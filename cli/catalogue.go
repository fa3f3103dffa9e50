package cli

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/report"
	"github.com/sluice-dev/sluice/workload"
)

func catalogueCommand(a *app.App) *cobra.Command {
	var output string
	command := &cobra.Command{
		Use:   "catalogue [NAME]",
		Short: "List the supported Kafka and ZooKeeper distributions",
		Long: `List the Kafka and ZooKeeper distributions that Sluice recognizes, with their
process roles, how they are detected, and how their properties are set. With a
name, show the details of one distribution.

Distributions that are detected by their command are recognized in any image.
The image name alone is never enough, because the same image may run a client.

With --settings, the list includes the distributions defined in the settings
file.`,
		Example: `  # List all distributions
  sluice catalogue

  # Show how a distribution is detected and configured
  sluice catalogue bitnami-kafka

  # List the distributions that are configured through environment variables
  sluice catalogue -o json |
    jq -r '.[] | select(any(.carriers[]; .kind == "env")).name'`,
		Args: cobra.MaximumNArgs(1),
		ValidArgsFunction: func(_ *cobra.Command, arguments []string, prefix string) ([]string, cobra.ShellCompDirective) {
			if len(arguments) > 0 {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			read, err := a.Settings()
			if err != nil {
				return nil, cobra.ShellCompDirectiveNoFileComp
			}
			var offered []string
			for _, d := range read.Catalogue().Distributions() {
				if strings.HasPrefix(d.Name, prefix) {
					offered = append(offered, d.Name+"\t"+d.Title)
				}
			}
			return offered, cobra.ShellCompDirectiveNoFileComp
		},
		RunE: app.Running(func(_ context.Context, arguments []string) error {
			return printCatalogue(a, arguments, output)
		}),
	}
	a.SettingsFlag(command)
	app.Choose(command, &output, "output", "o", "output format: `text|json`; JSON is always an array", "text", "json")
	return command
}

func printCatalogue(a *app.App, arguments []string, output string) error {
	read, err := a.Settings()
	if err != nil {
		return err
	}
	rows := read.Catalogue().Distributions()
	if len(arguments) > 0 {
		named, err := distribution(arguments[0], rows)
		if err != nil {
			return err
		}
		rows = []*catalogue.Distribution{named}
	}
	switch {
	case output == "json":
		return printDistributions(a, rows)
	case len(arguments) > 0:
		return printDistribution(a, rows[0])
	default:
		return listDistributions(a, rows)
	}
}

// distribution returns the catalogue entry with the given name.
func distribution(name string, rows []*catalogue.Distribution) (*catalogue.Distribution, error) {
	names := make([]string, len(rows))
	for i, d := range rows {
		if d.Name == name {
			return d, nil
		}
		names[i] = d.Name
	}
	return nil, unknown("distribution", name, names, "sluice catalogue")
}

func listDistributions(a *app.App, rows []*catalogue.Distribution) error {
	var table [][]string
	for _, d := range rows {
		table = append(table, []string{d.Name, d.Title, roles(d), detectedBy(d), configuredBy(d)})
	}
	return a.WriteTable([]string{"NAME", "TITLE", "ROLE", "DETECTED BY", "CONFIGURED BY"}, table)
}

func roles(d *catalogue.Distribution) string {
	all := d.Product.Roles()
	return strs.Join(all, ",", func(role catalogue.Role) string { return string(role) })
}

// detectedBy returns the first image of a distribution, or its first command if it matches any
// image, followed by the number of alternatives.
func detectedBy(d *catalogue.Distribution) string {
	if d.Product == catalogue.AnyProduct {
		return "annotation " + workload.RoleAnnotation + more(2) // the second one is WaitForAnnotation
	}
	if count := len(d.Images); count > 0 {
		return "image " + strings.TrimPrefix(d.Images[0].Repository, "/") + more(count)
	}
	return "command " + d.Starts[0].Program + d.Starts[0].Class + more(len(d.Starts))
}

func more(count int) string {
	if count == 1 {
		return ""
	}
	return fmt.Sprintf(" (+%d)", count-1)
}

// configuredBy lists the config mechanisms of a distribution.
func configuredBy(d *catalogue.Distribution) string {
	var kinds []string
	for _, c := range d.Carriers() {
		kind := string(c.Kind)
		if c.Kind == catalogue.ByResource {
			kind += " " + c.Resource
		}
		if !slices.Contains(kinds, kind) {
			kinds = append(kinds, kind)
		}
	}
	return strings.Join(kinds, ",")
}

func printDistribution(a *app.App, d *catalogue.Distribution) error {
	style := a.OutputStyle()
	var text strings.Builder
	fmt.Fprintf(&text, "%s\n%s\n\n", style.Heading(d.Title), style.Faint(d.Name+" ("+roles(d)+")"))
	for _, sentence := range append(report.DescribeDistribution(d), reference(d)...) {
		for i, line := range strings.Split(report.Fill(sentence, a.OutputStyle().PageWidth()), "\n") {
			indent := "    "
			if i == 0 {
				indent = "  "
			}
			text.WriteString(indent + line + "\n")
		}
	}
	writeVariables(&text, d.Carriers())
	_, err := fmt.Fprint(a.Stdout, text.String())
	return err
}

// writeVariables lists the variables and options that each set a single property.
func writeVariables(text *strings.Builder, carriers []catalogue.Carrier) {
	table := tabwriter.NewWriter(text, 0, 0, 2, ' ', 0)
	heading := "\n  Each of these sets one property:\n"
	if slices.ContainsFunc(carriers, func(c catalogue.Carrier) bool { return len(c.Variables) == 0 }) {
		heading = "\n  Each of these sets one property; the other mechanisms above can set any:\n"
	}
	for _, c := range carriers {
		for _, name := range slices.Sorted(maps.Keys(c.Variables)) {
			text.WriteString(heading)
			heading = ""
			fmt.Fprintf(table, "    %s\t%s\n", name, c.Variables[name])
		}
	}
	_ = table.Flush() // writing to a strings.Builder cannot fail
}

// reference returns the "See ..." line, or nil for a custom entry without a reference.
func reference(d *catalogue.Distribution) []string {
	if d.Reference == "" {
		return nil
	}
	return []string{"See " + d.Reference}
}

// distributionJSON is one item of the JSON output.
type distributionJSON struct {
	Name      string              `json:"name"`
	Title     string              `json:"title"`
	Roles     []catalogue.Role    `json:"roles"`
	Reference string              `json:"reference,omitempty"`
	Images    []catalogue.Image   `json:"images,omitempty"`
	Starts    []catalogue.Start   `json:"starts"`
	Owner     *catalogue.Owner    `json:"owner,omitempty"`
	Carriers  []catalogue.Carrier `json:"carriers"`
	Defaults  map[string]string   `json:"defaults,omitempty"`
	Ports     map[string]int      `json:"ports,omitempty"`
}

func printDistributions(a *app.App, rows []*catalogue.Distribution) error {
	items := app.Array{To: a.Stdout, Opening: "[", Closing: "]\n"}
	for _, d := range rows {
		item := distributionJSON{
			Name: d.Name, Title: d.Title, Roles: d.Product.Roles(), Reference: d.Reference,
			Images: d.Images, Starts: d.Starts, Owner: d.Owner, Carriers: d.Carriers(),
			Defaults: d.Defaults, Ports: d.Ports,
		}
		if err := items.Add(item); err != nil {
			return err
		}
	}
	return items.End()
}
