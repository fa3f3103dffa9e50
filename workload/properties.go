package workload

import (
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/script"
)

// This file has its own parser for Java properties, because existing libraries do not report
// positions. The best of them, github.com/magiconair/properties, also leaks a goroutine for each
// malformed line. The tests use it as the reference.

// ServersProperty is the catalogue's collective name for ZooKeeper's server.N properties.
const ServersProperty = "servers"

// fileProperties holds the properties of a config file.
type fileProperties struct {
	settings map[string]Setting
	// hidden holds the lines whose property name is partly unknown.
	hidden []hiddenName
	// complete is true if the file cannot contain any other property.
	complete bool
	// rivals holds, by name, the earlier values that apply if a later line turns out not to be written.
	rivals map[string][]string
}

// hiddenName is a pattern for a partly unknown property name, with the setting on that line.
type hiddenName struct {
	catalogue.Pattern
	setting Setting
}

// readProperties parses a config file. The last line for a property wins.
func readProperties(file script.Content) fileProperties {
	read := fileProperties{settings: map[string]Setting{}, rivals: map[string][]string{}, complete: true}
	var servers []string
	for i := 0; i < len(file); {
		count := logicalLine(file[i:])
		name, setting, ok := readProperty(file[i : i+count])
		sure := file[i].Sure
		i += count
		switch {
		case !ok:
		case strings.Contains(name, script.HiddenMark):
			setting.doubtful = true
			read.hide(hiddenName{strings.Split(name, script.HiddenMark), setting.withUnknownValue()})
		default:
			read.set(name, setting, sure)
			if strings.HasPrefix(name, "server.") {
				servers = append(servers, name)
			}
		}
	}
	read.addServers(servers)
	return read
}

// ReadSettings parses the properties of a config file. The last line for a property wins.
func ReadSettings(file script.Content) map[string]Setting { return readProperties(file).settings }

// set records a line. sure is false if the line may be absent.
func (f *fileProperties) set(name string, setting Setting, sure bool) {
	before, ok := f.settings[name]
	setting.doubtful = !sure && (!ok || before.doubtful)
	if ok && !sure {
		f.rivals[name] = append(f.rivals[name], before.Written())
	} else {
		delete(f.rivals, name)
	}
	f.settings[name] = setting
}

// hide records a line with a partly unknown name. Earlier properties that it may override become
// unknown.
func (f *fileProperties) hide(name hiddenName) {
	f.hidden = append(f.hidden, name)
	f.complete = f.complete && !name.Matches("")
	for known, before := range f.settings {
		if name.Matches(known) {
			f.settings[known] = before.withUnknownValue()
		}
	}
}

// get returns a property from the file. ok is false if the file does not set it, or if that cannot
// be determined.
func (f *fileProperties) get(name string) (setting Setting, ok bool) {
	if setting, ok = f.settings[name]; ok || !f.complete {
		return setting, ok
	}
	for _, hidden := range f.hidden {
		if hidden.Matches(name) {
			return hidden.setting, true
		}
	}
	return Setting{}, false
}

// withUnknownValue returns a copy of the setting whose value is unknown.
func (s Setting) withUnknownValue() Setting {
	s.Value, s.Shape, s.Known = "", "", false
	return s
}

// logicalLine returns the number of physical lines in the first logical line.
func logicalLine(file script.Content) int {
	for i, l := range file {
		if l.Any || !continues(l.Text) || i == 0 && isComment(l.Text) {
			return i + 1
		}
	}
	return len(file)
}

