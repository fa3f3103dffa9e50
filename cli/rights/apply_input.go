package rights

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/acl/aclsync"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// wanted returns the ACLs of the files, or an error if anything about them is a guess.
func (o *applyOptions) wanted(ctx context.Context, names []string) (*inventory.Set, error) {
	o.Writes, o.files = true, names
	wanted, err := o.read(ctx, names, false)
	if err == nil {
		err = o.checkWanted(wanted)
	} else if errors.Is(err, errUnread) {
		err = errors.Join(err, errors.New("nothing was changed"))
	}
	if err != nil && o.sync.Prune && (strings.Contains(err.Error(), "--exclude") || wanted != nil && len(wanted.Doubts) > 0) {
		err = errors.Join(err, errors.New("with --prune, excluding input revokes the ACLs that came from it"))
	}
	return wanted, err
}

func (o *applyOptions) checkWanted(wanted *inventory.Set) error {
	switch outside := o.deployment.Outside(wanted.Inventory.DefiningFiles()); {
	case len(wanted.Uncertain) > 0:
		return fmt.Errorf("nothing was changed, because it is unclear whether to apply some ACLs: %w", wanted.Uncertain[0].Why)
	case len(wanted.Doubts) > 0:
		return errors.New("nothing was changed, because the files may not declare what you expect; resolve the warnings above")
	case len(outside) > 0:
		return fmt.Errorf("nothing was changed, because no Flux Kustomization, Application or overlay deploys the ACLs in %s; to apply them, name each as an argument too, or else skip it with --exclude",
			inventory.Abbreviate(outside))
	case len(wanted.Bindings) == 0 && !o.allowEmpty:
		return errors.New("nothing was changed, because the files have no ACLs; if that is intended, pass --allow-empty")
	}
	return nil
}

// checkRemovals returns an error if a plan removes an ACL that is declared in a directory which only its name keeps
// out of the environment. That may be an application which was renamed.
func (o *applyOptions) checkRemovals(ctx context.Context, plan *aclsync.Plan) error {
	if o.deployment == nil || o.deployment.Environment == nil || len(plan.Remove) == 0 {
		return nil
	}
	for _, name := range o.deployment.Environment.Unclear {
		trial := o.aclOptions
		trial.App = o.Quiet()
		with, err := trial.read(ctx, append(slices.Clone(o.files), name), false)
		if err != nil || slices.ContainsFunc(plan.Remove, func(change aclsync.Change) bool { return slices.Contains(with.Bindings, change.ACL) }) {
			return errors.Join(err, fmt.Errorf("nothing was changed, because --prune could revoke the ACLs in %s, which only the names of directories keep out of this environment; "+
				"to keep them, name it as an argument too, or to revoke them, skip it with --exclude", name))
		}
	}
	return nil
}
