package rights

import (
	"context"
	"errors"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

func (r *diffOptions) diff(ctx context.Context, arguments []string, asJSON bool) error {
	switch live := r.Brokers.Given(); {
	case live && len(arguments) != 1:
		return errors.New("with --live or --bootstrap, specify exactly one set of ACLs to compare with the broker's")
	case !live && len(arguments) != 2:
		return errors.New("specify two sets of ACLs: OLD and NEW")
	case !live && arguments[0] == app.StandardInput && arguments[1] == app.StandardInput:
		return errors.New("standard input can be read only once; save one of the two sets to a file")
	}
	r.Writes = true // it is the gate before they are applied
	client, err := r.counters()
	if err != nil {
		return err
	}
	before, err := r.ReadACLs(ctx, arguments[:1], false)
	if err != nil {
		return err
	}
	after, err := r.ReadACLs(ctx, arguments[1:], r.Brokers.Given())
	if err == nil && client != nil {
		err = r.readTraffic(ctx, client, before, after)
	}
	if err != nil {
		return err
	}
	return r.compare(before, after, asJSON)
}

// compare prints the differences.
func (r *diffOptions) compare(before, after *inventory.Set, asJSON bool) error {
	difference, err := r.Compare(before, after, r.traffic)
	if err != nil {
		return err
	}
	if err := r.writeMarked(difference.Changes, asJSON, false); err != nil || !difference.Differs {
		return err
	}
	for _, note := range difference.Notes {
		r.Warn(note)
	}
	return r.conclude(difference.Changes, difference.Incomplete)
}
