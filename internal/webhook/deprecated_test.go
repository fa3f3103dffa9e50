package webhook

import (
	"testing"

	"github.com/sluice-dev/sluice/settings"
)

func TestDeprecatedOptionsStillApply(t *testing.T) {
	shadow := settings.Default()
	shadow.Mode = settings.Shadow
	old := &Options{Kubeconfig: "old", Settings: shadow}
	if got := old.cluster().Kubeconfig; got != "old" {
		t.Errorf("kubeconfig = %q, want the deprecated field", got)
	}
	if got := old.fixedSettings().Mode; got != settings.Shadow {
		t.Errorf("mode = %q, want that of the deprecated field", got)
	}

	current := &Options{Kubeconfig: "old", Cluster: Cluster{Kubeconfig: "new"}}
	if got := current.cluster().Kubeconfig; got != "new" {
		t.Errorf("kubeconfig = %q, want Cluster to take precedence", got)
	}
	if got := current.fixedSettings().Mode; got != settings.Enforce {
		t.Errorf("mode = %q, want the default", got)
	}
}
