package aclusage

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/verdict"
)

// acls parses "USER [!]OPERATION RESOURCE NAME[*] [HOST]; ...".
func acls(text string) *access.Index {
	var all []access.Binding
	for line := range strings.SplitSeq(text, ";") {
		if words := append(strings.Fields(line), "*"); len(words) > 1 {
			b := access.Binding{Principal: "User:" + words[0], Host: words[4], Deny: words[1][0] == '!'}
			b.Operation, _ = access.OperationNamed(strings.TrimPrefix(words[1], "!"))
			b.Resource, _ = access.ResourceNamed(words[2])
			b.Name, b.Prefixed = strings.CutSuffix(words[3], "*")
			all = append(all, b)
		}
	}
	return access.New(all, access.Config{}).WithPartitionACLs()
}

// traffic parses "USER [!]API TOPIC; ...".
func traffic(text string) *Traffic {
	all := &Traffic{}
	for line := range strings.SplitSeq(text, ";") {
		if words := strings.Fields(line); len(words) > 0 {
			r := Request{Principal: "User:" + words[0], API: strings.TrimPrefix(words[1], "!"), Topic: words[2], Denied: words[1][0] == '!'}
			if namespace, name, ok := Account(r.Principal); ok {
				r.Account = namespace + "/" + name
			}
			all.Add(r)
		}
	}
	return all
}

func TestUsageOfLostPermissions(t *testing.T) {
	const here, there = "spiffe://cluster.local/ns/a/sa/b", "spiffe://prod/ns/a/sa/b"
	for name, test := range map[string]struct{ before, after, requests, want string }{
		"each principal":                        {"a write topic x; b write topic x", "", "b Produce x", "Write, Describe unused; Write, Describe in-use"},
		"another operation":                     {"a write topic x; a read topic x", "a read topic x", "a Fetch x", "Write unused"},
		"implied Describe":                      {"a read topic x", "", "a ListOffsets x", "Read unused; Describe in-use"},
		"a Deny on Describe":                    {"a read topic x", "a read topic x; a !describe topic x", "a Fetch x", "Describe in-use"},
		"only denials":                          {"a read topic x", "", "a !Fetch x", "Read, Describe unused"},
		"a prefix":                              {"a read topic x*", "", "a Fetch xy", "Read, Describe in-use"},
		"a narrowed prefix":                     {"a read topic x*", "a read topic xy", "a Fetch xy", "Read, Describe unused"},
		"nested lines":                          {"a read topic x*", "a describe topic xy", "a Fetch xy", "Read, Describe unused; Read in-use"},
		"the wildcard":                          {"* read topic x", "", "a Fetch x", "Read, Describe in-use"},
		"a replaced wildcard":                   {"* read topic x", "a read topic x", "a Fetch x", "Read, Describe unused"},
		"overflow":                              {"a read topic x; b read topic x", "", "a other -", "Read, Describe unknown; Read, Describe unused"},
		"a future request":                      {"a read topic x", "", "a Teleport x", "Read, Describe unknown"},
		"a group":                               {"a read group x", "", "", "Read, Describe unknown"},
		"through the cluster":                   {"a create cluster kafka-cluster", "", "", "Create unknown; Create unknown"},
		"one host":                              {"a read topic x 10.0.0.1", "", "a Fetch x", "Read, Describe unknown"},
		"one partition":                         {"a read topic x#1; a describe topic x", "a describe topic x", "a Fetch x", "Read unknown"},
		"all but a partition":                   {"a read topic x", "a read topic x#1; a describe topic x", "a Fetch x", "Read unknown"},
		"a wrong trust domain":                  {here + " read topic x", "", there + " Fetch x", "Read, Describe unknown"},
		"two trust domains":                     {here + " read topic x;" + there + " read topic x", there + " read topic x", there + " Fetch x", "Read, Describe unused"},
		"a wrong trust domain and the wildcard": {here + " read topic x; * describe topic x", "* describe topic x", there + " Fetch x", "Read unknown"},
	} {
		var got []string
		for _, change := range traffic(test.requests).Compare(acls(test.before), acls(test.after)) {
			for _, parts := range change.Lost {
				for _, part := range parts {
					got = append(got, fmt.Sprint(part.Operations, " ", part.State))
				}
			}
		}
		if strings.Join(got, "; ") != test.want {
			t.Errorf("%s: got %q, want %q", name, got, test.want)
		}
	}
}

func TestAssumeIdleNeedsAnIdlePrincipalAndCompleteCounters(t *testing.T) {
	for _, test := range []struct {
		requests, gap string
		want          State
	}{{"b Fetch x", "", Unused}, {"a Metadata y", "", Unknown}, {"a other -", "", Unknown}, {"", "a gap", Unknown}} {
		seen := traffic(test.requests)
		seen.AssumeIdle, seen.Gap = true, test.gap
		if got := seen.Compare(acls("a read group x"), acls(""))[0].Lost[0][0]; got.State != test.want {
			t.Errorf("%+v: got %s", test, got)
		}
	}
}

func TestReviewWarnsOfHarmfulRemovals(t *testing.T) {
	const declared = "a read topic lag; a read topic x; a write topic x; a !write topic y"
	report := traffic("a ListOffsets lag; a Produce x").Review("bus/main", []Grant{
		{Object: verdict.Object{Name: "old"}, ACLs: acls(declared).Bindings()},
		{Object: verdict.Object{Name: "young"}, ACLs: acls("b read topic x").Bindings(), Created: time.Now()},
	}, acls(declared+"; c write topic z*"))
	var got strings.Builder
	for _, binding := range report.Bindings {
		for _, one := range binding.Permissions {
			fmt.Fprintf(&got, "%s: %s %s\n", binding.Object.Name, one.Text(), one.Answer)
		}
	}
	if got.String() != `old: Read topic lag unused: keep the implied Describe, which is in use
old: Read topic x unused
old: Write topic x in use: Produce
young: Read topic x unused: the binding was created during this period
: Write topics z* unused
` {
		t.Error(got.String())
	}
}
