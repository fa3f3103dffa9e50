package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

var (
	chartVersion = regexp.MustCompile(`(?m)^version: (.*)$`)
	appVersion   = regexp.MustCompile(`(?m)^appVersion: (.*)$`)
	semantic     = regexp.MustCompile(`^(v?\d+\.\d+\.\d+)(-[0-9A-Za-z.-]+)?$`)
	// imageTag matches a tag that registries accept.
	imageTag = regexp.MustCompile(`^\w[\w.-]{0,127}$`)
)

// checkVersion returns an error unless the version is that of the source, which the chart has, or a
// prerelease of it. An image alone may also have a name that is no version, such as dev.
func (r *release) checkVersion() error {
	if !imageTag.MatchString(r.about.Version) {
		return fmt.Errorf("-version %q is not a valid image tag", r.about.Version)
	}
	about, err := os.ReadFile(filepath.Join(r.root, "charts", "sluice", "Chart.yaml"))
	if err != nil {
		return err
	}
	source := appVersion.FindSubmatch(about)
	if source == nil {
		return errors.New("the chart has no appVersion; run make generate")
	}
	given := semantic.FindStringSubmatch(r.about.Version)
	if given == nil && !r.archives || len(given) > 1 && given[1] == string(source[1]) {
		return nil
	}
	return fmt.Errorf("cannot release %s from the source of %s; use that tag, or change internal/findings/versions.go and run make generate", r.about.Version, source[1])
}

// isDevelopment reports whether the version is one that the Makefile gives a commit without a tag.
func (r *release) isDevelopment() bool { return strings.Contains(r.about.Version, "-dev-") }
