// Command certmanager runs the cert-manager controllers needed for an in-cluster CA Issuer, and
// cainjector. cert-manager's own binaries cannot be built from its Go module.
package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"
)

func main() {
	// Its libraries register flags, so arguments are positional.
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: certmanager KUBECONFIG")
		os.Exit(2)
	}
	if err := run(os.Args[1]); err != nil {
		fmt.Fprintln(os.Stderr, "certmanager:", err)
		os.Exit(1)
	}
}

// run returns when the context is canceled or either component fails.
func run(kubeconfig string) error {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt, syscall.SIGTERM)
	defer stop()
	ended := make(chan error, 2)
	for _, start := range []func(context.Context, string) error{runControllers, runInjector} {
		go func() { ended <- start(ctx, kubeconfig) }()
	}
	first := <-ended
	stop()
	return errors.Join(first, <-ended)
}
