package main

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"runtime/debug"
	"strings"
	"sync/atomic"
	"time"

	"github.com/sluice-dev/sluice/wait/target"
)

// defaultSocket is the gate's abstract Unix socket. It lives in the pod's network namespace, so it
// needs no file system and disappears with the gate.
const defaultSocket = "@sluice-wait"

// The one-line requests that a gate accepts.
const (
	requestWait  = "wait"
	requestProbe = "probe"
)

// Limits for talking to the gate.
const (
	gateStartTimeout    = 10 * time.Second // for a new gate to start listening
	gateResponseTimeout = 5 * time.Second  // for a response that involves no waiting
	maxLine             = 4 << 10          // bytes
)

// gate is the state of the gate container.
type gate struct {
	// open is closed when the application may start.
	open chan struct{}
	// message explains why the gate opened. failed is true if the wait did not succeed.
	message string
	failed  bool
	// reported is true once a probe has reported the failure.
	reported atomic.Bool
}

// runGate waits for the targets, releases the postStart hook, and then runs until it is stopped,
// because the kubelet would restart a container that exits.
func runGate(ctx context.Context, groups []target.Group, invalid error, f *flags, log logFunc) int {
	g := &gate{open: make(chan struct{})}
	listener, err := new(net.ListenConfig).Listen(ctx, "unix", f.socket)
	if err != nil {
		// The hook will fail to connect and let the application start.
		log("cannot listen on the gate socket:", err)
	} else {
		defer func() { _ = listener.Close() }()
		go g.serve(listener)
	}
	waiting, stopWaiting := context.WithCancel(ctx)
	if server, ok := inClusterAPIServer(); ok {
		go server.watch(waiting, deletionPollInterval, stopWaiting, log)
	}
	message, code := waitFor(waiting, groups, invalid, f, log)
	stopWaiting()
	g.message, g.failed = message, code != 0
	close(g.open)
	f.writeTerminationMessage(message, log)
	debug.FreeOSMemory() // the process only idles from here on
	<-ctx.Done()
	return 0
}

func (g *gate) serve(listener net.Listener) {
	for {
		conn, err := listener.Accept()
		if err != nil {
			return
		}
		go func() {
			defer func() { _ = conn.Close() }()
			g.handle(conn)
		}()
	}
}

// handle serves one request. The response to requestProbe starts with "+" or "-".
func (g *gate) handle(conn net.Conn) {
	_ = conn.SetReadDeadline(time.Now().Add(gateResponseTimeout))
	switch request, _ := readLine(conn); request {
	case requestWait:
		<-g.open
		_, _ = fmt.Fprintln(conn, g.message)
	case requestProbe:
		_, _ = fmt.Fprintln(conn, g.probeResponse())
	}
}

// probeResponse answers the startup probe. After a timeout it fails exactly once, so that the
// kubelet records the message as an Event, and succeeds from then on.
func (g *gate) probeResponse() string {
	select {
	case <-g.open:
	default:
		return "-still waiting"
	}
	if g.failed && !g.reported.Swap(true) {
		return "-" + g.message
	}
	return "+" + g.message
}

// runHook blocks until the gate opens. It always exits with 0, because the kubelet would otherwise
// kill and restart the gate.
func runHook(ctx context.Context, f *flags, log logFunc) int {
	ctx, cancel := context.WithTimeout(ctx, f.timeout+gateStartTimeout)
	defer cancel()
	answer, err := queryGate(ctx, f.socket, requestWait)
	if err != nil {
		answer = "starting the application: " + err.Error()
	}
	log(answer)
	return 0
}

// probe prints the gate's status and returns 0 if the gate is open.
func probe(ctx context.Context, f *flags, stdout io.Writer) int {
	ctx, cancel := context.WithTimeout(ctx, gateResponseTimeout)
	defer cancel()
	answer, err := queryGate(ctx, f.socket, requestProbe)
	if err != nil {
		answer = "-" + err.Error()
	}
	_, _ = fmt.Fprintln(stdout, strings.TrimLeft(answer, "+-"))
	if !strings.HasPrefix(answer, "+") {
		return exitTimeout
	}
	return 0
}

// queryGate sends a request to the pod's gate, which may still be starting.
func queryGate(ctx context.Context, socket, request string) (answer string, err error) {
	conn, err := dialGate(ctx, socket)
	if err != nil {
		return "", fmt.Errorf("cannot connect to the gate: %w", err)
	}
	defer func() { _ = conn.Close() }()
	defer context.AfterFunc(ctx, func() { _ = conn.Close() })()
	if _, err := fmt.Fprintln(conn, request); err != nil {
		return "", fmt.Errorf("sending the request to the gate: %w", err)
	}
	answer, err = readLine(conn)
	switch {
	case ctx.Err() != nil:
		return "", fmt.Errorf("the gate did not respond: %w", ctx.Err())
	case answer == "" && err != nil:
		return "", errors.New("the gate closed the connection")
	}
	return answer, nil
}

func dialGate(ctx context.Context, socket string) (net.Conn, error) {
	ctx, cancel := context.WithTimeout(ctx, gateStartTimeout)
	defer cancel()
	for {
		conn, err := new(net.Dialer).DialContext(ctx, "unix", socket)
		if err == nil {
			return conn, nil
		}
		select {
		case <-ctx.Done():
			return nil, err
		case <-time.After(50 * time.Millisecond):
		}
	}
}

func readLine(from io.Reader) (string, error) {
	line, err := bufio.NewReader(io.LimitReader(from, maxLine)).ReadString('\n')
	return strings.TrimSuffix(line, "\n"), err
}
