package app

import (
	"cmp"
	"strings"
)

// shortNames maps kubectl's short names to kinds.
var shortNames = map[string]string{
	"po": "pod", "deploy": "deployment", "sts": "statefulset", "ds": "daemonset", "rs": "replicaset", "cj": "cronjob", "k": "kafka",
}

// Kind normalizes a kubectl-style kind (any case, plural or short name) to its lowercase singular.
func Kind(text string) string {
	text = strings.ToLower(text)
	return cmp.Or(shortNames[text], strings.TrimSuffix(text, "s"))
}
