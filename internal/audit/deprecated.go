package audit

import "io"

// WriteHTML writes the report as a self-contained HTML page.
//
// Deprecated: Use the function [WriteHTML].
func (r *Report) WriteHTML(w io.Writer) error { return WriteHTML(w, r) }
