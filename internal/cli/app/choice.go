package app

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// Never is the --fail-on value that keeps findings from failing the command.
const Never = "never"

// Choice is a flag value restricted to a fixed set of strings.
type Choice struct {
	value   *string
	allowed []string
}

// NewChoice returns a Choice stored in value. The first allowed string is the default.
func NewChoice(value *string, allowed ...string) *Choice {
	*value = allowed[0]
	return &Choice{value, allowed}
}

func (c *Choice) String() string { return *c.value }

// Set stores text, or returns an error that lists the allowed values.
func (c *Choice) Set(text string) error {
	if !slices.Contains(c.allowed, text) {
		return fmt.Errorf("must be one of: %s", strings.Join(c.allowed, ", "))
	}
	*c.value = text
	return nil
}

// Type implements pflag.Value.
func (c *Choice) Type() string { return "string" }

// Choose adds a flag that accepts one of words, with shell completion. The first word is the
// default.
func Choose(command *cobra.Command, value *string, flag, shorthand, usage string, words ...string) {
	command.Flags().VarP(NewChoice(value, words...), flag, shorthand, usage)
	Complete(command, flag, words...)
}

// Complete registers words as the shell completions of a flag.
func Complete(command *cobra.Command, flag string, words ...string) {
	// Registration only fails for an unknown or already registered flag. The completion tests catch
	// both.
	_ = command.RegisterFlagCompletionFunc(flag, cobra.FixedCompletions(words, cobra.ShellCompDirectiveNoFileComp))
}
