package audit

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