// continues reports whether a line ends in an unescaped backslash.
func continues(text string) bool { return (len(text)-len(strings.TrimRight(text, `\`)))%2 == 1 }

func isComment(text string) bool {
	text = strings.TrimLeft(text, " \t\f")
	return text == "" || text[0] == '#' || text[0] == '!'
}

// readProperty parses one logical line. ok is false for a comment. A line that may set any property
// has the name HiddenMark.
func readProperty(lines script.Content) (name string, setting Setting, ok bool) {
	first := lines[0]
	setting = Setting{Known: true, Place: first.Place, Source: first.Source}
	if isComment(first.Text) && !first.Any {
		return "", setting, false
	}
	var text strings.Builder
	for _, l := range lines {
		if l.Any {
			return script.HiddenMark, setting, true
		}
		setting.Known = setting.Known && l.Sure
		part := strings.TrimLeft(l.Text, " \t\f")
		if continues(part) {
			part = part[:len(part)-1]
		}
		text.WriteString(part)
	}
	if text.Len() == 0 {
		return "", setting, false
	}
	name, value, ok := cutProperty(text.String())
	if !ok {
		return script.HiddenMark, setting, true // the server cannot parse it either
	}
	if setting.Offset >= 0 {
		setting.Offset += len(first.Text) - len(strings.TrimLeft(first.Text, " \t\f"))
	}
	setting.Value = strings.TrimSpace(value)
	// Kafka's config providers expand ${name:key}, and start scripts expand ${NAME}.
	if strings.Contains(value, script.HiddenMark) || strings.Contains(value, "${") {
		setting.Known = false
	}
	if !setting.Known {
		setting.Shape = strings.ReplaceAll(setting.Value, script.HiddenMark, HiddenPart)
		setting.Value = ""
	}
	return name, setting, true
}

// cutProperty splits a logical line as java.util.Properties does: the name ends at the first
// unescaped "=", ":" or whitespace. ok is false for an invalid escape sequence.
func cutProperty(text string) (name, value string, ok bool) {
	end := 0
	for ; end < len(text) && strings.IndexByte("=: \t\f", text[end]) < 0; end++ {
		if text[end] == '\\' {
			end++
		}
	}
	end = min(end, len(text))
	rest := strings.TrimLeft(text[end:], " \t\f")
	if rest != "" && (rest[0] == '=' || rest[0] == ':') {
		rest = strings.TrimLeft(rest[1:], " \t\f")
	}
	name, nameOk := unescapeProperty(text[:end])
	value, valueOk := unescapeProperty(rest)
	return name, value, nameOk && valueOk
}

// unescapeProperty decodes the escape sequences in a name or value. Kafka and ZooKeeper load their
// files as byte streams, which Java decodes as Latin-1.
func unescapeProperty(text string) (string, bool) {
	var out strings.Builder
	for i := 0; i < len(text); i++ {
		c := rune(text[i])
		if c == '\\' && i+1 < len(text) {
			i++
			c = rune(text[i])
			switch c {
			case 't', 'n', 'r', 'f':
				c = map[rune]rune{'t': '\t', 'n': '\n', 'r': '\r', 'f': '\f'}[c]
			case 'u':
				if i+4 >= len(text) {
					return "", false
				}
				code, err := strconv.ParseUint(text[i+1:i+5], 16, 16)
				if err != nil {
					return "", false
				}
				c = rune(code)
				i += 4
			}
		}
		out.WriteRune(c)
	}
	return out.String(), true
}

// addServers collects the server.N properties under ServersProperty. The value is unknown if
// ZooKeeper keeps the servers in a dynamic config file, which it rewrites itself.
func (f *fileProperties) addServers(names []string) {
	if dynamic, ok := f.settings["dynamicConfigFile"]; ok {
		f.settings[ServersProperty] = dynamic.withUnknownValue()
		return
	}
	for _, hidden := range f.hidden {
		if strings.HasPrefix(hidden.Pattern[0], "server.") {
			f.settings[ServersProperty] = hidden.setting
			return
		}
	}
	var all Setting
	var values []string
	seen := map[string]bool{}
	for _, name := range names {
		server := f.settings[name]
		if seen[name] {
			continue
		}
		seen[name] = true
		if len(values) == 0 {
			all = server
		}
		all.Known = all.Known && server.Known
		values = append(values, name+"="+server.Value)
	}
	if len(values) == 0 {
		return
	}
	all.Value = strings.Join(values, " ")
	if !all.Known {
		all.Value = ""
	}
	f.settings[ServersProperty] = all
}
