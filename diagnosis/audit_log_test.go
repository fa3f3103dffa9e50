package diagnosis

import (
	"strconv"
	"strings"
	"testing"
)

func TestNamesInAuditEventsAreNoSigns(t *testing.T) {
	const (
		sign  = "org.apache.kafka.common.errors.TopicAuthorizationException: Not authorized to access topics: [orders]"
		event = `{"time":"2026-01-01T00:00:00.000Z","event":"denied","clientId":"` + sign + `"}`
	)
	for line, want := range map[string]bool{
		event:                                  false,
		"[pod/kafka-0/kafka] " + event:         false,
		`{"log":` + strconv.Quote(event) + `}`: false,
		strings.Replace(event, "denied", "failed", 1): true,
		"[" + event + `,{"log":"` + sign + `"}]`:      true,
	} {
		found := false
		extent, err := Search(strings.NewReader(line), func(Line) error { found = true; return nil })
		if err != nil || extent.Lines != 1 || found != want {
			t.Errorf("%s: found a sign: %t, %+v, %v", line, found, extent, err)
		}
	}
}
