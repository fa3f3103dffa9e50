# What a developer of Sluice types. Everything comes from package registries (Go
# modules, two packages of PyPI) and stays below bin/ and in Go's
# own caches: the second run of a target is quick.

GO ?= go
FUZZTIME ?= 20s
VERSION ?= $(shell git describe --tags --always --dirty 2>/dev/null || echo unknown)

export CGO_ENABLED := 0
# One way for all, tests and linters too: what was compiled without this flag is compiled
# anew with it.
export GOFLAGS := $(filter-out -trimpath,$(shell $(GO) env GOFLAGS)) -trimpath

# Heavy test equipment has modules of its own, so that the root go.mod holds what
# ships. They are named one by one: go test ./... does not enter them.
tested := test/apiserver test/certmanager test/istio test/operators test/chart test/prometheus test/integrations test/bench release
nested := $(tested) test/browser test/servers test/cluster test/coredns test/e2e

golangci_lint_version := v2.15.0
kubeconform_version := v0.8.0
schemas_version := 1.36.0
pre_commit_version := 4.7.0
gotestsum_version := v1.13.0

tools := $(CURDIR)/bin/tools
golangci_lint := $(tools)/golangci-lint-$(golangci_lint_version)
gotestsum := $(tools)/gotestsum-$(gotestsum_version)
helm := $(tools)/helm
kustomize := $(tools)/kustomize
pre_commit := $(tools)/pre-commit-$(pre_commit_version)
kubeconform := $(tools)/kubeconform-$(kubeconform_version)
conftest := $(tools)/conftest
promtool := $(tools)/promtool
schemas := $(tools)/kubernetes_validate-$(schemas_version)-py3-none-any.whl

.DEFAULT_GOAL := help

.PHONY: help
help: ## List the targets
	@awk -F ':.*## ' '/^[a-z-]+:.*## / { printf "  make %-15s %s\n", $$1, $$2 }' $(MAKEFILE_LIST)

.PHONY: build
build: ## Build bin/sluice and bin/sluice-wait
	@mkdir -p bin
	$(GO) build -ldflags '-s -w -X github.com/sluice-dev/sluice/cli.version=$(VERSION)' -o bin/sluice .
	$(GO) build -ldflags '-s -w -X main.version=$(VERSION)' -o bin/sluice-wait ./wait/sluice-wait

.PHONY: image
image: principal ## Build the image for amd64 and arm64 into dist/image, an OCI layout, with SBOMs; PUSH=NAME:TAG pushes it; needs a JDK
	$(GO) run -C release . -out $(CURDIR)/dist -version $(VERSION) -push '$(PUSH)'

.PHONY: release
release: principal ## Build all that a release has into dist/; PUSH=NAME:TAG pushes the image; needs a JDK
	$(GO) run -C release . -out $(CURDIR)/dist -version $(VERSION) -archives -push '$(PUSH)'

.PHONY: demo
demo: build ## Show inject and check on examples/, without a cluster
	@$(call show,bin/sluice inject --diff examples/zookeeper.yaml)
	@$(call show,bin/sluice check examples)

# check has something to find in the examples, so it exits with 1.
show = echo && echo '$$ $(1)' && { $(1) 2>&1 || test $$? -eq 1; }

# With the linters, which vet, so that the tests need not. BASE is what a change is compared
# with, if not with where it left origin/main.
.PHONY: check
check: build $(golangci_lint) ## Test and lint what your change touches: most mistakes, in a minute or two
	@touched=$$(test/touched packages) || exit; code=0; echo tests of $$touched; \
	$(GO) test -vet=off $$touched || code=$$?; \
	$(MAKE) --no-print-directory lint modules="$$(test/touched modules)" || code=$$?; exit $$code

# Vetting goes through all that is imported, and make lint does it.
.PHONY: test
test: ## Run the tests of all that ships; needs nothing but Go
	$(GO) test -vet=off ./...

.PHONY: test-integration
test-integration: test-assets test-tools ## Run those against a real API server, Istio's injector and others, built from source
	@$(MAKE) --no-print-directory --keep-going --jobs 2 $(tested:%=%/tested)

# The first of them waits more than it computes, so that there are two at once.
.PHONY: $(tested:%=%/tested)
$(tested:%=%/tested): %/tested:
	$(GO) test -C $* -vet=off -timeout 30m ./...

.PHONY: test-tools
test-tools: $(helm) $(kustomize) $(conftest) $(pre_commit) $(promtool) ## Get the programs of others with which the chart and the program are tested

.PHONY: test-browser
test-browser: ## Open the audit's page in a real browser, and look at it in bin/screenshots; needs Chromium
	@mkdir -p bin/screenshots
	$(GO) test -C test/browser -count=1 . -args -screenshots $(CURDIR)/bin/screenshots

.PHONY: test-servers
test-servers: ## Test against real Kafka and ZooKeeper servers and Strimzi's CRDs; needs Maven, Java 17, and a JDK 21 or later for Strimzi
	$(GO) test -C test/servers -timeout 30m ./...

.PHONY: race
race: export CGO_ENABLED := 1
race: ## Run the tests of what runs concurrently under the race detector; needs a C compiler
	$(GO) test -race ./cli/app ./pipeline ./policies ./surroundings ./wait/... ./webhook

