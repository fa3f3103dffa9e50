package identity

import (
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"
)

// Limit is one line of the client limits file.
type Limit struct {
	// Offset is the byte offset of the line in the file.
	Offset int
	// Namespace and Account identify the clients that the limit applies to. Account is empty for a
	// namespace-wide limit.
	Namespace, Account string
	// Mistake describes why the line is invalid, and is empty for a valid line. If it is set,
	// Namespace is empty.
	Mistake string
	// ConsumerByteRate is the value of a consumer_byte_rate limit, and 0 for any other line.
	ConsumerByteRate float64
}

const consumerByteRate = "consumer_byte_rate"

// These patterns mirror Limits.java, where \s also matches \v. The large one is compiled lazily,
// because that is slow compared with most commands.
var (
	limitLine = sync.OnceValue(func() *regexp.Regexp {
		return regexp.MustCompile(`^(([a-z0-9-]{1,63})(?:/([a-z0-9.-]{1,253}))?)\.(\w+)[\s\v]*=[\s\v]*([^\s\v]+)$`)
	})
	limitNumber = regexp.MustCompile(`^[0-9]{1,15}(\.[0-9]{1,6})?$`)
	limitNames  = []string{"producer_byte_rate", consumerByteRate, "request_percentage", "controller_mutation_rate"}
)

// ReadLimits parses a limits file the way the plugin does. A shared test input keeps the two in
// sync.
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

// isBlank reports whether Java's String.trim removes r.
func isBlank(r rune) bool { return r <= ' ' }

// readLimit parses one line, using seen to detect duplicates.
func readLimit(line string, seen map[string]bool) Limit {
	parts := limitLine().FindStringSubmatch(line)
	if parts == nil {
		return Limit{Mistake: quoted(line) + " is not a valid limit: use NAMESPACE.LIMIT = NUMBER or NAMESPACE/ACCOUNT.LIMIT = NUMBER"}
	}
	client, name, number := parts[1], parts[4], parts[5]
	value, _ := strconv.ParseFloat(number, 64)
	limited := client + "." + name
	switch {
	case !slices.Contains(limitNames, name):
		return Limit{Mistake: "unknown limit " + name[:min(len(name), longestQuote)] + "; use one of " + strings.Join(limitNames, ", ")}
	case !limitNumber.MatchString(number) || value == 0:
		return Limit{Mistake: quoted(number) + " is not a positive number such as 1048576 or 12.5"}
	case seen[limited]:
		return Limit{Mistake: client + " already has a " + name}
	}
	seen[limited] = true
	limit := Limit{Namespace: parts[2], Account: parts[3]}
	if name == consumerByteRate {
		limit.ConsumerByteRate = value
	}
	return limit
}

// longestQuote limits how much of a line an error quotes, in bytes.
const longestQuote = 64

func quoted(text string) string {
	if len(text) > longestQuote {
		return strconv.QuoteToASCII(strings.ToValidUTF8(text[:longestQuote], "")) + "..."
	}
	return strconv.QuoteToASCII(text)
}
