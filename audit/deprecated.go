package audit

import "io"

// Said is an alias of [GroupedMessage].
//
// Deprecated: Use [GroupedMessage].
type Said = GroupedMessage

// Served is an alias of [ServerClients].
//
// Deprecated: Use [ServerClients].
type Served = ServerClients

// Spread is an alias of [ZoneSpread].
//
// Deprecated: Use [ZoneSpread].
type Spread = ZoneSpread

// WriteHTML writes the report as a self-contained HTML page.
//
// Deprecated: Use the function [WriteHTML].
func (r *Report) WriteHTML(w io.Writer) error { return WriteHTML(w, r) }
