package clientconfig

import (
	"cmp"
	"path"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/script"
)

// maxSettings and maxDepth limit what is read from one text or object.
const maxSettings, maxDepth = 5000, 32

// parser extracts settings from text.
type parser struct {
	settings []*setting
	source   *source
	// place returns the position of a node, or of an offset in the text if node is nil.
	place func(node *document.Node, offset int) script.Place
	// flag is the preceding flag, if it still lacks a value. kcat is true after that program's name.
	flag string
	kcat bool
	// toggle is the preceding flag if it is a switch, which needs no value.
	toggle *setting
}

func (p *parser) add(name, value string, node *document.Node, offset int) {
	if len(p.settings) < maxSettings {
		p.settings = append(p.settings, newSetting(name, value, p.source, p.place(node, offset)))
	}
}

// hints are the words of which a text with relevant settings has at least one.
var hints = []string{"kafka", "bootstrap", "broker", "zookeeper", "security", "sasl", "profiles"}

// mayHoldSettings is a cheap test for whether a text is worth parsing.
func mayHoldSettings(text string) bool {
	text = strings.ToLower(text)
	return slices.ContainsFunc(hints, func(hint string) bool { return strings.Contains(text, hint) })
}

// profileFile captures the profile in the name of a Spring or Quarkus file.
var profileFile = regexp.MustCompile(`^application-(.+)\.\w+$`)

// parseFile returns the settings in a file, which is at a place.
func parseFile(name, text string, at script.Place) []*setting {
	name = path.Base(name)
	if !mayHoldSettings(text) && !mayHoldSettings(name) {
		return nil
	}
	p := parser{source: &source{file: name}, place: func(node *document.Node, offset int) script.Place {
		place := at
		if node != nil {
			offset = node.Source.Start
		}
		if at.Text != nil {
			place.Offset = offset
		}
		return place
	}}
	if found := profileFile.FindStringSubmatch(name); found != nil {
		p.source.profile = found[1]
	}
	switch extension := path.Ext(name); {
	case extension == ".sh" || strings.HasPrefix(text, "#!"):
		p.source.command = true
		p.words(text)
	case extension == ".properties" || !p.structured("", text, 0):
		p.lines(text)
	}
	return p.settings
}

// parseVariable returns the settings inside a variable, such as JAVA_OPTS or SPRING_APPLICATION_JSON.
func parseVariable(variable *setting) []*setting {
	text := strings.TrimSpace(variable.value)
	if !strings.ContainsAny(text, "=\n{") || !mayHoldSettings(text) {
		return nil
	}
	p := parser{source: &source{}, place: func(*document.Node, int) script.Place { return variable.place }}
	switch {
	case strings.HasPrefix(text, "-"):
		p.source.command = true
		p.words(text)
	case !p.structured("", text, 0):
		p.lines(text)
	}
	for _, s := range p.settings {
		s.secret = variable.secret
	}
	return p.settings
}

// structured reads YAML or JSON, and reports whether the text is a mapping in either.
func (p *parser) structured(prefix, text string, depth int) (ok bool) {
	file := p.source
	defer func() { p.source = file }()
	for doc, err := range document.Read(document.NewFile("", []byte(text))) {
		if err != nil || doc.Root.Kind != document.Mapping {
			break
		}
		ok, p.source = true, new(*file)
		before := len(p.settings)
		p.flatten(prefix, doc.Root, depth)
		noteProfile(p.settings[before:])
	}
	return ok
}

// noteProfile applies Spring's setting that restricts a document to a profile.
func noteProfile(document []*setting) {
	for _, s := range document {
		if s.key == "springconfigactivateonprofile" || s.key == "springprofiles" {
			s.source.profile = s.value
		}
	}
}

// flatten reads the scalars under a node as settings named by their path.
func (p *parser) flatten(name string, node *document.Node, depth int) {
	switch {
	case node == nil || depth > maxDepth:
	case node.Kind == document.Mapping:
		for _, entry := range node.Children {
			if depth == 0 && strings.HasPrefix(entry.Key, "%") {
				p.inProfile(entry.Key, func(rest string) { p.flatten(rest, entry, depth+1) })
				continue
			}
			p.flatten(strings.TrimPrefix(name+"."+entry.Key, "."), entry, depth+1)
		}
	case node.Kind == document.Sequence:
		p.flattenList(name, node, depth)
	case strings.Contains(strings.TrimSpace(node.Value), "\n") && mayHoldSettings(node.Value):
		p.embedded(name, node, depth)
	default:
		p.add(name, script.Scalar(node), node, 0)
	}
}

// inProfile calls read for a name that starts with a Quarkus profile, as in %prod.kafka.
func (p *parser) inProfile(name string, read func(rest string)) {
	file := p.source
	profile, rest, _ := strings.Cut(name, ".")
	p.source = &source{file: file.file, profile: profile}
	read(rest)
	p.source = file
}

