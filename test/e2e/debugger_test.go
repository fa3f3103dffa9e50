package e2e

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"io"
	"net"
	"testing"
	"time"
)

// A debugger suspends a JVM when it first uses a class, which delays a server deterministically. It
// implements the part of the Java Debug Wire Protocol needed for that.
type debugger struct {
	conn net.Conn
	sent uint32
}

// debugged are the JVM options that make it wait for a debugger at startup.
const (
	debugPort = "5005"
	debugged  = "-agentlib:jdwp=transport=dt_socket,server=y,suspend=y,address=127.0.0.1:" + debugPort
)

// JDWP's handshake and constants.
const (
	debugHandshake   = "JDWP-Handshake"
	debugHeader      = 11 // bytes
	debugReply       = 0x80
	debugEvents      = 64<<8 | 100 // command set and command
	debugSetEvent    = 15<<8 | 1
	debugResume      = 1<<8 | 9
	debugDispose     = 1<<8 | 6
	debugPrepare     = 8 // CLASS_PREPARE, sent before a class is first used
	debugOneThread   = 1 // suspend only the thread of the event
	debugByClassName = 5
	debugLargest     = 1 << 20 // maximum packet size in bytes
)

// debug attaches to a JVM that is waiting for a debugger. The JVM stays suspended.
func debug(conn net.Conn) (*debugger, error) {
	if _, err := io.WriteString(conn, debugHandshake); err != nil {
		return nil, err
	}
	answer := make([]byte, len(debugHandshake))
	if _, err := io.ReadFull(conn, answer); err != nil || string(answer) != debugHandshake {
		return nil, fmt.Errorf("no JVM that waits for a debugger: %q, %w", answer, err)
	}
	return &debugger{conn: conn}, nil
}

// attach attaches to the JVM in a pod's container.
func attach(t *testing.T, namespace, pod, container string) *debugger {
	t.Helper()
	var attached *debugger
	eventually(t, fmt.Sprintf("the JVM of %s/%s waits for its debugger", namespace, pod), func(context.Context) error {
		conn, err := dial(namespace, pod, container, "127.0.0.1:"+debugPort)
		if err != nil {
			return err
		}
		if err = conn.SetDeadline(time.Now().Add(waitTimeout)); err == nil {
			attached, err = debug(conn)
		}
		if err != nil {
			return errors.Join(err, conn.Close())
		}
		t.Cleanup(func() { _ = conn.Close() })
		return nil
	})
	return attached
}

// holdAt suspends the first thread that uses a class.
func (d *debugger) holdAt(class string) error {
	var data bytes.Buffer
	data.Write([]byte{debugPrepare, debugOneThread})
	data.Write(binary.BigEndian.AppendUint32(nil, 1)) // one condition
	data.WriteByte(debugByClassName)
	data.Write(binary.BigEndian.AppendUint32(nil, uint32(len(class))))
	data.WriteString(class)
	return d.ask(debugSetEvent, data.Bytes())
}

// start resumes the JVM until it reaches the breakpoint.
func (d *debugger) start() error { return d.ask(debugResume, nil) }

// held waits until a thread is suspended.
func (d *debugger) held() error {
	for {
		command, data, err := d.read()
		if err != nil {
			return err
		}
		// The suspend policy and the event count precede the first event's kind.
		if command == debugEvents && len(data) > 5 && data[5] == debugPrepare {
			return nil
		}
	}
}

// release resumes all threads and detaches.
func (d *debugger) release() error { return d.ask(debugDispose, nil) }

// ask sends a command and waits for its reply.
func (d *debugger) ask(command uint16, data []byte) error {
	d.sent++
	packet := binary.BigEndian.AppendUint32(nil, uint32(debugHeader+len(data)))
	packet = binary.BigEndian.AppendUint32(packet, d.sent)
	packet = binary.BigEndian.AppendUint16(append(packet, 0), command)
	if _, err := d.conn.Write(append(packet, data...)); err != nil {
		return err
	}
	for {
		reply, _, err := d.read()
		if err != nil || reply == 0 {
			return err
		}
	}
}

// read returns the command of the next packet and its data; a reply has the command 0.
func (d *debugger) read() (command uint16, data []byte, err error) {
	header := make([]byte, debugHeader)
	if _, err := io.ReadFull(d.conn, header); err != nil {
		return 0, nil, err
	}
	length := binary.BigEndian.Uint32(header)
	if length < debugHeader || length > debugLargest {
		return 0, nil, fmt.Errorf("a packet of %d bytes", length)
	}
	data = make([]byte, length-debugHeader)
	if _, err := io.ReadFull(d.conn, data); err != nil {
		return 0, nil, err
	}
	command = binary.BigEndian.Uint16(header[9:])
	if header[8] != debugReply {
		return command, data, nil
	}
	if command != 0 {
		return 0, nil, fmt.Errorf("the JVM refuses a command with the error %d", command)
	}
	return 0, data, nil
}
