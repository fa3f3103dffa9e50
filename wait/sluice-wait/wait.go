package main

import (
	"context"
	"errors"
	"os"
	"time"

	"github.com/sluice-dev/sluice/wait"
	"github.com/sluice-dev/sluice/wait/target"
)

// maxTerminationMessage limits the termination message, in bytes. The kubelet reads 4096 bytes per
// container and 12 KiB per pod.
const maxTerminationMessage = 2048

// logFunc writes one log line.
type logFunc = func(words ...any)

// waitOnce waits and returns the exit code. invalid is the command-line error, if any.
func waitOnce(ctx context.Context, groups []target.Group, invalid error, f *flags, log logFunc) int {
	message, code := waitFor(ctx, groups, invalid, f, log)
	f.writeTerminationMessage(message, log)
	if code == exitTimeout {
		report(ctx, message, log)
	}
	if !f.fail {
		return 0
	}
	return code
}

// waitFor waits for all groups, and returns a summary and an exit code.
func waitFor(ctx context.Context, groups []target.Group, invalid error, f *flags, log logFunc) (message string, code int) {
	if invalid != nil {
		message = "cannot wait, starting the application immediately: " + invalid.Error()
		log(message)
		return message, exitUsage
	}
	log("waiting for up to", f.timeout)
	start := time.Now()
	err := wait.For(ctx, groups, f.timeout, func(line string) { log(line) })
	silent, timedOut := errors.AsType[*wait.TimeoutError](err)
	switch {
	case err == nil:
		message = "all dependencies responded after " + time.Since(start).Round(time.Millisecond).String()
	case timedOut:
		message, code = "starting the application without its dependencies: "+silent.Error(), exitTimeout
	default:
		message = "stopped before the dependencies responded"
	}
	log(message)
	return message, code
}

// writeTerminationMessage writes the container's termination message for the kubelet. Outside a
// container the file does not exist, and nothing is written.
func (f *flags) writeTerminationMessage(message string, log logFunc) {
	file, err := os.OpenFile(f.termination, os.O_WRONLY|os.O_TRUNC, 0)
	if errors.Is(err, os.ErrNotExist) {
		return
	}
	if err == nil {
		_, err = file.WriteString(message[:min(len(message), maxTerminationMessage)])
		err = errors.Join(err, file.Close())
	}
	if err != nil {
		log("cannot write the termination message:", err)
	}
}
