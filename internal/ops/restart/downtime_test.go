package restart

import (
	"fmt"
	"slices"
	"strings"
	"testing"
)

func TestDowntimeFlag(t *testing.T) {
	for values, want := range map[string]string{
		"true":               "{true []}",
		"1":                  "{true []}",
		"true False":         "{false []}",
		"scratch,logs a.b_c": "{false [scratch logs a.b_c]}",
		"scratch false":      "{false []}",
		"true,":              "{false [true]}",
		"scratch true":       "both with and without topics",
		"true scratch":       "both with and without topics",
		"":                   `"" is not a topic name`,
		"a,,b":               `"" is not a topic name`,
		"team.*":             `"team.*" is not a topic name`,
	} {
		var d Downtime
		var err error
		for value := range strings.SplitSeq(values, " ") {
			err = d.Set(value)
		}
		if got := fmt.Sprint(d, err); !strings.Contains(got, want) || err != nil && want[0] == '{' {
			t.Errorf("%q: got %s, want %s", values, got, want)
		}
	}
}

func TestDowntimeOfNamedTopics(t *testing.T) {
	singles := func(c *simulation) {
		c.addTopic("scratch", 1, 0)
		c.addTopic("ledger", 1, 1)
	}
	down := func(c *simulation) {
		singles(c)
		*c.nodes[0] = node{stage: starting, stuck: true}
	}
	for name, test := range map[string]struct {
		size    int
		prepare func(*simulation)
		topics  string
		// refusal is empty if all pods restart.
		refusal string
	}{
		"all are named":                       {3, singles, "scratch,ledger", ""},
		"one is not named":                    {3, singles, "scratch", "for 1 topic: ledger (replication factor 1, min 1)\nFix the cause, or pass --allow-downtime=ledger,scratch"},
		"a prefix":                            {3, singles, "scratch,led", "for 1 topic: ledger"},
		"a boolean name":                      {3, func(c *simulation) { c.addTopic("t", 1, 0) }, "false", "--allow-downtime=t,"},
		"the quorum":                          {1, func(*simulation) {}, "orders", "1 voter, and needs 3 to keep a majority while one restarts\nFix the cause, or pass --allow-downtime without topics"},
		"a replica that could catch up":       {3, func(c *simulation) { *c.nodes[1] = node{stage: joined, stuck: true} }, "orders", "orders-0 (ISR [0 2], min 2)"},
		"the broker of a named topic is down": {3, down, "scratch,ledger", ""},
		"the broker of another topic is down": {3, down, "ledger", "node-0 is not running"},
	} {
		t.Run(name, func(t *testing.T) {
			c := simulate(t, combined, test.size)
			test.prepare(c)
			r := c.restarter(false, impatient)
			if err := r.options.AllowDowntime.Set(test.topics); err != nil {
				t.Fatal(err)
			}
			if test.refusal == "" {
				r.options.Timeout, c.expendable = patient, r.options.AllowDowntime.topics
			}
			switch err := c.run(t.Context(), r); {
			case test.refusal == "" && (err != nil || len(slices.Compact(c.evicted)) != test.size),
				test.refusal != "" && (!strings.Contains(fmt.Sprint(err), test.refusal) || len(c.evicted) > 0):
				t.Errorf("evicted %q: %v", c.evicted, err)
			}
		})
	}
}
