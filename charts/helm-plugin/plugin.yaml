# Makes sluice inject a post-renderer for Helm 4. It runs the sluice on PATH. Helm appends
# --post-renderer-args to the arguments. Helm 3 rejects the fields that a post-renderer needs, so
# give Helm 4 its own HELM_DATA_HOME if you use both.
apiVersion: v1
type: postrenderer/v1
name: sluice
version: 0.4.0
sourceURL: https://github.com/sluice-dev/sluice
runtime: subprocess
runtimeConfig:
  platformCommand:
    - command: sluice
      args: [inject, "-"]
