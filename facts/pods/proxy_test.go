package pods

import (
	"testing"
	"time"
)

func day(year int, month time.Month, number int) time.Time {
	return time.Date(year, month, number, 0, 0, 0, 0, time.UTC)
}

func TestIstioAge(t *testing.T) {
	for _, test := range []struct {
		version string
		today   time.Time
		want    string
	}{
		{"", day(2026, time.December, 20), "unknown"},
		{"1.4.2", day(2026, time.December, 20), "resets"},
		{"1.4.3", day(2026, time.December, 20), "ended"},
		{"1.30.4", day(2026, time.December, 17), "supported"},
		{"1.30.4", day(2026, time.December, 20), "ended"},
		{"1.31.1", day(2026, time.December, 20), "supported"},
		{"1.31.1", day(2027, time.June, 1), "ended"},
		{"1.32.0", day(2027, time.June, 1), "supported"},
		{"1.32.0", day(2028, time.January, 1), "ended"},
		{"1.40.0", day(2028, time.January, 1), "supported"},
	} {
		if got := istioAge(test.version, test.today); got != test.want {
			t.Errorf("%q on %s: %s, want %s", test.version, test.today.Format(time.DateOnly), got, test.want)
		}
	}
}
