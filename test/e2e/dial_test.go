package e2e

import (
	"context"
	"errors"
	"io"
	"net"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/remotecommand"
)

// holdConnection is a shell script that relays stdin and stdout to HOST and PORT until the
// connection closes.
const holdConnection = `exec 3<>"/dev/tcp/$0/$1" && exec 4<&0 || exit 1; cat <&4 >&3 & cat <&3; kill $!; exit 0`

// dial connects to an address from inside a pod, through its sidecar if it has one. A failure in
// the mesh appears as a closed connection.
func dial(namespace, pod, container, address string) (*heldConnection, error) {
	host, port, err := net.SplitHostPort(address)
	if err != nil {
		return nil, err
	}
	request := testCluster.clientset.CoreV1().RESTClient().Post().Resource("pods").Namespace(namespace).Name(pod).SubResource("exec").
		VersionedParams(&corev1.PodExecOptions{
			Container: container, Command: []string{"bash", "-c", holdConnection, host, port}, Stdin: true, Stdout: true, Stderr: true,
		}, scheme.ParameterCodec)
	executor, err := remotecommand.NewSPDYExecutor(testCluster.config, "POST", request.URL())
	if err != nil {
		return nil, err
	}
	ours, theirs := net.Pipe()
	ctx, cancel := context.WithCancel(context.Background())
	held := &heldConnection{Conn: ours, cancel: cancel}
	go func() {
		defer theirs.Close()
		defer cancel()
		held.err = executor.StreamWithContext(ctx, remotecommand.StreamOptions{Stdin: untilClosed{theirs}, Stdout: untilClosed{theirs}, Stderr: io.Discard})
	}()
	return held, nil
}

// untilClosed treats a closed connection as EOF.
type untilClosed struct{ net.Conn }

// Write discards data once the connection is closed.
func (u untilClosed) Write(p []byte) (int, error) {
	n, err := u.Conn.Write(p)
	if errors.Is(err, io.ErrClosedPipe) {
		return len(p), nil
	}
	return n, err
}

// Read returns io.EOF once the connection is closed.
func (u untilClosed) Read(p []byte) (int, error) {
	n, err := u.Conn.Read(p)
	if errors.Is(err, io.ErrClosedPipe) {
		err = io.EOF
	}
	return n, err
}

// A heldConnection stops its relay in the pod when it is closed.
type heldConnection struct {
	net.Conn
	cancel context.CancelFunc
	// err is the reason for a failed connection. It is set once reading has ended.
	err error
}

// Close closes the connection and stops the relay.
func (c *heldConnection) Close() error {
	c.cancel()
	return c.Conn.Close()
}
