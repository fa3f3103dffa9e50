package diagnosis

import (
	"bytes"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/access"
)

func TestTheIndexFindsWhatTryingEachSignFinds(t *testing.T) {
	all := slices.Concat(signs().ofRules, signs().ambiguous, []*Sign{newSign("a...b", nil)})
	index := newSignIndex(all)
	for i, sign := range all {
		text := strings.ReplaceAll(sign.Text, anyText, " é ")
		for _, line := range []string{text, "[INFO] " + text + " " + all[(i+1)%len(all)].Text + text, text[1:], text[:len(text)-1]} {
			var want []int
			for at, other := range all {
				if other.In(line) {
					want = append(want, at)
				}
			}
			if got := index.matches(line); !slices.Equal(got, want) {
				t.Errorf("%q: got signs %v, want %v", line, got, want)
			}
		}
	}
}

func denial(group int) string {
	return fmt.Sprintf("[2026-03-02 10:15:04,113] INFO Principal = User:shop is Denied operation = READ from host = 127.0.0.6 on resource = Group:LITERAL:console-consumer-%d "+
		"for request = JoinGroup with resourceRefCount = 1 based on rule DefaultDeny (kafka.authorizer.logger)\n", group)
}

func collect(tb testing.TB, log []byte) *Symptoms {
	tb.Helper()
	var symptoms Symptoms
	if _, err := Read(bytes.NewReader(log), func(line Line) error { symptoms.Add("log", line); return nil }); err != nil {
		tb.Fatal(err)
	}
	return &symptoms
}

func TestSuggestedACLsAreBounded(t *testing.T) {
	if _, ok := access.ReadDenial(denial(0)); !ok {
		t.Fatal("the line is no denial")
	}
	for groups, more := range map[int]bool{maxACLs: false, maxACLs + 1: true} {
		var log bytes.Buffer
		for i := range 2 * groups {
			log.WriteString(denial(i % groups))
		}
		if seen := collect(t, log.Bytes()).All[0]; len(seen.ACLs) != maxACLs || seen.MoreACLs != more || seen.Count != 2*groups {
			t.Errorf("%d groups: %d ACLs in %d lines, more: %v", groups, len(seen.ACLs), seen.Count, seen.MoreACLs)
		}
	}
}

func BenchmarkRead(b *testing.B) {
	const healthy = `[2026-03-02 10:15:04,113] INFO [LocalLog partition=orders-7, dir=/var/lib/kafka/data] Rolled new log segment at offset 48211 in 2 ms. (kafka.log.LocalLog)
[2026-03-02 10:15:04,870] INFO [Consumer clientId=consumer-shop-1, groupId=shop] Successfully joined group with generation Generation{generationId=4} (org.apache.kafka.clients.consumer.internals.ConsumerCoordinator)
[2026-03-02T10:15:05.002Z] "- - -" 0 - - - "-" 1204 5230 30012 - "-" "-" "-" "-" "10.244.0.8:9092" inbound|9092|| 127.0.0.6:41234 10.244.0.8:9092 10.244.0.9:53110 outbound_.9092_._.kafka.events.svc.cluster.local -
`
	for name, lines := range map[string]func(int) string{"healthy": func(int) string { return healthy }, "denials": denial} {
		var log bytes.Buffer
		for i := range 10_000 {
			log.WriteString(lines(i))
		}
		b.Run(name, func(b *testing.B) {
			b.SetBytes(int64(log.Len()))
			for b.Loop() {
				collect(b, log.Bytes())
			}
		})
	}
}
