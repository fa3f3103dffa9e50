package charts

import (
	"slices"
	"testing"
)

func TestChanges(t *testing.T) {
	for _, test := range []struct {
		before, after string
		want          []string
	}{
		{"{a: 1, b: {c: [1]}}", "{a: 1, b: {c: [1]}}", nil},
		{"{a: {}, b: '', c: [], d: null}", "{}", nil},
		{"{replicas: 3, settings: {mode: shadow}}", "{replicas: 2, settings: {mode: enforce}}", []string{"replicas: 3 -> 2", "settings.mode: shadow -> enforce"}},
		{"{ports: [9092, 9093]}", "{ports: []}", []string{"ports: [9092,9093] -> none"}},
		{"{a: {}}", "{a: {b: {c: {d: true}}}}", []string{"a.b.c.d: none -> true"}},
		{"{a: {b: {c: {d: true}}}}", "{}", []string{"a.b.c.d: true -> none"}},
		{"{is: false}", "{is: true}", []string{"is: false -> true"}},
	} {
		var got []string
		for _, change := range Changes(valuesOf(t, test.before), valuesOf(t, test.after)) {
			got = append(got, change.String())
		}
		if !slices.Equal(got, test.want) {
			t.Errorf("%s, %s: %q", test.before, test.after, got)
		}
	}
}
