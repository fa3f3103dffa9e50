# Builds kube-apiserver, kube-controller-manager, etcd and kubectl from their Go modules, so that
# the tests need only a module proxy. Included by the root Makefile. envtest finds the binaries
# through KUBEBUILDER_ASSETS; if the caller sets it, they are not built.

GO ?= go

# Evaluated lazily, only for a build. go.mod is the only source of the versions.
kubernetes_version = $(shell $(GO) list -C test/kubernetes -m -f '{{.Version}}' k8s.io/kubernetes)
kubernetes_numbers = $(subst ., ,$(patsubst v%,%,$(kubernetes_version)))
kubernetes_ldflags = -s -w \
	-X k8s.io/component-base/version.gitVersion=$(kubernetes_version) \
	-X k8s.io/component-base/version.gitMajor=$(word 1,$(kubernetes_numbers)) \
	-X k8s.io/component-base/version.gitMinor=$(word 2,$(kubernetes_numbers))

asset_build = GOWORK=off CGO_ENABLED=0 $(GO) build
assets := $(addprefix bin/assets/,etcd kube-apiserver kube-controller-manager kubectl)

.PHONY: test-assets

# A sub-make inherits the default directory, which must not count as set by the caller.
ifeq ($(filter-out $(CURDIR)/bin/assets,$(KUBEBUILDER_ASSETS)),)
export KUBEBUILDER_ASSETS := $(CURDIR)/bin/assets
test-assets: $(assets) bin/assets/cert-manager
else
test-assets: bin/assets/cert-manager
endif

# Built with one command, because they share most packages. Without the version, API discovery
# would report v0.0.0.
bin/assets/kube-apiserver bin/assets/kube-controller-manager bin/assets/kubectl &: test/kubernetes/go.mod test/kubernetes/go.sum
	@mkdir -p bin/assets
	$(asset_build) -C test/kubernetes -ldflags '$(kubernetes_ldflags)' -o $(CURDIR)/bin/assets/ \
		k8s.io/kubernetes/cmd/kube-apiserver k8s.io/kubernetes/cmd/kube-controller-manager k8s.io/kubernetes/cmd/kubectl

bin/assets/etcd: test/etcd/go.mod test/etcd/go.sum
	@mkdir -p bin/assets
	$(asset_build) -C test/etcd -ldflags '-s -w' -o $(CURDIR)/$@ go.etcd.io/etcd/server/v3

# Also copies cert-manager's CRDs from its module.
bin/assets/cert-manager: test/certmanager/go.mod test/certmanager/go.sum $(filter-out %_test.go,$(wildcard test/certmanager/*.go))
	@mkdir -p bin/assets/cert-manager-kinds
	$(GO) -C test/certmanager mod download github.com/cert-manager/cert-manager
	install -m 644 "$$($(GO) list -C test/certmanager -m -f '{{.Dir}}' github.com/cert-manager/cert-manager)"/deploy/crds/cert-manager.io_*.yaml bin/assets/cert-manager-kinds/
	$(asset_build) -C test/certmanager -ldflags '-s -w' -o $(CURDIR)/$@ .
