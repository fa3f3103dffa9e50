package main

import "testing"

func TestEachChangedPolicyCutsOffOneClient(t *testing.T) {
	for _, s := range shapes {
		if _, err := s.compare(t.Context(), 30); err != nil {
			t.Errorf("%s: %v", s.title, err)
		}
	}
}
