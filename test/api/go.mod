// The check of the exported Go API. It is a separate module so that Sluice does not depend on apidiff.
module github.com/sluice-dev/sluice/test/api

go 1.26.0

require (
	golang.org/x/exp v0.0.0-20260603202125-055de637280b
	golang.org/x/tools v0.51.0
)

require (
	golang.org/x/mod v0.41.0 // indirect
	golang.org/x/sync v0.23.0 // indirect
)
