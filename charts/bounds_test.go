package charts

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
)

// The webhook does not start with invalid settings, so the chart must reject them first.
func TestChartAndWebhookRejectSameDistributions(t *testing.T) {
	row := func(name, images, starts string) string {
		return fmt.Sprintf("{name: %s, title: R, product: kafka, images: [%s], starts: [%s], serviceLinks: ignored}", name, images, starts)
	}
	many := func(count int, each string) string { return strings.TrimSuffix(strings.Repeat(each+", ", count), ", ") }
	const image, start = "{repository: team/ours}", "{program: start-ours.sh}"
	rows := make([]string, 65)
	for i := range rows {
		rows[i] = row(fmt.Sprintf("r%d", i), "", "{program: start-kafka.sh, anywhere: true}")
	}
	for _, test := range []struct {
		name, rows string
		valid      bool
	}{
		{"one entry", row("r", image, start), true},
		{"32 images", row("r", many(32, image), start), true},
		{"33 images", row("r", many(33, image), start), false},
		{"32 images in two entries", row("r", many(16, image), start) + ", " + row("s", many(16, image), start), true},
		{"33 images in two entries", row("r", many(16, image), start) + ", " + row("s", many(17, image), start), false},
		{"64 starts", row("r", image, many(64, start)), true},
		{"65 starts", row("r", image, many(65, start)), false},
		{"65 starts in two entries", row("r", image, many(32, start)) + ", " + row("s", image, many(33, start)), false},
		{"3 wildcards", row("r", "{repository: 'a*b*c/ours*x'}", start), true},
		{"4 wildcards", row("r", "{repository: 'a*b*c*/ours*x'}", start), false},
		{"a name twice", row("r", image, start) + ", " + row("r", image, start), false},
		{"a name that is a prefix of another", row("r", image, start) + ", " + row("rr", image, start), true},
		{"64 entries", strings.Join(rows[:64], ", "), true},
		{"65 entries", strings.Join(rows, ", "), false},
		{"an unknown product", strings.Replace(row("r", image, start), "kafka", "pulsar", 1), false},
		{"the product of private images", strings.Replace(row("r", image, start), "kafka", "any", 1), false},
		{"an unknown serviceLinks value", strings.Replace(row("r", image, start), "ignored", "maybe", 1), false},
		{"a start that is a program and a class", row("r", image, "{program: start-ours.sh, class: a.B}"), false},
		{"a start without a program or class", row("r", image, "{anywhere: true}"), false},
		{"no title", strings.Replace(row("r", image, start), "title: R", "title: ''", 1), false},
	} {
		t.Run(test.name, func(t *testing.T) {
			text := "distributions: [" + test.rows + "]"
			if _, err := settings.Parse([]byte(text), "settings.yaml", pipeline.Names()); (err == nil) != test.valid {
				t.Errorf("the webhook returned %v", err)
			}
			if _, err := Render(release, valuesOf(t, "{settings: {"+text+"}}")); (err == nil) != test.valid {
				t.Errorf("the chart returned %v", err)
			}
		})
	}
}
