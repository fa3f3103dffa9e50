# Makes sluice inject a post-renderer for Helm 4. It runs the sluice on PATH. Helm appends
# --post-renderer-args to the arguments.
apiVersion: v1
type: postrenderer/v1
name: sluice
version: 0.1.0
sourceURL: https://github.com/sluice-dev/sluice
runtime: subprocess
runtimeConfig:
  platformCommand:
    - command: sluice
      args: [inject, "-"]
