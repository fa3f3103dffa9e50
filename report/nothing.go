package report

// Nothing is a Writer that discards everything.
type Nothing struct{}

// Write drops the results.
func (Nothing) Write(File) error { return nil }

// Flush does nothing.
func (Nothing) Flush() error { return nil }
