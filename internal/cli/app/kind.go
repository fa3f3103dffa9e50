package app

import "github.com/sluice-dev/sluice/internal/kube/objectref"

// Kind normalizes a kubectl-style kind (any case, plural or short name) to its lowercase singular.
func Kind(text string) string { return objectref.Kind(text) }
