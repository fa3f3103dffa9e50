package cluster

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/charts"
	"github.com/sluice-dev/sluice/cli/app"
	"github.com/sluice-dev/sluice/internal/install"
	"github.com/sluice-dev/sluice/pipeline"
	"github.com/sluice-dev/sluice/settings"
	"github.com/sluice-dev/sluice/webhook"
)

// upgrade is what a cluster has of an installation, and what it is to have.
type upgrade struct {
	app      *app.App
	release  charts.Release
	cluster  webhook.Cluster
	applying *install.Installer
	// flags are the values of --set. fromFile reports that -f replaces the stored values.
	flags    map[string]any
	fromFile bool
	// installed is what the objects tell, and stored what was remembered of the last time.
	installed charts.Installed
	stored    *charts.Stored
}

// look reads what is installed. Another name than the release's may be given, or remembered. What
// was remembered need not be legible if all of it is to be replaced.
func (u *upgrade) look(ctx context.Context, given map[string]any) error {
	data, err := u.applying.ConfigMap(ctx, u.release.Namespace, charts.StoredName(u.release))
	if err != nil {
		return err
	}
	if data != nil {
		if u.stored, err = charts.ReadStored(data); err != nil && !u.fromFile {
			return fmt.Errorf("the values of this installation, in configmap %s in %s: %w; or give all values with -f", charts.StoredName(u.release), u.release.Namespace, err)
		}
	}
	name := u.release.Name
	if other := named(given); other != "" {
		name = other
	}
	if u.stored != nil {
		if name = named(u.stored.Given); name == "" {
			name = u.release.Name
		}
	}
	objects, err := u.applying.Objects(ctx, name)
	if err != nil {
		return err
	}
	if u.installed, err = charts.Read(u.release, objects, nil); err != nil || u.stored == nil {
		return err
	}
	if u.installed.Service == "Helm" {
		u.stored = nil // Helm has taken over since
		return nil
	}
	u.installed, err = charts.Read(u.release, objects, u.stored.Given)
	return err
}

func named(values map[string]any) string {
	name, _ := values["fullnameOverride"].(string)
	return name
}

// given returns the values that a person gave for what is installed, with what somebody has
// changed in the settings since.
func (u *upgrade) given() (map[string]any, error) {
	configMap := fmt.Sprintf("configmap %s in %s", u.installed.Name, u.release.Namespace)
	_, wrong := settings.Parse([]byte(u.installed.Settings), configMap, pipeline.Names())
	live, _ := u.installed.Values["settings"].(map[string]any)
	if u.stored != nil {
		if u.installed.Settings == "" {
			return u.stored.Given, nil
		}
		if wrong == nil {
			edited := u.stored.Edit(live)
			if wrong = charts.Fit(edited); wrong == nil {
				return edited, nil
			}
		}
		u.app.Warn(fmt.Errorf("the settings were changed to what no server can read, and those that were installed take their place: %w", wrong))
		return u.stored.Given, nil
	}
	if u.installed.Name == "" {
		return nil, nil
	}
	if live == nil {
		return nil, fmt.Errorf("nobody can read the settings that are installed: %w; mend them with kubectl edit, or give all values with -f", wrong)
	}
	if wrong != nil {
		u.app.Warn(fmt.Errorf("no server can read the settings that are installed: %w; give what is right with --set", wrong))
	}
	if len(u.installed.Untold) > 0 {
		u.app.Warn(fmt.Errorf("this installation has stored no values; its objects tell them, but for %s, which have their defaults", strings.Join(u.installed.Untold, ", ")))
	}
	return u.installed.Given()
}

