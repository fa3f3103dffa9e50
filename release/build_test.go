package main

import (
	"os"
	"path/filepath"
	"runtime"
	"testing"
)

func TestTheGoVersionIsRecorded(t *testing.T) {
	r := release{root: "..", out: t.TempDir()}
	if err := r.recordGoVersion(t.Context()); err != nil {
		t.Fatal(err)
	}
	if got, err := os.ReadFile(filepath.Join(r.out, "go.version")); string(got) != runtime.Version()+"\n" {
		t.Errorf("got %q, %v", got, err)
	}
}
