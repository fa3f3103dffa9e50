package wait

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"time"

	"github.com/sluice-dev/sluice/wait/target"
)

const (
	// sessionTimeout is the requested session timeout, which the server raises to its minimum,
	// usually four seconds. It is how long a session lingers if it cannot be closed.
	sessionTimeout = 4 * time.Second
	// passwordSize is the size of a session password, in bytes.
	passwordSize = 16
	// maxConnectResponse limits the response, in bytes. A real one has 37.
	maxConnectResponse = 1 << 10
	// closeSession is the opcode that closes a session.
	closeSession = -11
	// closeTimeout is how long the server may take to close the session.
	closeTimeout = time.Second
)

// probeZooKeeper opens a session and closes it. Only a server with a working quorum grants a
// session, whereas "ruok" succeeds without one. The request is also binary and longer than five
// bytes, so a proxy that sniffs for TLS or HTTP forwards it immediately. It would hold back the
// four bytes of "srvr".
func probeZooKeeper(_ context.Context, conn net.Conn, _ target.Target) (string, error) {
	if _, err := conn.Write(connectRequest()); err != nil {
		return "", err
	}
	if err := readSession(conn); err != nil {
		return "", err
	}
	// Best effort: the session expires on its own otherwise.
	_ = conn.SetDeadline(time.Now().Add(closeTimeout))
	if _, err := conn.Write(closeRequest()); err == nil {
		_, _ = io.ReadFull(conn, make([]byte, 4))
	}
	return "granted a session with a working quorum", nil
}

// connectRequest encodes a request for a new read-write session.
func connectRequest() []byte {
	frame := binary.BigEndian.AppendUint32(nil, 0)                                          // size
	frame = binary.BigEndian.AppendUint32(frame, 0)                                         // protocol version
	frame = binary.BigEndian.AppendUint64(frame, 0)                                         // last zxid seen
	frame = binary.BigEndian.AppendUint32(frame, uint32(sessionTimeout/time.Millisecond))   // timeout
	frame = binary.BigEndian.AppendUint64(frame, 0)                                         // session ID
	frame = append(binary.BigEndian.AppendUint32(frame, passwordSize), make([]byte, 17)...) // password, and readOnly = false
	binary.BigEndian.PutUint32(frame, uint32(len(frame)-4))
	return frame
}

func closeRequest() []byte {
	frame := binary.BigEndian.AppendUint32(nil, 8)
	frame = binary.BigEndian.AppendUint32(frame, 1) // xid
	kind := int32(closeSession)
	return binary.BigEndian.AppendUint32(frame, uint32(kind))
}

// readSession reads the response to connectRequest.
func readSession(from io.Reader) error {
	var size [4]byte
	if _, err := io.ReadFull(from, size[:]); err != nil {
		return err
	}
	// Version, timeout, session ID and password. ZooKeeper 3.4 and later add a read-only flag.
	const least = 4 + 4 + 8 + 4 + passwordSize
	length := binary.BigEndian.Uint32(size[:])
	if length < least || length > maxConnectResponse {
		return fmt.Errorf("sent a response that is not ZooKeeper's: %q", size[:])
	}
	body := make([]byte, length)
	if _, err := io.ReadFull(from, body); err != nil {
		return err
	}
	timeout, session := int32(binary.BigEndian.Uint32(body[4:])), binary.BigEndian.Uint64(body[8:])
	switch {
	case binary.BigEndian.Uint32(body[16:]) != passwordSize:
		return fmt.Errorf("sent a response that is not ZooKeeper's: %q", body[:16])
	case timeout <= 0 || session == 0:
		return errors.New("responded as ZooKeeper but granted no session")
	case length > least && body[least] != 0:
		return errors.New("responded as ZooKeeper but is read-only because it has no quorum")
	}
	return nil
}