// run installs with these values, once it is known that nothing is in the way.
func (u *upgrade) run(ctx context.Context, given map[string]any) error {
	given, warnings, err := u.checkImage(given)
	if err != nil {
		return err
	}
	text, err := rendered(u.release, given)
	if err != nil {
		return err
	}
	next, err := charts.ReadText(u.release, text, given)
	if err != nil {
		return err
	}
	changes, err := u.changes(given, next)
	if err != nil {
		return err
	}
	if at := slices.IndexFunc(changes, func(change charts.Change) bool { return change.Path == "fullnameOverride" }); at >= 0 {
		return fmt.Errorf("%s: nothing was changed, since that makes a second installation beside %s; remove this one first: sluice uninstall --name %[2]s", changes[at], u.installed.Name)
	}
	prepared, err := u.applying.Prepare(ctx, text, namespaces(given))
	if err := errors.Join(u.refuse(ctx, changes), u.checkIdentity(ctx, next, text), err); err != nil {
		return fmt.Errorf("nothing was changed, since this is in the way:\n%w", err)
	}
	for _, change := range changes {
		if _, err := fmt.Fprintln(u.app.Stdout, change); err != nil {
			return err
		}
	}
	for _, taken := range prepared.Taken {
		if _, err := fmt.Fprintln(u.app.Stdout, "set back "+taken); err != nil {
			return err
		}
	}
	for _, left := range append(prepared.LeftOut, u.lacked(given)...) {
		if _, err := fmt.Fprintln(u.app.Stdout, "left out "+left); err != nil {
			return err
		}
	}
	if err := u.applying.Apply(ctx, prepared.Text); err != nil {
		return err
	}
	if u.installed.Service == "Helm" {
		u.app.Warn(fmt.Errorf("a release of Helm has these objects, too, and helm uninstall would remove them; let Helm forget it: kubectl -n %s delete secret -l owner=helm,name=%s", u.release.Namespace, u.release.Name))
	}
	for _, warning := range append(warnings, u.podImageWarnings(next)...) {
		u.app.Warn(warning)
	}
	_, err = fmt.Fprint(u.app.Stdout, mutatorSummary(next))
	return err
}

// lacked says what is left out because the cluster has no such kind.
func (u *upgrade) lacked(given map[string]any) (lines []string) {
	if policy, _ := given["admissionPolicy"].(map[string]any); policy["enabled"] == false {
		return nil
	}
	for _, kind := range u.release.Lacked {
		lines = append(lines, fmt.Sprintf("the %s, which takes Kubernetes 1.%d or later: while no server answers, no pod is changed", kind.Name, charts.Optional[kind]))
	}
	return lines
}

// namespaces are those of brokers: one may be gone, and its objects with it.
func namespaces(given map[string]any) (names []string) {
	identity, _ := given["identity"].(map[string]any)
	list, _ := identity["namespaces"].([]any)
	for _, each := range list {
		names = append(names, fmt.Sprint(each))
	}
	return names
}

// changes compares what is installed with the objects that are to be, in which given values
// have resulted.
func (u *upgrade) changes(given map[string]any, next charts.Installed) ([]charts.Change, error) {
	if u.installed.Name == "" {
		return nil, nil
	}
	var known map[string]any
	if u.stored != nil {
		known = u.stored.Given
	}
	before, err := u.installed.All(known)
	if err != nil {
		return nil, err
	}
	after, err := next.All(given)
	if err != nil {
		return nil, err
	}
	changes := charts.Changes(before, after)
	if (u.installed.Image == "" || next.Image == "") && stringAt(known, "image.tag") == stringAt(given, "image.tag") {
		// Only a Deployment shows the default tag; adding or removing one does not change it.
		changes = slices.DeleteFunc(changes, func(change charts.Change) bool { return change.Path == "image.tag" })
	}
	if u.installed.Version != next.Version {
		changes = slices.Insert(changes, 0, charts.Change{Path: "version", From: u.installed.Version, To: next.Version})
	}
	return changes, nil
}

// refuse says which changes take away what running brokers rely on.
func (u *upgrade) refuse(ctx context.Context, changes []charts.Change) error {
	var wrong []error
	for _, change := range changes {
		for _, gone := range change.Gone() {
			var namespace, then string
			var port int
			switch change.Path {
			case "settings.identity.ports":
				number, _ := gone.(float64)
				port, then = int(number), "the next pods would come without the mesh's identity, and the others refuse them"
			case "identity.namespaces":
				namespace, _ = gone.(string)
				then = "nobody would look after the Secret that they share with their proxies"
			default:
				continue
			}
			relying, err := u.applying.Relying(ctx, namespace, port)
			if err != nil {
				return err
			}
			if relying != "" {
				wrong = append(wrong, fmt.Errorf("%s: %v has to stay for %s; without it %s; docs/identity.md says how brokers go back", change.Path, gone, relying, then))
			}
		}
	}
	return errors.Join(wrong...)
}
