package main

import (
	"bufio"
	"bytes"
	"context"
	"fmt"
	"net"
	"net/http/httptest"
	"os"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// sockets gives each gate in this process a unique socket name.
var sockets atomic.Int64

func socket() string { return fmt.Sprintf("@sluice-wait-test-%d-%d", os.Getpid(), sockets.Add(1)) }

// startGate runs a gate until the returned function is called.
func startGate(t *testing.T, socket string, arguments ...string) (end func()) {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan int, 1)
	go func() {
		code, _, _ := command(ctx, append([]string{"gate", "--socket", socket, "--termination-log", ""}, arguments...)...)
		done <- code
	}()
	ended := false
	end = func() {
		if ended {
			return
		}
		ended = true
		cancel()
		if code := <-done; code != 0 {
			t.Errorf("the gate exited with %d", code)
		}
	}
	t.Cleanup(end)
	return end
}

// result is the outcome of a command.
type result struct {
	code   int
	stdout string
}

// startHook runs the hook command in the background.
func startHook(t *testing.T, socket string) <-chan result {
	t.Helper()
	done := make(chan result, 1)
	go func() {
		code, stdout, _ := command(t.Context(), "hook", "--socket", socket)
		done <- result{code, stdout}
	}()
	return done
}

func TestHookExitsWhenTheGateOpens(t *testing.T) {
	server := httptest.NewTLSServer(nil)
	defer server.Close()
	s := socket()
	done := startHook(t, s) // before the gate listens, which can happen in a pod too
	startGate(t, s, "tls://"+server.Listener.Addr().String())
	if got := <-done; got.code != 0 || !strings.Contains(got.stdout, "all dependencies responded after") {
		t.Errorf("%+v", got)
	}
	for range 2 {
		if code, stdout, _ := command(t.Context(), "probe", "--socket", s); code != 0 || !strings.Contains(stdout, "responded after") {
			t.Errorf("the probe exited with %d: %s", code, stdout)
		}
	}
}

// The kubelet records the one failing probe as an Event.
func TestTimeoutReleasesTheHookAndFailsOneProbe(t *testing.T) {
	s := socket()
	startGate(t, s, "--timeout", "50ms", silent)
	if got := <-startHook(t, s); got.code != 0 || !strings.Contains(got.stdout, "without its dependencies: no response within 50ms: "+silent) {
		t.Errorf("%+v", got)
	}
	for _, want := range []int{exitTimeout, 0, 0} {
		code, stdout, _ := command(t.Context(), "probe", "--socket", s)
		if code != want || !strings.HasPrefix(stdout, "starting the application without its dependencies: no response within 50ms: "+silent) {
			t.Errorf("the probe exited with %d, want %d: %s", code, want, stdout)
		}
	}
}

// When a pod is deleted, the hook must exit with the gate. With a shared process namespace, nothing
// else would kill it.
func TestHookExitsWithTheGate(t *testing.T) {
	s := socket()
	end := startGate(t, s, "--timeout", "1h", silent)
	done := startHook(t, s)
	if code, stdout, _ := command(t.Context(), "probe", "--socket", s); code != exitTimeout || stdout != "still waiting\n" {
		t.Errorf("the probe exited with %d: %s", code, stdout)
	}
	end()
	if got := <-done; got.code != 0 {
		t.Errorf("%+v", got)
	}
}

// A gate from an older image may get arguments that it does not understand. If it exited, it would
// crash-loop.
func TestGateWithInvalidArgumentsOpensAndKeepsRunning(t *testing.T) {
	for name, arguments := range map[string][]string{"no target": nil, "a flag of a later version": {"--later", silent}} {
		t.Run(name, func(t *testing.T) {
			s := socket()
			end := startGate(t, s, arguments...)
			if got := <-startHook(t, s); got.code != 0 || !strings.Contains(got.stdout, "cannot wait, starting the application immediately") {
				t.Errorf("%+v", got)
			}
			code, stdout, _ := command(t.Context(), "probe", "--socket", s)
			if code != exitTimeout || !strings.Contains(stdout, "cannot wait") {
				t.Errorf("the probe exited with %d: %s", code, stdout)
			}
			end()
		})
	}
}

func TestBrokenGateDoesNotBlockTheHook(t *testing.T) {
	for name, converse := range map[string]func(net.Conn){
		"hangs up": func(net.Conn) {},
		"never ends": func(conn net.Conn) {
			for {
				if _, err := conn.Write(bytes.Repeat([]byte("a"), 1<<10)); err != nil {
					return
				}
			}
		},
	} {
		t.Run(name, func(t *testing.T) {
			s := socket()
			listener, err := net.Listen("unix", s)
			if err != nil {
				t.Fatal(err)
			}
			defer listener.Close()
			go func() {
				for {
					conn, err := listener.Accept()
					if err != nil {
						return
					}
					go func() {
						defer conn.Close()
						_, _ = bufio.NewReader(conn).ReadString('\n')
						converse(conn)
					}()
				}
			}()
			if got := <-startHook(t, s); got.code != 0 {
				t.Errorf("%+v", got)
			}
			if code, _, _ := command(t.Context(), "probe", "--socket", s); code != exitTimeout {
				t.Errorf("the probe exited with %d", code)
			}
		})
	}
}

// An empty or invalid request gets no response and has no effect.
func TestGateIgnoresUnknownRequests(t *testing.T) {
	s := socket()
	startGate(t, s, "--timeout", "1h", silent)
	for _, request := range []string{"open\n", strings.Repeat("a", 64<<10), "\n"} {
		conn, err := dialGate(t.Context(), s)
		if err != nil {
			t.Fatal(err)
		}
		_ = conn.SetDeadline(time.Now().Add(time.Minute))
		_, _ = conn.Write([]byte(request))
		if answer, err := readLine(conn); answer != "" || err == nil {
			t.Errorf("%.10q: %q, %v", request, answer, err)
		}
		conn.Close()
	}
}
