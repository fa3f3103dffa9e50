// Package throughput summarizes throughput measurements of the transports between a client and a
// broker.
package throughput

import (
	"fmt"
	"slices"
)

// The transports that are compared.
const (
	Plaintext = "plaintext, outside the mesh"
	KafkaTLS  = "Kafka's TLS 1.3, mutual, outside the mesh"
	Mesh      = "Istio's mutual TLS"
	Identity  = "mesh identity and ACLs"
	Audited   = "mesh identity, ACLs, metrics and the audit log"
)

// Batch sizes in KiB: Kafka's default, and a typical size for high-volume producers.
const (
	Small = 16
	Large = 256
)

// Series identifies one measurement in a round.
type Series struct {
	Transport string
	Batch     int
	Consuming bool
}

// Figure is the result of one measurement.
type Figure struct {
	// Rate is in MB/s.
	Rate float64
	// CPU is in seconds per GB: of the client, the broker and, in the mesh, both proxies.
	CPU float64
}

// Round has a figure for each series.
type Round map[Series]Figure

func (r Round) has(transports ...string) bool {
	return !slices.ContainsFunc(transports, func(transport string) bool { return r[Series{transport, Small, false}] == Figure{} })
}

// rise is the improvement over all earlier rounds that indicates warm-up.
const rise = 1.1

// Cold returns the number of warm-up rounds to discard. The JVM gets faster as it compiles hot
// code, especially TLS. The first round without an improvement is warm; if there is none, all are
// cold.
func Cold(rounds []Round) int {
	for i := 1; i < len(rounds); i++ {
		if !rises(rounds[:i], rounds[i]) {
			return i
		}
	}
	return len(rounds)
}

func rises(before []Round, now Round) bool {
	for series, figure := range now {
		best := 0.0
		for _, earlier := range before {
			best = max(best, earlier[series].Rate)
		}
		if figure.Rate > rise*best {
			return true
		}
	}
	return false
}

// spread is the median, minimum and maximum of some values.
type spread struct{ least, median, greatest float64 }

func spreadOf(rounds []Round, value func(Round) float64) spread {
	values := make([]float64, len(rounds))
	for i, round := range rounds {
		values[i] = value(round)
	}
	slices.Sort(values)
	last := len(values) - 1
	return spread{values[0], (values[last/2] + values[(last+1)/2]) / 2, values[last]}
}

// ratios compares two series round by round, because background load affects both equally.
func ratios(rounds []Round, own, base Series) spread {
	return spreadOf(rounds, func(r Round) float64 { return r[own].Rate / r[base].Rate })
}

func (s spread) String() string {
	return fmt.Sprintf("%.2f (%.2f to %.2f)", s.median, s.least, s.greatest)
}

// words describes the ratio. It reports a difference only if all rounds agree on its direction.
func (s spread) words() string {
	if s.least <= 1 && s.greatest >= 1 {
		return "the same"
	}
	return fmt.Sprintf("%.2f times as much", s.median)
}

// withinTarget tells whether the ratio is at least 0.95. Like words, it needs all rounds to agree.
func (s spread) withinTarget() string {
	const target = 0.95
	switch {
	case s.least >= target:
		return "yes"
	case s.greatest < target:
		return "no"
	default:
		return "the rounds disagree"
	}
}
