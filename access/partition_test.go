package access

import (
	"strings"
	"testing"
)

func TestParsePartition(t *testing.T) {
	for _, name := range []string{"orders#3", "a.b_c-D#0", "x#2147483647", "...#1", strings.Repeat("x", 249) + "#1"} {
		if partition, ok := ParsePartition(name); !ok || partition.String() != name {
			t.Errorf("%s: got %v, %t", name, partition, ok)
		}
	}
	for _, name := range []string{
		"orders", "orders#", "#3", "orders#03", "orders#+3", "orders#-1", "orders#3#4", "orders*#3", "*#3", "orders#3\n", "orders#٣", "orders#2147483648",
		".#1", "..#1", strings.Repeat("x", 250) + "#1",
	} {
		if partition, ok := ParsePartition(name); ok {
			t.Errorf("%q: got %v", name, partition)
		}
	}
}

func TestPartitionGrant(t *testing.T) {
	grant := Binding{Pattern{Topic, "orders#3", false}, "User:a", Anywhere, Read, false}
	with := func(edit func(*Binding)) Binding {
		b := grant
		edit(&b)
		return b
	}
	for b, want := range map[Binding]bool{
		grant: true,
		with(func(b *Binding) { b.Operation = Write }):     true,
		with(func(b *Binding) { b.Operation = All }):       true,
		with(func(b *Binding) { b.Principal = Everybody }): true,
		with(func(b *Binding) { b.Operation = Describe }):  false,
		with(func(b *Binding) { b.Deny = true }):           false,
		with(func(b *Binding) { b.Prefixed = true }):       false,
		with(func(b *Binding) { b.Resource = Group }):      false,
		with(func(b *Binding) { b.Host = "10.0.0.1" }):     false,
		grant.Receipt("blue"):                              false,
	} {
		if _, got := b.PartitionGrant(); got != want {
			t.Errorf("%s: got %t", b, got)
		}
	}
}

func TestDecisionsOnPartitions(t *testing.T) {
	on := func(operation Operations, name string) Binding { return allow("User:a", operation, Topic, name) }
	grant := on(Read, "orders#3")
	for name, test := range map[string]struct {
		acls []Binding
		want Operations
		// void is the index of the ACL that makes the first one ineffective or redundant, or 0.
		void int
	}{
		"a grant":                    {[]Binding{grant}, Read | Describe, 0},
		"All":                        {[]Binding{on(All, "orders#3")}, PartitionOperations, 0},
		"near misses":                {[]Binding{on(Read, "orders#30"), on(Read, "orders#03"), on(Read, "orders#").prefixed(), on(Describe, "orders#3"), grant.from("10.0.0.1")}, 0, 0},
		"the topic":                  {[]Binding{grant, on(Read, "orders")}, Read | Describe, 1},
		"a prefix that is no grant":  {[]Binding{grant, on(Read, "orders#").prefixed()}, Read | Describe, 0},
		"a deny on the topic":        {[]Binding{grant, on(Read, "orders").denied()}, Describe, 1},
		"a deny from another host":   {[]Binding{grant, on(All, "ord").prefixed().denied().from("10.0.0.2")}, 0, 1},
		"a deny on all partitions":   {[]Binding{grant, allow(Everybody, All, Topic, "orders#").prefixed().denied()}, 0, 1},
		"a deny that restricts none": {[]Binding{on(Read, "orders"), on(All, "orders#3").denied()}, Read | Describe, 0},
	} {
		off, who := New(test.acls, Config{}), Requester{"User:a", "10.0.0.1"}
		index := off.WithPartitionACLs()
		for operation := range PartitionOperations.Each() {
			if got := index.Decide(who, operation, Topic, "orders#3").Allowed; got != (test.want&operation != 0) {
				t.Errorf("%s: %s is allowed: %t", name, operation, got)
			}
		}
		whole := off.Rights(who, Topic, "orders")
		if index.Rights(who, Topic, "orders#3") != test.want || index.Rights(who, Topic, "orders") != whole || off.Rights(who, Topic, "orders#3") != whole {
			t.Errorf("%s: the rights differ from the decisions, or grants count where they must not", name)
		}
		if by, _ := off.Void(test.acls[0]); (by == nil) != (test.void == 0) || by != nil && *by != test.acls[test.void] {
			t.Errorf("%s: void by %v", name, by)
		}
	}
}
