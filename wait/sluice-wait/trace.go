package main

import (
	"context"
	"encoding/json"
	"flag"
	"io"

	clientprobe "github.com/sluice-dev/sluice/internal/network/probe"
	"github.com/sluice-dev/sluice/wait/target"
)

// trace connects as a Kafka client would, and prints the report. Failed connections are part of the
// report, so they do not change the exit code.
func trace(ctx context.Context, arguments []string, stdout, stderr io.Writer) int {
	set := flag.NewFlagSet("trace", flag.ContinueOnError)
	set.SetOutput(io.Discard)
	var prober clientprobe.Prober
	set.BoolVar(&prober.TLSFirst, "tls", false, "try TLS before plaintext")
	if err := set.Parse(arguments); err != nil {
		return usageError(stderr, err.Error())
	}
	if set.NArg() != 1 {
		return usageError(stderr, "trace needs exactly one HOST:PORT")
	}
	bootstrap, err := target.Parse("kafka://" + set.Arg(0))
	if err != nil {
		return usageError(stderr, err.Error())
	}
	report := prober.Run(ctx, bootstrap.Address())
	// After a signal, the failures in the report say nothing about the brokers.
	if ctx.Err() != nil || json.NewEncoder(stdout).Encode(report) != nil {
		return 1
	}
	return 0
}
