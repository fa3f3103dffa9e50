package identity

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Limit is a line of the file with the limits of namespaces and service accounts.
type Limit struct {
	// Offset is where it begins in the file, in bytes.
	Offset int
	// Namespace is whose limit it is, and Account that of one of its service accounts; empty for
	// all of them.
	Namespace, Account string
	// Mistake says what is wrong, and what to write instead; empty where nothing is. Then there is
	// no Namespace.
	Mistake string
	// ConsumerByteRate is the value of a consumer_byte_rate limit, and 0 for any other line.
	ConsumerByteRate float64
}

const consumerByteRate = "consumer_byte_rate"

// These expressions are those of Limits.java, in which \s has one character more. To compile them takes longer than
// most that the program does.
var (
	limitLine = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(([a-z0-9-]{1,63})(?:/([a-z0-9.-]{1,253}))?)\.(\w+)[\s\v]*=[\s\v]*([^\s\v]+)$`)
	})
	limitNumber = regexp.MustCompile(`^[0-9]{1,15}(\.[0-9]{1,6})?$`)
	limitNames  = []string{"producer_byte_rate", consumerByteRate, "request_percentage", "controller_mutation_rate"}
)

// ReadLimits reads such a file as the plug-in does. A test gives both the same lines.
func ReadLimits(text string) []Limit {
	var all []Limit
	offset, seen := 0, map[string]bool{}
	for whole := range strings.Lines(text) {
		line := strings.TrimLeftFunc(whole, isBlank)
		at := offset + len(whole) - len(line)
		offset += len(whole)
		if line = strings.TrimRightFunc(line, isBlank); line != "" && line[0] != '#' {
			limit := readLimit(line, seen)
			limit.Offset = at
			all = append(all, limit)
		}
	}
	return all
}

// isBlank reports what Java's trim takes away.
func isBlank(r rune) bool { return r <= ' ' }

// readLimit reads a line, beside those that were seen.
func readLimit(line string, seen map[string]bool) Limit {
	parts := limitLine().FindStringSubmatch(line)
	if parts == nil {
		return Limit{Mistake: quoted(line) + " is no limit: write NAMESPACE.LIMIT = NUMBER or NAMESPACE/ACCOUNT.LIMIT = NUMBER"}
	}
	client, name, number := parts[1], parts[4], parts[5]
	value, _ := strconv.ParseFloat(number, 64)
	limited := client + "." + name
	switch {
	case !slices.Contains(limitNames, name):
		return Limit{Mistake: "there is no limit " + name[:min(len(name), longestQuote)] + ", only " + strings.Join(limitNames, ", ")}
	case !limitNumber.MatchString(number) || value == 0:
		return Limit{Mistake: quoted(number) + " is no number greater than 0, such as 1048576 or 12.5"}
	case seen[limited]:
		return Limit{Mistake: client + " has a " + name + " already"}
	}
	seen[limited] = true
	limit := Limit{Namespace: parts[2], Account: parts[3]}
	if name == consumerByteRate {
		limit.ConsumerByteRate = value
	}
	return limit
}

// longestQuote bounds what a message repeats of a line, in bytes.
const longestQuote = 64

func quoted(text string) string {
	if len(text) > longestQuote {
		return strconv.QuoteToASCII(strings.ToValidUTF8(text[:longestQuote], "")) + "..."
	}
	return strconv.QuoteToASCII(text)
}
