package settings_test

import (
	"fmt"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/settings"
)

// customEntry is a valid custom entry, which starts on line 2.
const customEntry = `distributions:
  - name: ours
    title: Ours
    product: kafka
    images: [{repository: team/ours}]
    starts: [{program: start-kafka.sh, anywhere: true}]
    serviceLinks: ignored
`

func TestEntryErrorsHavePositions(t *testing.T) {
	if _, err := settings.Parse([]byte(customEntry), "s.yaml", pipeline.Names()); err != nil {
		t.Fatalf("a valid entry: %v", err)
	}
	many := func(what string, count int) string { return strings.TrimSuffix(strings.Repeat(what+", ", count), ", ") }
	for _, test := range []struct{ name, from, to, want string }{
		{"not a list", customEntry, "distributions: {name: ours}", `s.yaml:1:16: distributions must be a list of entries`},
		{"an unknown key", "title: Ours", "titel: Ours", `s.yaml:3:5: `},
		{"a non-string title", "title: Ours", "title: [x]", `s.yaml:3:12: `},
		{"no title", "    title: Ours\n", "", `s.yaml:2:5: name and title are required`},
		{"an unknown product", "product: kafka", "product: pulsar", `s.yaml:4:14: product: "pulsar" is not one of`},
		{"the reserved product any", "product: kafka", "product: any", `product: an entry for any is matched only by annotation`},
		{"the name of a built-in entry", "name: ours", "name: bitnami-kafka", `s.yaml:2:11: name: "bitnami-kafka" is a built-in entry`},
		{"a duplicate name", customEntry, customEntry + strings.TrimPrefix(customEntry, "distributions:\n"), `s.yaml:8:11: name: "ours" is already used by an earlier entry`},
		{"an invalid repository", "team/ours", "'team/o\"urs'", `s.yaml:5:27: images[0].repository: "team/o\"urs" is not a repository`},
		{"a repository without literal text", "team/ours", "'team/*'", `s.yaml:5:14: images[0]: repository: the last component of "team/*" must contain literal text`},
		{"an invalid program", "start-kafka.sh", "'start kafka'", `s.yaml:6:14: starts[0]: "start kafka" is neither a program`},
		{"an anywhere program without a Kafka-related name", "start-kafka.sh", "run.sh", `s.yaml:6:14: starts[0]: anywhere requires a program whose name contains one of `},
		{"an unknown serviceLinks value", "ignored", "maybe", `s.yaml:7:19: serviceLinks: "maybe" is not one of`},
		{"too many entries", customEntry, "distributions: [" + many("{}", 65) + "]", `s.yaml:1:16: too many entries: 65, the limit is 64`},
		{"too many images", "[{repository: team/ours}]", "[" + many("{repository: team/ours}", 33) + "]", `s.yaml:2:3: the entries may have at most 32 images`},
		{"too many wildcards", "team/ours", "'a*b*c*/ours*x'", `s.yaml:5:27: images[0].repository: at most 3 wildcards are allowed`},
		{"an invalid regular expression", "serviceLinks", "version: {tags: ['(']}\n    serviceLinks", `s.yaml:7:21: version.tags: "("`},
	} {
		t.Run(test.name, func(t *testing.T) {
			_, err := settings.Parse([]byte(strings.Replace(customEntry, test.from, test.to, 1)), "s.yaml", pipeline.Names())
			if err == nil || !strings.Contains(err.Error(), test.want) {
				t.Errorf("got  %v\nwant %s", err, test.want)
			}
		})
	}
}

func TestAllEntryErrorsAreReported(t *testing.T) {
	text := strings.NewReplacer("product: kafka", "product: pulsar", "ignored", "maybe").Replace(customEntry)
	_, err := settings.Parse([]byte(text), "s.yaml", pipeline.Names())
	for _, at := range []string{"s.yaml:4:14", "s.yaml:7:19"} {
		if err == nil || !strings.Contains(fmt.Sprint(err), at) {
			t.Errorf("nothing about %s in %v", at, err)
		}
	}
}
