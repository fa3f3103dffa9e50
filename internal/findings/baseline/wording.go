package baseline

import (
	"cmp"
	"embed"
	"io/fs"
	"maps"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"sync"

	"github.com/sluice-dev/sluice/internal/findings/about"
)

// wordingFiles hold the messages of the versions whose reports have no about field, and never
// change. A line has a rule, a message and optionally KEY=VALUE, separated by tabs. In the message,
// {KEY} stands for that key of an about.Item, and {*} for any other text.
//
//go:embed wordings/*.txt
var wordingFiles embed.FS

// wording is one line of those files.
type wording struct {
	pattern *regexp.Regexp
	implies about.Item
	// literal is the length of the fixed text. If several wordings fit, the longest is right.
	literal int
}

// wordings returns, by rule, a function that compiles its wordings on first use.
var wordings = sync.OnceValue(func() map[string]func() []wording {
	lines := map[string][]string{}
	names, _ := fs.Glob(wordingFiles, "wordings/*.txt") // the files are embedded
	for _, name := range names {
		text, _ := wordingFiles.ReadFile(name)
		for line := range strings.Lines(string(text)) {
			if rule, rest, ok := strings.Cut(strings.TrimRight(line, "\r\n"), "\t"); ok {
				lines[rule] = append(lines[rule], rest)
			}
		}
	}
	byRule := map[string]func() []wording{}
	for rule, own := range lines {
		byRule[rule] = sync.OnceValue(func() (all []wording) {
			for _, line := range own {
				all = append(all, compile(line))
			}
			slices.SortStableFunc(all, func(a, b wording) int { return cmp.Compare(b.literal, a.literal) })
			return all
		})
	}
	return byRule
})

func compile(line string) wording {
	message, implied, _ := strings.Cut(line, "\t")
	w, pattern := wording{implies: about.Item{}}, "(?s)^"
	if key, value, ok := strings.Cut(implied, "="); ok {
		w.implies[key] = value
	}
	for message != "" {
		var text, key string
		text, message, _ = strings.Cut(message, "{")
		key, message, _ = strings.Cut(message, "}")
		pattern, w.literal = pattern+regexp.QuoteMeta(text), w.literal+len(text)
		switch key {
		case "":
		case "*":
			pattern += ".*?"
		case "container", about.Client:
			pattern += "(?P<" + key + `>[a-zA-Z0-9./-]+)`
		default:
			pattern += "(?P<" + key + ">.*?)"
		}
	}
	w.pattern = regexp.MustCompile(pattern + "$")
	return w
}

// subjectsIn returns what a message names: one Item, which may be empty, or one for each part that
// it lists.
func subjectsIn(rule, message string) []about.Item {
	subject := about.Item{}
	if own := wordings()[rule]; own != nil {
		for _, w := range own() {
			if found := w.pattern.FindStringSubmatch(message); found != nil {
				maps.Copy(subject, w.implies)
				for i, key := range w.pattern.SubexpNames()[1:] {
					subject[key] = currentValue(key, found[i+1])
				}
				break
			}
		}
	}
	for _, key := range listedKeys {
		if subject[key] == "" {
			continue
		}
		var all []about.Item
		parts := strings.Split(strings.ReplaceAll(subject[key], " and ", ", "), ", ")
		for _, part := range slices.Compact(slices.Sorted(slices.Values(parts))) {
			one := maps.Clone(subject)
			one[key] = part
			all = append(all, one)
		}
		return all
	}
	return []about.Item{subject}
}

// listedKeys are the keys of which a message listed all values, rather than the first.
var listedKeys = []string{"operation", "copied"}

// listed returns an item's value for one of listedKeys, or "".
func listed(item about.Item) string { return cmp.Or(item[listedKeys[0]], item[listedKeys[1]]) }

// currentValue translates the value of a fact that has been reworded itself.
func currentValue(key, value string) string {
	switch key {
	case "copied":
		return strings.Replace(value, "the offsets of groups", "consumer offsets", 1)
	case "pod_security_breach":
		return strings.Replace(value, " does not say ", " does not set ", 1)
	case "mistake":
		if rest, ok := strings.CutSuffix(value, " already"); ok {
			return strings.Replace(rest, " has a ", " already has a ", 1)
		}
		return oldMistakes.Replace(value)
	default:
		return value
	}
}

var oldMistakes = strings.NewReplacer(" is no limit: write ", " is not a valid limit: use ", "there is no limit ", "unknown limit ",
	", only ", "; use one of ", " is no number greater than 0, such as ", " is not a positive number such as ")

var otherClients = sync.OnceValue(func() *regexp.Regexp { return regexp.MustCompile(`; (?:so it is for )?(\d{1,9}) other clients?\b`) })

// othersIn returns the number of further connections that a message counts.
func othersIn(message string) (count int) {
	if found := otherClients().FindStringSubmatch(message); found != nil {
		count, _ = strconv.Atoi(found[1]) // nine digits fit
	}
	return count
}
