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
