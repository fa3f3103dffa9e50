// Package fileargs makes the values of flags such as -f and -k count as positional arguments.
package fileargs

import (
	"slices"

	"github.com/spf13/cobra"
)

// Inserter wraps a command's Args and RunE, so call it after setting them. It returns the function with
// which a flag adds a name, after the given number of other arguments.
func Inserter(command *cobra.Command) (insert func(name string, after int)) {
	var names []string
	var places []int
	with := func(next func(*cobra.Command, []string) error) func(*cobra.Command, []string) error {
		return func(command *cobra.Command, arguments []string) error {
			for i, name := range names {
				arguments = slices.Insert(slices.Clone(arguments), min(places[i], len(arguments)), name)
			}
			return next(command, arguments)
		}
	}
	if command.RunE = with(command.RunE); command.Args != nil {
		command.Args = with(command.Args)
	}
	return func(name string, after int) { names, places = append(names, name), append(places, after+len(names)) }
}