func (p *parser) flattenList(name string, list *document.Node, depth int) {
	var scalars []string
	for i, item := range list.Children {
		switch key := item.Get("name").Text(); {
		case key != "" && item.Get("value") != nil:
			p.flatten(name+"."+key, item.Get("value"), depth+1)
		case key != "" && cmp.Or(item.Get("valueFrom"), item.Get("secretKeyRef")) != nil && len(p.settings) < maxSettings:
			p.add(name+"."+key, "", item, 0)
			from := cmp.Or(script.SourceName(item), script.SourceName(item.Get("valueFrom")), "another object")
			p.settings[len(p.settings)-1].unread = "comes from " + from + "; " + askDirectly
		case len(item.Children) > 0:
			p.flatten(name+"."+strconv.Itoa(i), item, depth+1)
		default:
			scalars = append(scalars, script.Scalar(item))
		}
	}
	if len(scalars) > 0 {
		p.add(name, strings.Join(scalars, ","), list, 0)
	}
}

// embedded reads a config file that is the value of a field.
func (p *parser) embedded(name string, node *document.Node, depth int) {
	at := p.place(node, 0)
	inner := parser{settings: p.settings, source: new(*p.source), place: func(*document.Node, int) script.Place { return at }}
	inner.source.file = cmp.Or(inner.source.file, name)
	if !inner.structured("", node.Value, depth+maxDepth/4) {
		inner.lines(node.Value)
	}
	p.settings = inner.settings
}

// lines reads properties, and the similar lines of INI, TOML, HOCON and .env files.
func (p *parser) lines(text string) {
	section, offset, first := "", 0, len(p.settings)
	for rest := text; rest != ""; offset = len(text) - len(rest) {
		var line string
		line, rest = logicalLine(rest)
		at := strings.IndexAny(line, "=:")
		switch {
		case line == "#---" || line == "!---": // Spring's document separator
			noteProfile(p.settings[first:])
			p.source, first = &source{file: p.source.file}, len(p.settings)
		case line == "" || strings.ContainsAny(line[:1], "#!;/"):
		case line[0] == '[':
			section = strings.Trim(line, "[]") + "."
		case at > 0:
			name := strings.Trim(strings.TrimPrefix(line[:at], "export "), "\"' \t")
			value := strings.ReplaceAll(strings.Trim(strings.TrimPrefix(line[at+1:], ">"), "\"', \t"), `\:`, ":")
			if strings.HasPrefix(name, "%") {
				p.inProfile(name, func(name string) { p.add(name, value, nil, offset) })
			} else if !strings.ContainsAny(name, " \t") {
				p.add(section+name, value, nil, offset)
			}
		}
	}
	noteProfile(p.settings[first:])
}

// logicalLine returns the first line of a text, joined with its continuations.
func logicalLine(text string) (line, rest string) {
	var joined strings.Builder
	for continued := true; continued && text != ""; {
		line, text, _ = strings.Cut(text, "\n")
		line, continued = strings.CutSuffix(strings.TrimSpace(line), `\`)
		joined.WriteString(line)
	}
	return joined.String(), text
}

// words reads the flags and assignments in an argument or a shell script.
func (p *parser) words(text string) {
	offset := 0
	for line := range strings.Lines(text) {
		for word := range strings.FieldsSeq(line) {
			if word[0] == '#' {
				break
			}
			p.word(strings.Trim(word, `"';\`), offset)
		}
		offset += len(line)
	}
}

// propertyFlags take NAME=VALUE in Kafka's tools.
var propertyFlags = setOf("command-property consumer-property producer-property producer-props")

func (p *parser) word(word string, offset int) {
	if word == "" {
		return
	}
	flag, toggle := p.flag, p.toggle
	p.flag, p.toggle = "", nil
	p.source.expands = p.source.expands || word[0] == '$' || word[0] == '@'
	name, value, assigns := strings.Cut(word, "=")
	if word[0] == '-' && strings.Contains(value, "=") && propertyFlags[strings.TrimLeft(name, "-")] {
		name, value, _ = strings.Cut(strings.Trim(value, `"'`), "=")
	}
	switch {
	case assigns:
		p.add(strings.TrimLeft(strings.TrimPrefix(strings.TrimPrefix(name, "-D"), "-X"), "-"), strings.Trim(value, `"'`), nil, offset)
	case toggle != nil && (word[0] == '$' || booleans[strings.ToUpper(word)] != ""):
		toggle.value = word
	case word[0] == '-' && isSwitch(word) && len(p.settings) < maxSettings:
		name, negated := strings.CutPrefix(strings.TrimLeft(word, "-"), "no-")
		p.add(name, strconv.FormatBool(!negated), nil, offset)
		p.toggle = p.settings[len(p.settings)-1]
	case word == "-b" && p.kcat:
		p.flag = "bootstrap-server"
	case word[0] == '-':
		p.flag = strings.TrimLeft(word, "-")
	case flag != "":
		p.add(flag, word, nil, offset)
	}
	// The first word of a script also looks like the value of the shell's -c.
	p.source.conditional = p.source.conditional || word == "if" || word == "case"
	p.kcat = p.kcat || path.Base(word) == "kcat" || path.Base(word) == "kafkacat"
}
