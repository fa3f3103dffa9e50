package aclinput

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/acl/aclsync"
	"github.com/sluice-dev/sluice/internal/strs"
	"github.com/sluice-dev/sluice/internal/system/inventory"
)

// ReadToApply returns the ACLs of the files, or an error if anything about them is a guess.
func (r *Reader) ReadToApply(ctx context.Context, names []string, prune, allowEmpty bool) (*inventory.Set, error) {
	r.Writes, r.Files = true, names
	wanted, err := r.ReadACLs(ctx, names, false)
	if err == nil {
		err = r.checkWanted(wanted, allowEmpty)
	} else if errors.Is(err, errUnread) {
		err = errors.Join(err, errors.New("nothing was changed"))
	}
	if err != nil && prune && (strings.Contains(err.Error(), "--exclude") || wanted != nil && len(wanted.Doubts) > 0) {
		err = errors.Join(err, errors.New("with --prune, excluding input revokes the ACLs that came from it"))
	}
	return wanted, err
}

func (r *Reader) checkWanted(wanted *inventory.Set, allowEmpty bool) error {
	switch outside := r.deployment.Outside(wanted.Inventory.DefiningFiles()); {
	case len(wanted.Uncertain) > 0:
		return fmt.Errorf("nothing was changed, because it is unclear whether to apply some ACLs: %w", wanted.Uncertain[0].Why)
	case len(wanted.Doubts) > 0:
		return errors.New("nothing was changed, because the files may not declare what you expect; resolve the warnings above")
	case len(outside) > 0:
		return fmt.Errorf("nothing was changed, because no Flux Kustomization, Application or overlay deploys the ACLs in %s; to apply them, name each as an argument too, or else skip it with --exclude",
			strs.Abbreviate(outside))
	case len(wanted.Bindings) == 0 && !allowEmpty:
		return errors.New("nothing was changed, because the files have no ACLs; if that is intended, pass --allow-empty")
	}
	return nil
}

// CheckRemovals returns an error if a plan removes an ACL that is declared in a directory which only its name keeps
// out of the environment. That may be an application which was renamed.
func (r *Reader) CheckRemovals(ctx context.Context, plan *aclsync.Plan) error {
	if r.deployment == nil || r.deployment.Environment == nil || len(plan.Remove) == 0 {
		return nil
	}
	for _, name := range r.deployment.Environment.Unclear {
		trial := *r
		trial.App = r.Quiet()
		trial.Notify = trial.Warn
		with, err := trial.ReadACLs(ctx, append(slices.Clone(r.Files), name), false)
		if err != nil || slices.ContainsFunc(plan.Remove, func(change aclsync.Change) bool { return slices.Contains(with.Bindings, change.ACL) }) {
			return errors.Join(err, fmt.Errorf("nothing was changed, because --prune could revoke the ACLs in %s, which only the names of directories keep out of this environment; "+
				"to keep them, name it as an argument too, or to revoke them, skip it with --exclude", name))
		}
	}
	return nil
}