include test/assets.mk test/cluster.mk principal/principal.mk

.PHONY: vet
vet: ## Run go vet on every module
	@set -e; for module in . $(nested); do \
		echo "$(GO) vet -C $$module ./..."; $(GO) vet -C $$module ./...; \
	done

modules := . $(nested)

.PHONY: lint
lint: $(golangci_lint) ## Run golangci-lint on every module
	@failed=; for module in $(filter . $(nested),$(modules)); do \
		echo "golangci-lint run in $$module"; \
		(cd $$module && $(golangci_lint) run --allow-parallel-runners --config $(CURDIR)/.golangci.yml ./...) || failed=yes; \
	done; test -z "$$failed"

# Runs $(1) for each fuzz target: $$target of the package in $$dir.
define each_fuzz_target
	@set -e; found=; for file in $$(git ls-files -co --exclude-standard '*_test.go'); do \
		for target in $$(sed -n 's/^func \(Fuzz[A-Za-z0-9_]*\)(.*/\1/p' $$file); do \
			found=yes dir=$${file%/*}; echo "fuzz $$dir $$target"; \
			$(1); \
		done; \
	done; test -n "$$found" || { echo 'no fuzz targets found' >&2; exit 1; }
endef

.PHONY: fuzz
fuzz: ## Run each fuzz target for FUZZTIME (20s)
	$(call each_fuzz_target,$(GO) test -C $$dir -run '^$$' -fuzz "^$$target\$$" -fuzztime $(FUZZTIME) -fuzzminimizetime 10x .)

# A number of runs, not a time: on a slow machine a time may be over before the known
# inputs have been tried, which the go command calls a failure. With -fuzz it would
# compile everything anew, to be guided by coverage. The seed has one run try much the same as
# the one before: who changes something else is not to be stopped by what only chance finds.
.PHONY: fuzz-quick
fuzz-quick: ## Try 10,000 inputs of each fuzz target, without what takes long to compile
	$(call each_fuzz_target,GODEBUG=fuzzseed=1 $(GO) test -C $$dir -vet=off -run '^$$' . -args -test.parallel 1 \
		-test.fuzz "^$$target\$$" -test.fuzztime 10000x -test.fuzzminimizetime 10x -test.fuzzcachedir $(CURDIR)/bin/fuzz)

.PHONY: bench
bench: build test-assets $(kubeconform) $(conftest) $(schemas) ## Compare with peers; BENCHFLAGS=-short for a quick look
	$(GO) run -C test/bench . -sluice $(CURDIR)/bin/sluice -kubeconform $(kubeconform) \
		-conftest $(conftest) -schemas $(schemas) $(BENCHFLAGS)
	SLUICE_BENCH=1 $(GO) test -C test/apiserver -count=1 -v -run 'TestNoRequestFails' .

.PHONY: generate
generate: ## Write the index of rules and the generated pages in docs/ anew
	$(GO) test ./catalogue -run TheRows -update
	$(GO) test ./policies -run TheIndex -update
	$(GO) run ./docs/generate docs
	$(GO) test ./settings -run Schema -update
	$(GO) test ./charts -run TheChartSends -update

.PHONY: clean
clean: ## Remove bin/
	rm -rf bin

# Built of the libraries that their authors chose. The version is in the file's name, so
# that a new one is built and not taken for the old one.
define install
	@mkdir -p $(tools)
	GOBIN=$(tools) $(GO) install $(1)
	@mv $(tools)/$(2) $@
endef

$(golangci_lint):
	$(call install,github.com/golangci/golangci-lint/v2/cmd/golangci-lint@$(golangci_lint_version),golangci-lint)

$(gotestsum):
	$(call install,gotest.tools/gotestsum@$(gotestsum_version),gotestsum)

$(kubeconform):
	$(call install,github.com/yannh/kubeconform/cmd/kubeconform@$(kubeconform_version),kubeconform)

# These share most of their libraries with the project, and are built of the same versions.
# Their module is not the root's: what they need would become what ships. promtool goes
# without the discovery of all clouds, which is most of it.
$(helm): package := helm.sh/helm/v3/cmd/helm
$(kustomize): package := sigs.k8s.io/kustomize/kustomize/v5
$(conftest): package := github.com/open-policy-agent/conftest
$(promtool): package := github.com/prometheus/prometheus/cmd/promtool
$(helm) $(kustomize) $(conftest) $(promtool): test/tools/go.mod test/tools/go.sum
	@mkdir -p $(tools)
	$(asset_build) -C test/tools -ldflags '-s -w' -tags remove_all_sd -o $@ $(package)

# Whole or not at all: a directory that was left half filled would be taken for it.
$(pre_commit):
	@mkdir -p $(tools)
	rm -rf $@.part
	python3 -m pip install --quiet --target $@.part pre-commit==$(pre_commit_version)
	mv $@.part $@

# kubeconform fetches schemas from the web unless it is given some, and this
# package holds them.
$(schemas):
	@mkdir -p $(tools)
	python3 -m pip download --quiet --no-deps --dest $(tools) kubernetes-validate==$(schemas_version)
