package kube

import (
	"testing"

	"github.com/spf13/pflag"
)

func TestDryRunTakesKubectlsValuesAndBooleans(t *testing.T) {
	parse := func(arguments ...string) (DryRun, error) {
		var mode DryRun
		flags := pflag.NewFlagSet("", pflag.ContinueOnError)
		mode.AddTo(flags, "")
		err := flags.Parse(arguments)
		return mode, err
	}
	for value, want := range map[string]DryRun{
		"": DryRunClient, "=true": DryRunClient, "=1": DryRunClient, "=client": DryRunClient,
		"=server": DryRunServer, "=false": DryRunNone, "=none": DryRunNone,
	} {
		if got, err := parse("--dry-run=server", "--dry-run"+value); got != want || err != nil || got.Enabled() != (want != "") {
			t.Errorf("--dry-run%s is %q, %v; want %q", value, got, err, want)
		}
	}
	for _, value := range []string{"", "sever"} {
		if got, err := parse("--dry-run=" + value); err == nil {
			t.Errorf("--dry-run=%s is accepted as %q", value, got)
		}
	}
}
