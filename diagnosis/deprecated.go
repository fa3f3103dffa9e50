package diagnosis

// Signs returns the log patterns of all rules, sorted by text.
//
// Deprecated: Use [In] to match a log line.
var Signs = func() []*Sign { return signs().ofRules }
