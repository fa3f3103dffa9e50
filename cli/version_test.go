package cli

import "testing"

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
