// Package charts embeds the Helm chart and renders it with Helm's engine, so sluice install produces
// the same objects as helm template.
package charts

import (
	"embed"
	"io/fs"
)

//go:embed all:sluice
var files embed.FS

// Sluice returns the chart's files.
func Sluice() fs.FS {
	chart, err := fs.Sub(files, "sluice")
	if err != nil {
		panic(err) // unreachable for an embedded path
	}
	return chart
}
