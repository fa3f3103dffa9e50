# Strict where a linter finds bugs or keeps the shape of the project, silent where
# it only has a taste. CONTRIBUTING.md says how to run it.
version: "2"

linters:
  default: standard # errcheck, govet, ineffassign, staticcheck, unused
  enable:
    # Errors and contexts that get lost.
    - bodyclose
    - containedctx
    - durationcheck
    - errname
    - errorlint
    - fatcontext
    - nilerr
    - nilnesserr
    - noctx
    # Values that are not what they seem.
    - asasalint
    - bidichk
    - copyloopvar
    - exhaustive
    - gocheckcompilerdirectives
    - gosec
    - makezero
    - musttag
    - reassign
    - recvcheck
    - unparam
    - wastedassign
    # The language and library of today.
    - intrange
    - mirror
    - modernize
    - perfsprint
    - usestdlibvars
    - usetesting
    # What a reader stumbles over.
    - dupword
    - gochecknoinits
    - gocognit
    - gocritic
    - godox
    - misspell
    - nakedret
    - nolintlint
    - predeclared
    - revive
    - unconvert
    - tparallel
    # The shape.
    - depguard

  settings:
    depguard:
      rules:
        # Either makes the program a sixth larger: it may call any method by its name, so that none
        # can be left out.
        templates:
          files: ["$all", "!${config-path}/test/**/*.go", "!$test"]
          deny:
            - { pkg: html/template, desc: use github.com/DataDog/datadog-agent/pkg/template/html }
            - { pkg: text/template, desc: use github.com/DataDog/datadog-agent/pkg/template/text }
        # The rooms of docs/architecture.md: a package knows those before it.
        alone:
          files: ["${config-path}/access/*.go", "${config-path}/certs/*.go", "${config-path}/document/*.go", "${config-path}/verdict/*.go", "!$test"]
          list-mode: lax
          allow: [github.com/sluice-dev/sluice/internal/kube]
          deny:
            - { pkg: github.com/sluice-dev/sluice, desc: this package knows no other one of ours }
        surroundings:
          files: ["${config-path}/surroundings/**/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/catalogue, desc: what lies around an object knows nothing of what runs in it }
            - { pkg: github.com/sluice-dev/sluice/mesh, desc: what lies around an object knows nothing of what runs in it }
            - { pkg: github.com/sluice-dev/sluice/script, desc: what lies around an object knows nothing of what runs in it }
            - { pkg: github.com/sluice-dev/sluice/workload, desc: what lies around an object knows nothing of what runs in it }
            - { pkg: github.com/sluice-dev/sluice/operators, desc: what lies around an object knows nothing of what runs in it }
        catalogue:
          files: ["${config-path}/catalogue/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/mesh, desc: the catalogue knows rows, and no pod }
            - { pkg: github.com/sluice-dev/sluice/script, desc: the catalogue knows rows, and no pod }
            - { pkg: github.com/sluice-dev/sluice/surroundings, desc: the catalogue knows rows, and no pod }
            - { pkg: github.com/sluice-dev/sluice/workload, desc: the catalogue knows rows, and no pod }
            - { pkg: github.com/sluice-dev/sluice/operators, desc: the catalogue knows rows, and no pod }
        script:
          files: ["${config-path}/script/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/catalogue, desc: a script knows shells and files; what an image does it asks an interface }
            - { pkg: github.com/sluice-dev/sluice/mesh, desc: a script knows shells and files; what an image does it asks an interface }
            - { pkg: github.com/sluice-dev/sluice/workload, desc: a script knows shells and files; what an image does it asks an interface }
            - { pkg: github.com/sluice-dev/sluice/operators, desc: a script knows shells and files; what an image does it asks an interface }
        mesh:
          files: ["${config-path}/mesh/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/script, desc: what the mesh does to a pod depends on no process in it }
            - { pkg: github.com/sluice-dev/sluice/workload, desc: what the mesh does to a pod depends on no process in it }
            - { pkg: github.com/sluice-dev/sluice/operators, desc: what the mesh does to a pod depends on no process in it }
        workload:
          files: ["${config-path}/workload/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/operators, desc: an operator's resource describes a workload, and not the other way round }
        judgement:
          files: ["${config-path}/{catalogue,mesh,operators,script,surroundings,workload}/**/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/facts, desc: what is there comes before what is thought of it }
            - { pkg: github.com/sluice-dev/sluice/policies, desc: what is there comes before what is thought of it }
            - { pkg: github.com/sluice-dev/sluice/companions, desc: what is there comes before what is thought of it }
            - { pkg: github.com/sluice-dev/sluice/mutators, desc: what is there comes before what is thought of it }
            - { pkg: github.com/sluice-dev/sluice/settings, desc: what is there comes before what is thought of it }
        links:
          files: ["${config-path}/links/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/facts, desc: whether two pods can connect depends on no rule }
            - { pkg: github.com/sluice-dev/sluice/policies, desc: whether two pods can connect depends on no rule }
            - { pkg: github.com/sluice-dev/sluice/companions, desc: whether two pods can connect depends on no rule }
            - { pkg: github.com/sluice-dev/sluice/mutators, desc: whether two pods can connect depends on no rule }
        facts:
          files: ["${config-path}/facts/**/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/policies, desc: rules read facts, and facts know no rule }
            - { pkg: github.com/sluice-dev/sluice/companions, desc: rules read facts, and facts know no rule }
            - { pkg: github.com/sluice-dev/sluice/mutators, desc: rules read facts, and facts know no rule }
        doors:
          files: ["${config-path}/{catalogue,companions,document,facts,links,mesh,mutators,operators,pipeline,policies,script,settings,surroundings,verdict,workload}/**/*.go", "!$test"]
          deny:
            - { pkg: github.com/sluice-dev/sluice/cli, desc: nobody imports a door }
            - { pkg: github.com/sluice-dev/sluice/webhook, desc: nobody imports a door }
            - { pkg: github.com/sluice-dev/sluice/audit, desc: nobody imports a door }
            - { pkg: github.com/sluice-dev/sluice/report, desc: only the command line writes reports }
            - { pkg: github.com/sluice-dev/sluice/pipeline, desc: only the doors know the pipeline }
        libraries:
          files: ["!$test"]
          deny:
            - { pkg: gopkg.in/yaml.v2, desc: use go.yaml.in/yaml/v4 }
            - { pkg: gopkg.in/yaml.v3, desc: use go.yaml.in/yaml/v4 }
            - { pkg: github.com/open-policy-agent/opa/rego, desc: use the v1 packages }
            - { pkg: k8s.io/client-go/kubernetes, desc: "typed clients cost 15 MB and start-up time; decode into our own tree" }
    errcheck:
      exclude-functions:
        # Cannot fail, or keep the error until they are flushed.
        - fmt.Fprint(*strings.Builder)
        - fmt.Fprintf(*strings.Builder)
        - fmt.Fprintln(*strings.Builder)
        - fmt.Fprintf(*bytes.Buffer)
        - fmt.Fprintf(*text/tabwriter.Writer)
        - fmt.Fprintln(*text/tabwriter.Writer)
    exhaustive:
      default-signifies-exhaustive: true
      ignore-types: # compared with characters, as its documentation says
        - .*jsontext\.Kind
    gocognit:
      min-complexity: 25
    gocritic:
      enabled-tags: [diagnostic, performance]
      settings:
        hugeParam:
          sizeThreshold: 512
        rangeValCopy:
          sizeThreshold: 512
    gosec:
      excludes:
        - G104 # errcheck says it better
        - G115 # cannot see bounds that were checked before
        # Reading and writing files that the user names is what the commands are for;
        # benchmarks and tests start the programs they are given.
        - G204
        - G304
        - G703
        # Manifests, reports and pages are no secrets.
        - G301
        - G306
    govet:
      enable-all: true
      disable:
        - fieldalignment # order is for readers
        - shadow # err in an inner scope is idiomatic
    revive:
      rules:
        - name: blank-imports
        - name: context-as-argument
        - name: context-keys-type
        - name: dot-imports
        - name: early-return
        - name: error-naming
        - name: error-return
        - name: error-strings
        - name: exported
        - name: import-shadowing
          disabled: true
        - name: increment-decrement
        - name: indent-error-flow
        - name: package-comments
        - name: range
        - name: receiver-naming
        - name: redefines-builtin-id
        - name: superfluous-else
        - name: time-naming
        - name: unexported-return
        - name: unreachable-code
        - name: unused-parameter
        - name: var-declaration
    nolintlint:
      require-explanation: true
      require-specific: true

  exclusions:
    generated: strict
    rules:
      - path: _test\.go
        linters: [gosec, noctx, gocognit, unparam, errcheck]
      - path: _test\.go
        linters: [gocritic]
        text: "(hugeParam|rangeValCopy|builtinShadow)"

formatters:
  enable:
    - gofmt
    - goimports
  settings:
    goimports:
      local-prefixes: [github.com/sluice-dev/sluice]

issues:
  max-issues-per-linter: 0
  max-same-issues: 0
