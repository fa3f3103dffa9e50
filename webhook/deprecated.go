package webhook

import (
	"context"
	"time"

	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/ops/install"
)

// Installer applies and removes the objects of an installation.
//
// Deprecated: Run sluice install and sluice uninstall, or call cli.Run.
type Installer = install.Installer

// Prepared is the result of an Installer's preflight check.
//
// Deprecated: See [Installer].
type Prepared = install.Prepared

// Verified is the result of [Verify].
//
// Deprecated: See [Verify].
type Verified = install.Verified

// NewInstaller connects to the cluster. kinds lists the kinds of an installation in install
// order, and report is called once per object with what happened to it.
//
// Deprecated: See [Installer].
func NewInstaller(ctx context.Context, cluster Cluster, kinds []schema.GroupVersionKind, report func(what string) error) (*Installer, error) {
	return install.New(ctx, cluster, kinds, report)
}

// Verify creates a ZooKeeper pod in a dry run and returns what Sluice did to it, retrying for
// up to wait.
//
// Deprecated: Run sluice verify, or call cli.Run.
func Verify(ctx context.Context, cluster Cluster, namespace string, wait time.Duration) (Verified, error) {
	return install.Verify(ctx, cluster, namespace, wait)
}

// ClientConfig loads a kubeconfig file. An empty path means $KUBECONFIG, ~/.kube/config or the
// in-cluster config.
//
// Deprecated: Use the Config method of [Cluster].
func ClientConfig(kubeconfig string) (*rest.Config, error) {
	return Cluster{Kubeconfig: kubeconfig}.Config()
}
