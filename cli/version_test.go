package cli

import (
	"testing"

	"github.com/sluice-dev/sluice/internal/findings"
)

func TestReleasedVersionPattern(t *testing.T) {
	for version, want := range map[string]bool{
		"v0.2.0": true, "0.2.0": true, "v1.0.0-rc.1": true, "": false, "unknown": false, "17da0d7": false, "v0.2.0-3-g17da0d7": false, "v0.2.0-dirty": false,
	} {
		if released.MatchString(version) != want {
			t.Errorf("%q is a release: %t", version, !want)
		}
	}
}

func TestImageTag(t *testing.T) {
	for version, want := range map[string]string{
		"v0.2.0": "v0.2.0", "17da0d7-dirty": "17da0d7-dirty", "v0.2.0+dirty": "v0.2.0-dirty", "(devel)": "devel",
	} {
		if got := imageTag(version); got != want {
			t.Errorf("imageTag(%q) = %q, want %q", version, got, want)
		}
	}
}

func TestADevelopmentBuildIsNamedAfterTheNextReleaseAndItsCommit(t *testing.T) {
	const next, commit = "v" + findings.Version + "-dev", "0123456789abcdef0123456789abcdef01234567"
	for _, test := range []struct {
		build        build
		module, want string
	}{
		{build{}, "v1.2.3", "v1.2.3"},
		{build{}, "(devel)", next},
		{build{}, "v0.0.0-20261227134000-0123456789ab", next + "-0123456789ab"},
		{build{Commit: commit}, "v1.0.0-rc.1.0.20261227134000-0123456789ab", next + "-0123456789ab"},
		{build{Commit: commit, Modified: true}, "v1.2.3+dirty", next + "-0123456789ab-dirty"},
	} {
		got := test.build.name(test.module)
		if got != test.want || released.MatchString(got) != (got == test.module) {
			t.Errorf("%s is named %s, want %s", test.module, got, test.want)
		}
	}
}
