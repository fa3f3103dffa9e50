package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"runtime"
	"syscall"
	"time"
)

// usage is the resource usage of one run.
type usage struct {
	CPU  time.Duration `json:"cpu"`
	Wall time.Duration `json:"wall"`
	// Memory is the peak of the resident set, in bytes.
	Memory int64 `json:"memory"`
}

// measuring is the first argument when this binary acts as a launcher. A child's peak RSS starts at
// its parent's, and the main process has grown large by then.
const measuring = "measure"

// measure runs a command and returns its resource usage. The error may be an exec.ExitError.
func measure(ctx context.Context, command []string, stdout, stderr io.Writer) (used usage, err error) {
	self, err := os.Executable()
	if err != nil {
		return used, err
	}
	read, write, err := os.Pipe()
	if err != nil {
		return used, err
	}
	defer func() { _ = read.Close() }()
	helper := exec.CommandContext(ctx, self, append([]string{measuring}, command...)...)
	helper.Stdout, helper.Stderr, helper.ExtraFiles = stdout, stderr, []*os.File{write}
	helper.Cancel = func() error { return helper.Process.Signal(os.Interrupt) } // kills the command
	ended := helper.Run()
	if err := write.Close(); err != nil {
		return used, err
	}
	if err := json.NewDecoder(read).Decode(&used); err != nil {
		return used, errors.Join(ended, fmt.Errorf("reading the resource usage of %s: %w", command[0], err))
	}
	return used, ended
}

// measured is the launcher side of measure. It returns the command's exit code.
func measured(ctx context.Context, command []string) (code int, err error) {
	report := os.NewFile(3, "usage")                                // the first of ExtraFiles
	program := exec.CommandContext(ctx, command[0], command[1:]...) //nolint:gosec // to run what it is given is all that it is for
	program.Stdout, program.Stderr = os.Stdout, os.Stderr
	begin := time.Now()
	err = program.Run()
	used := usage{Wall: time.Since(begin)}
	if _, exited := errors.AsType[*exec.ExitError](err); err != nil && !exited {
		return 0, err
	}
	state := program.ProcessState
	used.CPU = state.UserTime() + state.SystemTime()
	if resources, ok := state.SysUsage().(*syscall.Rusage); ok {
		used.Memory = maxrss(resources)
	}
	return state.ExitCode(), json.NewEncoder(report).Encode(used)
}

// maxrss returns the peak of the resident set in bytes.
func maxrss(resources *syscall.Rusage) int64 {
	if runtime.GOOS == "darwin" {
		return resources.Maxrss
	}
	return resources.Maxrss << 10
}
