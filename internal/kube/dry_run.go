package kube

import (
	"errors"
	"strconv"

	"github.com/spf13/pflag"
)

// DryRun is the value of a --dry-run flag, as in kubectl. It also accepts a boolean, because the
// flag was released as one.
type DryRun string

// The kinds of dry run. A bare --dry-run is DryRunClient.
const (
	DryRunNone   DryRun = ""
	DryRunClient DryRun = "client"
	DryRunServer DryRun = "server"
)

// AddTo registers the value as --dry-run.
func (d *DryRun) AddTo(flags *pflag.FlagSet, usage string) {
	flags.VarPF(d, "dry-run", "", usage).NoOptDefVal = string(DryRunClient)
}

// Enabled reports whether the command must change nothing.
func (d *DryRun) Enabled() bool { return *d != DryRunNone }

// Set implements pflag.Value.
func (d *DryRun) Set(text string) error {
	on, err := strconv.ParseBool(text)
	switch {
	case text == string(DryRunClient), on:
		*d = DryRunClient
	case text == string(DryRunServer):
		*d = DryRunServer
	case text == "none", err == nil:
		*d = DryRunNone
	default:
		return errors.New("expected client, server or none")
	}
	return nil
}

// String implements pflag.Value.
func (d *DryRun) String() string { return string(*d) }

// Type implements pflag.Value.
func (*DryRun) Type() string { return "string" }
