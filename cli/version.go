package cli

import (
	"context"
	"fmt"
	"regexp"
	"runtime"
	"runtime/debug"
	"strings"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/findings"
)

// version is set by the linker for releases; see the Makefile.
var version string

// released matches the versions that have a published image.
var released = regexp.MustCompile(`^v?\d+\.\d+\.\d+(-(alpha|beta|rc)[.\d]*)?$`)

// releasedVersion returns the version of a release archive or go install build, or "" for a
// development build.
func releasedVersion() string {
	if known := readBuild().Version; released.MatchString(known) {
		return known
	}
	return ""
}

var invalidInTag = regexp.MustCompile(`[^\w.-]+`)

// imageTag turns a version into a valid image tag. make build VERSION=... accepts any text.
func imageTag(version string) string {
	return strings.Trim(invalidInTag.ReplaceAllString(version, "-"), "-.")
}

// build describes the running binary.
type build struct {
	Version  string `json:"version"`
	Commit   string `json:"commit,omitempty"`
	Date     string `json:"date,omitempty"`
	Modified bool   `json:"modified,omitempty"`
	Go       string `json:"go"`
	Platform string `json:"platform"`
}

func versionCommand(a *app.App) *cobra.Command {
	var output string
	command := &cobra.Command{
		Use:   "version",
		Short: "Print the version",
		Long: `Print the version of Sluice, the commit it was built from, the Go version and
the platform.`,
		Example: `  # Print the version
  sluice version

  # Print the build information as JSON
  sluice version -o json`,
		Args:              cobra.NoArgs,
		ValidArgsFunction: cobra.NoFileCompletions,
		RunE: app.Running(func(context.Context, []string) error {
			known := readBuild()
			if output == "json" {
				return app.WriteJSON(a.Stdout, known)
			}
			_, err := fmt.Fprintln(a.Stdout, known)
			return err
		}),
	}
	app.Choose(command, &output, "output", "o", "output format: `text|json`", "text", "json")
	return command
}

// String formats the build on one line: "sluice v0.4.0 (1a2b3c4d, 2026-11-23T15:04:05Z, go1.26.0
// linux/amd64)".
func (b build) String() string {
	text := "sluice " + b.Version + " ("
	if b.Commit != "" {
		text += b.shortCommit() + ", "
	}
	if b.Date != "" {
		text += b.Date + ", "
	}
	return text + b.Go + " " + b.Platform + ")"
}

func readBuild() build {
	known := build{Version: version, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	var module string
	if info, ok := debug.ReadBuildInfo(); ok {
		for _, setting := range info.Settings {
			switch setting.Key {
			case "vcs.revision":
				known.Commit = setting.Value
			case "vcs.time":
				known.Date = setting.Value
			case "vcs.modified":
				known.Modified = setting.Value == "true"
			}
		}
		module = info.Main.Version
	}
	if known.Version == "" {
		known.Version = known.name(module)
	}
	return known
}

// pseudoVersion matches the end of the version that Go gives a commit without a tag.
var pseudoVersion = regexp.MustCompile(`\d{14}-([0-9a-f]{12})$`)

// name returns the version of a build that make did not name, from Go's version of the module. An
// upgrade compares it with that of the installed build, so it includes the commit.
func (b build) name(module string) string {
	if released.MatchString(module) {
		return module
	}
	name := "v" + findings.Version + "-dev"
	if b.Commit != "" {
		name += "-" + b.shortCommit()
	} else if match := pseudoVersion.FindStringSubmatch(module); match != nil {
		name += "-" + match[1]
	}
	if b.Modified {
		name += "-dirty"
	}
	return name
}

func (b build) shortCommit() string { return b.Commit[:min(len(b.Commit), 12)] }
