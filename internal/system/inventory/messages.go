package inventory

import (
	"slices"
	"strconv"
	"strings"
)

// Texts returns the distinct messages of errors.
func Texts(errs []error) (all []string) {
	for _, err := range errs {
		if !slices.Contains(all, err.Error()) {
			all = append(all, err.Error())
		}
	}
	return all
}

// maxNames is the maximum number of names on one line.
const maxNames = 5

// Abbreviate joins names, replacing the excess with a count.
func Abbreviate(names []string) string {
	if len(names) <= maxNames {
		return strings.Join(names, ", ")
	}
	return strings.Join(names[:maxNames-1], ", ") + " and " + strconv.Itoa(len(names)-maxNames+1) + " others"
}
