package script

import "strings"

// Option is a command-line option with its value.
type Option struct {
	Name string
	Word
}

// Options holds the options of a command, in order.
type Options []Option

// ReadOptions parses "--name value" and "--name=value".
func ReadOptions(words []Word) (read Options) {
	for i := 0; i < len(words); i++ {
		word := words[i]
		if !strings.HasPrefix(word.Text, "--") {
			continue
		}
		name, value, given := strings.Cut(word.Text, "=")
		switch {
		case given:
			word.Text = value
		case i+1 < len(words) && !strings.HasPrefix(words[i+1].Text, "--"):
			i++
			word = words[i]
		}
		read = append(read, Option{name, word})
	}
	return read
}

// All returns the options with the given name.
func (o Options) All(name string) (found Options) {
	for _, one := range o {
		if one.Name == name {
			found = append(found, one)
		}
	}
	return found
}

// First returns the first option with the given name, or nil.
func (o Options) First(name string) *Option {
	if found := o.All(name); len(found) > 0 {
		return &found[0]
	}
	return nil
}

// Or returns the option's value, or otherwise if o is nil.
func (o *Option) Or(otherwise string) string {
	if o == nil {
		return otherwise
	}
	return o.Text
}
