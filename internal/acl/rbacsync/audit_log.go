package rbacsync

import (
	"context"
	"encoding/json"
	"io"
	"sync/atomic"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/teamstatus"
)

// auditQueue holds all the ACLs that one team can create at once.
const auditQueue = 1 << 15

// auditEvent is a line in the format of the broker plugin's audit log.
type auditEvent struct {
	Time  string `json:"time"`
	Event string `json:"event"`
	*teamstatus.Fields
	Cluster  string   `json:"cluster,omitempty"`
	Bindings []string `json:"bindings,omitzero"`
	Count    int64    `json:"count,omitempty"`
}

func newAuditEvent(name string) *auditEvent {
	return &auditEvent{Time: time.Now().UTC().Format("2006-01-02T15:04:05.000Z"), Event: name}
}

// auditLog writes events in the background, so that a slow disk cannot delay a revocation.
type auditLog struct {
	to      io.Writer
	queue   chan *auditEvent
	dropped atomic.Int64
}

func (l *auditLog) add(event *auditEvent) {
	select {
	case l.queue <- event:
	default:
		l.dropped.Add(1)
	}
}

// Start writes events until the context is canceled and the queue is empty.
func (l *auditLog) Start(ctx context.Context) error {
	for ctx.Err() == nil || len(l.queue) > 0 {
		select {
		case <-ctx.Done():
		case event := <-l.queue:
			l.write(event)
		}
		if count := l.dropped.Swap(0); count > 0 {
			event := newAuditEvent("dropped")
			event.Count = count
			l.write(event)
		}
	}
	return nil
}

func (l *auditLog) write(event *auditEvent) {
	if json.NewEncoder(l.to).Encode(event) != nil {
		l.dropped.Add(max(event.Count, 1))
	}
}

// observe updates the ledger from the ACLs that Kafka has, and logs the changes.
func (r *reconciler) observe(exists map[access.Binding]bool) {
	granted, revoked := r.ledger.observe(exists, r.owner)
	r.logChanges("revoke", revoked, r.ledger.origins)
	r.logChanges("grant", granted, r.ledger.origins)
}

func (r *reconciler) logChanges(name string, permissions []access.Binding, origins map[access.Binding][]*kafkaroles.Object) {
	if r.audit == nil {
		return
	}
	for _, b := range permissions {
		event := newAuditEvent(name)
		event.Fields, event.Cluster, event.Bindings = new(teamstatus.FieldsOf(b)), r.cluster.Name, []string{}
		for _, origin := range origins[b] {
			event.Bindings = append(event.Bindings, origin.String())
		}
		r.audit.add(event)
	}
}
