# The modules in test/ are left out, because they pin the versions that Sluice is tested against.
version: 2
updates:
  - package-ecosystem: gomod
    directories: [/, /release]
    schedule: {interval: weekly}
    groups:
      go:
        patterns: ["*"]
        update-types: [minor, patch]
  - package-ecosystem: github-actions
    directory: /
    schedule: {interval: monthly}
    groups:
      actions:
        patterns: ["*"]
