# See docs/files.md for an example.
name: Sluice
description: Check Kafka and ZooKeeper manifests for misconfigurations in an Istio mesh
branding: {icon: filter, color: blue}
inputs:
  files:
    description: Files and directories to check, one per line
    required: true
  context:
    description: Files with cluster state, such as Namespaces and Istio's ConfigMap, one per line
    default: ""
  complete:
    description: Whether the files and context are complete (true or false); if so, missing companion objects are reported
    default: "false"
  settings:
    description: Settings file
    default: ""
  fail-on:
    description: Lowest severity that fails the job (error, warning, info or never)
    default: error
  sarif:
    description: SARIF file to write for code scanning, if any
    default: ""
runs:
  using: composite
  steps:
    - uses: actions/setup-go@v5
      with:
        go-version-file: ${{ github.action_path }}/go.mod
        cache-dependency-path: ${{ github.action_path }}/go.sum
    - name: Build Sluice
      shell: bash
      run: go build -C "$GITHUB_ACTION_PATH" -trimpath -o "$RUNNER_TEMP/sluice" .
    - name: Check
      shell: bash
      env:
        FILES: ${{ inputs.files }}
        CONTEXT: ${{ inputs.context }}
        COMPLETE: ${{ inputs.complete }}
        SETTINGS: ${{ inputs.settings }}
        FAIL_ON: ${{ inputs.fail-on }}
        SARIF: ${{ inputs.sarif }}
      run: |
        flags=(--fail-on "$FAIL_ON" --complete="$COMPLETE" -o github -o "markdown=$GITHUB_STEP_SUMMARY")
        if [ -n "$SETTINGS" ]; then flags+=(--settings "$SETTINGS"); fi
        if [ -n "$SARIF" ]; then flags+=(-o "sarif=$SARIF"); fi
        files=()
        while IFS= read -r line; do if [ -n "$line" ]; then files+=("$line"); fi; done <<<"$FILES"
        while IFS= read -r line; do if [ -n "$line" ]; then flags+=(--context-file "$line"); fi; done <<<"$CONTEXT"
        "$RUNNER_TEMP/sluice" check "${flags[@]}" -- "${files[@]}"
