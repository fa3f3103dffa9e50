package main

import (
	"context"
	"fmt"
	"io"
	"os"
	"runtime"
	"testing"
)

// TestMain lets the test binary act as the launcher.
func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == measuring {
		code, err := measured(context.Background(), os.Args[2:])
		if err != nil {
			fmt.Fprintln(os.Stderr, err)
			code = 1
		}
		os.Exit(code)
	}
	os.Exit(m.Run())
}

func TestPeakMemoryExcludesTheParent(t *testing.T) {
	const large = 256 << 20
	memory := make([]byte, large)
	for i := 0; i < large; i += 4096 {
		memory[i] = 1
	}
	used, err := measure(t.Context(), []string{"go", "version"}, io.Discard, io.Discard)
	if err != nil || used.CPU <= 0 || used.Memory <= 0 || used.Memory > large/2 {
		t.Errorf("%+v, %v", used, err)
	}
	runtime.KeepAlive(memory)
	if _, err := measure(t.Context(), []string{"a program that is not there"}, io.Discard, io.Discard); err == nil {
		t.Error("no error for a program that is not there")
	}
}
