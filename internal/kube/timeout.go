package kube

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/spf13/pflag"
)

// Timeout is the value of the --timeout flag of a command that makes changes. 0 means no limit.
type Timeout struct{ time.Duration }

// AddTo registers the value as --timeout.
func (t *Timeout) AddTo(flags *pflag.FlagSet, usage string) {
	flags.DurationVar(&t.Duration, "timeout", 0, usage)
}

// Run limits run to the timeout. run must be safe to repeat, because the error advises that.
func (t *Timeout) Run(ctx context.Context, run func(context.Context) error) error {
	if t.Duration < 0 {
		return errors.New("--timeout must not be negative")
	}
	if t.Duration == 0 {
		return run(ctx)
	}
	ctx, cancel := context.WithTimeout(ctx, t.Duration)
	defer cancel()
	err := run(ctx)
	if err != nil && errors.Is(ctx.Err(), context.DeadlineExceeded) {
		return fmt.Errorf("--timeout %s has passed; run the command again to finish: %w", t.Duration, err)
	}
	return err
}
