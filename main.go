package main

import (
	"context"
	"os"
	"os/signal"
	"runtime"
	"runtime/debug"
	"syscall"

	"github.com/sluice-dev/sluice/cli"
)

func main() {
	runtime.MemProfileRate = 0 // Sluice serves no heap profile, so sampling is wasted work.
	// Most commands are short and allocate a lot, so trade some memory for CPU time, unless the
	// environment tunes the collector itself, as the chart does.
	if os.Getenv("GOGC") == "" && os.Getenv("GOMEMLIMIT") == "" {
		debug.SetGCPercent(200)
	}
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	// Restore default handling after the first signal, so that a second one exits immediately.
	context.AfterFunc(ctx, stop)
	os.Exit(cli.Run(ctx, os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
}
