package access

import (
	"fmt"
	"slices"
	"testing"
)

func TestRemedyIsMinimal(t *testing.T) {
	x := New([]Binding{
		allow("User:a", Read, Topic, "orders"),
		allow("User:a", All, Group, "bill").denied().prefixed(),
		allow(Everybody, Read, Group, "billing").denied(),
	}, Config{})
	requester, needs := Requester{Principal: "User:a"}, needed(Read, append(literals(Topic, "orders"), literals(Group, "billing")...)...)
	add, remove := x.Remedy(requester, needs)
	if got, want := fmt.Sprint(add, remove), "[User:a may Read group billing] [User:* may not Read group billing User:a may not All groups bill*]"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
	kept := slices.DeleteFunc(slices.Clone(x.Bindings()), func(b Binding) bool { return slices.Contains(remove, b) })
	if !New(append(kept, add...), Config{}).May(requester, needs) || New(kept, Config{}).May(requester, needs) {
		t.Error("the remedy does not match the missing ACLs")
	}
	if x.May(requester, needs) {
		t.Error("Remedy modified the index")
	}
}

func TestElsewhere(t *testing.T) {
	x := New([]Binding{
		allow("User:a", Read, Topic, "orders"),
		allow("User:a", Read, Topic, "orders").from("10.0.0.1"),
		allow(Everybody, Write, Topic, "orders").from("10.0.0.2"),
	}, Config{})
	for operation, want := range map[Operations]string{Read: "", Write: "10.0.0.2"} {
		if got := x.Elsewhere("User:a", needed(operation, literals(Topic, "orders")...)); got != want {
			t.Errorf("%s: got %q, want %q", operation, got, want)
		}
	}
}

func TestHolders(t *testing.T) {
	x := New([]Binding{
		allow(Everybody, Read, Topic, "*"),
		allow("User:a", Read, Topic, "orders").denied(),
		allow("User:b", Read, Topic, "orders").denied().from("10.0.0.1"),
		allow("User:c", Read, Topic, "payments"),
	}, Config{SuperUsers: []string{"User:root"}})
	var got []string
	for _, h := range x.Holders(Requirement{Read, Pattern{Resource: Topic, Name: "orders"}}) {
		got = append(got, fmt.Sprint(h.Principal, " ", h.Allowed, " ", h.From))
	}
	if want := []string{"User:* true {[] []}", "User:b true {[] [10.0.0.1]}", "User:root true {[] []}", "User:a false {[] []}"}; !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestHost(t *testing.T) {
	for text, want := range map[string]string{"10.0.0.1": "10.0.0.1", "::1": "0:0:0:0:0:0:0:1", "2001:DB8::a": "2001:db8:0:0:0:0:0:a", "::ffff:10.0.0.1": "10.0.0.1"} {
		if got, err := Host(text); err != nil || got != want {
			t.Errorf("%s is %s, %v, want %s", text, got, err, want)
		}
	}
	if got, err := Host("broker"); err == nil {
		t.Errorf("broker is the address %s", got)
	}
}
