package access

import (
	"fmt"
	"testing"
)

// allow returns an Allow ACL for all hosts.
func allow(principal string, operation Operations, resource Resource, name string) Binding {
	return Binding{Pattern: Pattern{Resource: resource, Name: name}, Principal: principal, Host: Anywhere, Operation: operation}
}

func (b Binding) denied() Binding          { b.Deny = true; return b }
func (b Binding) prefixed() Binding        { b.Prefixed = true; return b }
func (b Binding) from(host string) Binding { b.Host = host; return b }

func TestDecide(t *testing.T) {
	bindings := []Binding{
		allow("User:alice", Read, Topic, "orders"),
		allow("User:alice", Write, Topic, "pay").prefixed(),
		allow("User:alice", All, Topic, "pay.secret").denied(),
		allow("User:bob", All, Topic, "*"),
		allow("User:bob", Write, Topic, "orders").denied().from("10.0.0.1"),
		allow(Everybody, AlterConfigs, Topic, "public"),
		allow("User:alice", Read, Topic, "public").denied(),
	}
	x := New(append(bindings, bindings...), Config{SuperUsers: []string{"User:root"}})
	for _, test := range []struct {
		requester Requester
		operation Operations
		topic     string
		want      string
	}{
		{Requester{"User:alice", ""}, Read, "orders", "true acl topic orders"},
		{Requester{"User:alice", ""}, Describe, "orders", "true acl topic orders"},
		{Requester{"User:alice", ""}, Write, "orders", "false no acl"},
		{Requester{"User:alice", ""}, Write, "payments", "true acl topics pay*"},
		{Requester{"User:alice", ""}, Write, "pay.secret", "false acl topic pay.secret"},
		{Requester{"User:alice", ""}, DescribeConfigs, "public", "true acl topic public"},
		{Requester{"User:alice", ""}, Read, "public", "false acl topic public"},
		{Requester{"User:bob", "10.0.0.2"}, Write, "orders", "true acl all topics"},
		{Requester{"User:bob", "10.0.0.1"}, Write, "orders", "false acl topic orders"},
		{Requester{"User:bob", "10.0.0.1"}, Describe, "orders", "true acl all topics"},
		{Requester{"User:root", ""}, Delete, "pay.secret", "true super user"},
		{Requester{"User:carol", ""}, Read, "orders", "false no acl"},
	} {
		decision := x.Decide(test.requester, test.operation, Topic, test.topic)
		got := fmt.Sprint(decision.Allowed, " ", decision.Why)
		if decision.By != nil {
			got += " " + decision.By.Pattern.String()
		}
		if got != test.want {
			t.Errorf("%v, %s of %s: got %s, want %s", test.requester, test.operation, test.topic, got, test.want)
		}
	}
	if got := x.Rights(Requester{"User:alice", ""}, Topic, "payments"); got != Write|Describe {
		t.Errorf("Rights = %s", got)
	}
}

func TestAllowIfNoACLFound(t *testing.T) {
	x := New([]Binding{allow("User:bob", Read, Topic, "orders")}, Config{AllowIfNone: true})
	for topic, want := range map[string]Operations{"orders": 0, "payments": Topic.Operations()} {
		if got := x.Rights(Requester{"User:alice", ""}, Topic, topic); got != want {
			t.Errorf("with %s alice may %s, want %s", topic, got, want)
		}
	}
}

// BenchmarkIndex uses 100,000 ACLs for 5,000 users on 20,000 topics.
func BenchmarkIndex(b *testing.B) {
	bindings := make([]Binding, 100_000)
	for i := range bindings {
		bindings[i] = allow(fmt.Sprintf("User:spiffe://cluster.local/ns/team-%d/sa/app", i*7919%5000), Read<<(i%3), Topic, fmt.Sprintf("team-%d.topic-%d", i*7919%5000, i%20000))
		bindings[i].Prefixed = i%10 == 0
	}
	b.Run("make", func(b *testing.B) {
		for b.Loop() {
			New(bindings, Config{})
		}
	})
	x := New(bindings, Config{})
	b.Run("ask", func(b *testing.B) {
		i := 0
		for b.Loop() {
			i = (i + 7919) % len(bindings)
			x.Rights(Requester{bindings[i].Principal, "127.0.0.6"}, Topic, bindings[i].Name)
		}
	})
}
