package rolesconfig

import (
	"context"
	"path"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// FileOf reports whether a pod runs the Roles controller. text is its config file, or "" if that is unknown.
func FileOf(ctx context.Context, state surroundings.Surroundings, pod *document.Node, namespace string) (text string, runs bool) {
	for _, container := range pod.At("spec", "containers").Items() {
		args := container.Get("args").Items()
		if len(args) < 2 || args[0].Text() != "rbac-sync" {
			continue
		}
		for _, arg := range args {
			if file, ok := strings.CutPrefix(arg.Text(), "--config="); ok {
				return mountedText(ctx, state, pod, container, namespace, file), true
			}
		}
	}
	return "", false
}

// mountedText returns the content of a file in a ConfigMap volume, or "" if it is unknown.
func mountedText(ctx context.Context, state surroundings.Surroundings, pod, container *document.Node, namespace, file string) string {
	for _, mount := range container.Get("volumeMounts").Items() {
		for _, volume := range pod.At("spec", "volumes").Items() {
			name := volume.At("configMap", "name").Text()
			if name == "" || volume.Get("name").Text() != mount.Get("name").Text() || path.Clean(mount.Get("mountPath").Text()) != path.Dir(file) {
				continue
			}
			found, _ := state.ConfigMap(ctx, namespace, name)
			return found.Data[path.Base(file)].Value
		}
	}
	return ""
}
