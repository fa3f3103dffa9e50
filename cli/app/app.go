// Package app is what all commands have in common: the streams, inputs and flags of a run, how files
// are reviewed, and how the program ends.
package app

import (
	"io"

	"github.com/spf13/cobra"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/policies"
	"github.com/sluice-dev/sluice/settings"
)

// App is one run of the program: its streams, and the flags that several commands
// have.
type App struct {
	Stdin          io.Reader
	Stdout, Stderr *Screen

	// Released is the version of the program, empty for one that somebody has built in between.
	Released string
	// ImageTag is the version of the program, released or not, as an image tag.
	ImageTag string

	SettingsFile string
	// decided are the settings, once they were read: check --fix needs them several times, and
	// the file may be a pipe.
	decided      *settings.Settings
	ContextFiles []string
	// excluded is what is left out of directories.
	excluded patterns
	// PolicyPaths name rules beside Sluice's own, and teams are those that were read.
	PolicyPaths []string
	teams       []*policies.Bundle
	// ContextRead are those that can be read only once.
	ContextRead map[string]*document.File
	// Warned are the files of which was said what is odd about them: check --fix reads them
	// several times.
	Warned    map[string]bool
	Namespace string
	// complete says that the manifests and the context show all there is.
	complete bool
	// Judges says that the connections between manifests are judged, too.
	Judges  bool
	Colours string
}

// SettingsFlag adds the flag of the commands that need settings.
func (a *App) SettingsFlag(command *cobra.Command) {
	command.Flags().StringVar(&a.SettingsFile, "settings", "", "settings `FILE`; without it everything has its default")
	_ = command.MarkFlagFilename("settings", ManifestExtensions...)
}

// ContextFlag adds the flag with what lies around the objects.
func (a *App) ContextFlag(command *cobra.Command) {
	command.Flags().StringArrayVar(&a.ContextFiles, "context", nil,
		"`FILE` with what lies around the objects: namespaces, ConfigMaps, Istio's among them; repeatable")
	_ = command.MarkFlagFilename("context", ManifestExtensions...)
}

// ReviewFlags adds the flags of the commands that review files.
func (a *App) ReviewFlags(command *cobra.Command) {
	a.SettingsFlag(command)
	a.ContextFlag(command)
	command.Flags().StringVarP(&a.Namespace, "namespace", "n", "", "`NAMESPACE` of the objects that name none")
	a.ExcludeFlag(command)
}

// CompleteFlag adds the flag of the commands that judge what is missing, too.
func (a *App) CompleteFlag(command *cobra.Command) {
	command.Flags().BoolVar(&a.complete, "complete", false,
		"the manifests and --context show all there is: judge as missing what sluice companions would write")
}

// Settings reads the settings file, if there is one.
func (a *App) Settings() (settings.Settings, error) {
	if _, err := a.TeamRules(); err != nil {
		return settings.Settings{}, err
	}
	if a.SettingsFile == "" {
		return settings.Default(), nil
	}
	if a.decided != nil {
		return *a.decided, nil
	}
	names := pipeline.Names()
	names.Rules = a.RuleNames
	read, err := settings.Load(a.SettingsFile, names)
	if err != nil {
		return settings.Settings{}, Exit(ExitUnusable, err)
	}
	a.decided = &read
	return read, nil
}

// PolicyFlag adds the flag of the commands that judge.
func (a *App) PolicyFlag(command *cobra.Command) {
	command.Flags().StringArrayVar(&a.PolicyPaths, "policy", nil, "`PATH` of a directory or OPA bundle with rules of your own; repeatable")
	_ = command.MarkFlagDirname("policy")
}

// TeamRules reads the rules of --policy, once.
func (a *App) TeamRules() ([]*policies.Bundle, error) {
	for _, path := range a.PolicyPaths[len(a.teams):] {
		read, err := policies.Load(path)
		if err != nil {
			return nil, Exit(ExitUnusable, err)
		}
		a.teams = append(a.teams, read)
	}
	return a.teams, nil
}

// RuleNames are the IDs of all rules that settings and waivers may name.
func (a *App) RuleNames() []string { return policies.NamesWith(a.teams) }

// PageOf returns the page of a rule, also of one of --policy.
func (a *App) PageOf(id string) policies.Rule {
	for _, team := range a.teams {
		for _, rule := range team.Rules() {
			if rule.ID == id {
				return rule
			}
		}
	}
	found, _ := policies.Lookup(id)
	return found
}
