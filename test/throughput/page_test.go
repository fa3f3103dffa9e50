package throughput

import (
	"strings"
	"testing"
)

// measured returns rounds with these rates for Kafka TLS, and constant rates for everything else.
func measured(rates ...float64) (rounds []Round) {
	for _, rate := range rates {
		round := Round{}
		for _, consuming := range []bool{false, true} {
			for batch, factor := range map[int]float64{Small: 1, Large: 3} {
				round[Series{Plaintext, batch, consuming}] = Figure{200 * factor, 5}
				round[Series{KafkaTLS, batch, consuming}] = Figure{rate * factor, 10}
				round[Series{Mesh, batch, consuming}] = Figure{140 * factor, 12}
			}
		}
		rounds = append(rounds, round)
	}
	return rounds
}

func TestRoundsAreColdUntilNothingRises(t *testing.T) {
	for _, test := range []struct {
		rates []float64
		cold  int
	}{
		{nil, 0},
		{[]float64{100}, 1},
		{[]float64{53, 106, 160}, 3},
		{[]float64{53, 106, 160, 168, 180}, 3},
		{[]float64{100, 90, 200}, 1},
		{[]float64{100, 150, 110, 160}, 2},
	} {
		if got := Cold(measured(test.rates...)); got != test.cold {
			t.Errorf("%v: %d are cold, want %d", test.rates, got, test.cold)
		}
	}
}

func TestPageMatchesTheFigures(t *testing.T) {
	for name, test := range map[string]struct {
		rounds []Round
		want   []string
	}{
		"slower": {measured(50, 160, 168, 170), []string{
			"With batches of 16 KiB, compared with Kafka's own TLS, the mesh transfers 0.83 times as much when producing, and 0.83 times as much when consuming.",
			"For a producer, the batch size matters more than the transport: in the mesh, batches of 256 KiB transfer 3.00 times as much as those of 16, and with small batches plaintext transfers 1.43 times as much as the mesh.",
			"Warm-up rounds discarded: 2.",
			"in the first round producers transferred 2.80 times as much through the mesh as over Kafka's TLS with large batches, and later 0.83 (0.82 to 0.83).",
			"| 16 KiB | Kafka's TLS 1.3, mutual, outside the mesh | 169.0 | 1.00 (1.00 to 1.00) | 10.0 |",
			"2 interleaved rounds; Kafka 4.3.1.",
		}},
		"the same": {measured(141, 139, 141), []string{"compared with Kafka's own TLS, the mesh transfers the same when producing, and the same when consuming."}},
	} {
		page := Page(test.rounds, Cold(test.rounds), "2", "4.3.1", 1000)
		for _, want := range test.want {
			if !strings.Contains(page, want) {
				t.Errorf("%s: %q is not in\n%s", name, want, page)
			}
		}
		if misleads := strings.Contains(page, "mislead"); misleads != (name == "slower") {
			t.Errorf("%s: it says %t that short measurements mislead", name, misleads)
		}
	}
}

func TestFeaturesAreComparedWithTheRowThatLacksThem(t *testing.T) {
	var rounds []Round
	for _, audited := range []float64{1, 72, 80} {
		round := Round{}
		for _, batch := range []int{Small, Large} {
			for transport, rate := range map[string]float64{Mesh: 100, Identity: 80, Audited: audited} {
				round[Series{transport, batch, false}], round[Series{transport, batch, true}] = Figure{rate, 1}, Figure{50, 1}
			}
		}
		rounds = append(rounds, round)
	}
	page := Page(rounds, 1, "2", "4.3.1", 1000)
	for text, want := range map[string]bool{
		"| 16 KiB | mesh identity and ACLs | 80.0 | not measured |":                                                true,
		"| mesh identity to the mesh without it | 16 KiB | 0.80 (0.80 to 0.80) | no | 1.00 (1.00 to 1.00) | yes |": true,
		"| metrics and the audit log to mesh identity | 256 KiB | 0.95 (0.90 to 1.00) | the rounds disagree |":     true,
		Plaintext: false, "NaN": false, "Inf": false,
	} {
		if strings.Contains(page, text) != want {
			t.Errorf("want %t for %q in\n%s", want, text, page)
		}
	}
}
