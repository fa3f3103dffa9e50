package broker

import (
	"math/rand/v2"
	"regexp"
	"strings"
	"testing"
)

func TestEndpointsSplitAsInKafka(t *testing.T) {
	kafka := regexp.MustCompile(`^(.*)://\[?([0-9a-zA-Z\-%._:]*)\]?:(-?[0-9]+)$`)
	parts := []string{"://", "://", ":", ":", ":9092", "9", "-", "[", "]", "A", "host.x_y%", "/", " ", "\n", "$", "é"}
	random, valid := rand.New(rand.NewPCG(1, 1)), 0
	for range 200_000 {
		var entry strings.Builder
		for range random.IntN(8) {
			entry.WriteString(parts[random.IntN(len(parts))])
		}
		want := kafka.FindStringSubmatch(entry.String())
		name, host, port, ok := splitEndpoint(entry.String())
		if ok != (want != nil) || ok && (name != want[1] || host != want[2] || port != want[3]) {
			t.Fatalf("%q gives %q, %q, %q, %v; want %q", entry.String(), name, host, port, ok, want)
		}
		if ok {
			valid++
		}
	}
	if valid < 500 {
		t.Errorf("only %d entries are valid", valid)
	}
}
