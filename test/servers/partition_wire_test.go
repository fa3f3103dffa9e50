package servers

import (
	"encoding/binary"
	"hash/crc32"
	"io"
	"net"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kmsg"
)

// A rawConnection sends requests exactly as given, at any version, and never retries.
type rawConnection struct{ net.Conn }

// dialAs connects through a service account's sidecar, or authenticates as a SASL user.
func (n *meshNode) dialAs(t *testing.T, who tenant) rawConnection {
	t.Helper()
	address := n.address()
	if who.inMesh() {
		address = n.sidecars[string(who)]
	}
	conn, err := new(net.Dialer).DialContext(t.Context(), "tcp", address)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	c := rawConnection{conn}
	if !who.inMesh() {
		exchange[*kmsg.SASLHandshakeResponse](t, c, &kmsg.SASLHandshakeRequest{Version: 1, Mechanism: "PLAIN"})
		if response := exchange[*kmsg.SASLAuthenticateResponse](t, c, &kmsg.SASLAuthenticateRequest{SASLAuthBytes: []byte("\x00" + who + "\x00a")}); response.ErrorCode != 0 {
			t.Fatalf("%s cannot authenticate: error %d", who, response.ErrorCode)
		}
	}
	return c
}

func (c rawConnection) send(request kmsg.Request) error {
	if err := c.SetDeadline(time.Now().Add(patience)); err != nil {
		return err
	}
	_, err := c.Write(kmsg.NewRequestFormatter(kmsg.FormatterClientID("raw")).AppendRequest(nil, request, 1))
	return err
}

func (c rawConnection) roundTrip(request kmsg.Request) (kmsg.Response, error) {
	if err := c.send(request); err != nil {
		return nil, err
	}
	var size uint32
	if err := binary.Read(c, binary.BigEndian, &size); err != nil {
		return nil, err
	}
	frame := make([]byte, size)
	if _, err := io.ReadFull(c, frame); err != nil {
		return nil, err
	}
	header := 4
	if request.IsFlexible() {
		header++ // no tagged fields
	}
	response := request.ResponseKind()
	return response, response.ReadFrom(frame[header:])
}

func exchange[R kmsg.Response](t *testing.T, c rawConnection, request kmsg.Request) R {
	t.Helper()
	response, err := c.roundTrip(request)
	typed, ok := response.(R)
	if err != nil || !ok {
		t.Fatalf("%s v%d: %v", kmsg.NameForKey(request.Key()), request.GetVersion(), err)
	}
	return typed
}

// A rawProducer is the identity of a transactional producer. The zero value is a plain producer.
type rawProducer struct {
	transactionalID *string
	id              int64
	epoch           int16
}

// oneRecord encodes an uncompressed record in the format of a Produce version.
func oneRecord(version int16, producer rawProducer, value string) []byte {
	const crcAt, batchCRCAt, transactional = 12, 17, 0x10
	if version < 3 {
		encoded := (&kmsg.MessageV0{Value: []byte(value)}).AppendTo(nil)
		binary.BigEndian.PutUint32(encoded[8:], uint32(len(encoded)-crcAt))
		binary.BigEndian.PutUint32(encoded[crcAt:], crc32.ChecksumIEEE(encoded[crcAt+4:]))
		return encoded
	}
	record := kmsg.Record{Value: []byte(value)}
	record.Length = int32(len(record.AppendTo(nil)) - 1)
	now := time.Now().UnixMilli()
	batch := kmsg.RecordBatch{Magic: 2, FirstTimestamp: now, MaxTimestamp: now, ProducerID: -1, ProducerEpoch: -1, FirstSequence: -1, NumRecords: 1, Records: record.AppendTo(nil)}
	if producer.transactionalID != nil {
		batch.Attributes, batch.ProducerID, batch.ProducerEpoch, batch.FirstSequence = transactional, producer.id, producer.epoch, 0
	}
	encoded := batch.AppendTo(nil)
	binary.BigEndian.PutUint32(encoded[8:], uint32(len(encoded)-crcAt))
	binary.BigEndian.PutUint32(encoded[batchCRCAt:], crc32.Checksum(encoded[batchCRCAt+4:], crc32.MakeTable(crc32.Castagnoli)))
	return encoded
}
