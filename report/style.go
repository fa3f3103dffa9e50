package report

import "github.com/fatih/color"

// Style holds the colors and line width for terminal output.
type Style struct {
	good, bad, warn, faint, strong func(string) string
	// width is the line width in characters; 0 means unlimited.
	width int
}

// NewStyle returns a Style. Without colors, it leaves all text unchanged.
func NewStyle(colors bool) Style {
	paint := func(attributes ...color.Attribute) func(string) string {
		if !colors {
			return func(text string) string { return text }
		}
		c := color.New(attributes...)
		c.EnableColor()
		return func(text string) string { return c.Sprint(text) }
	}
	return Style{
		good:   paint(color.FgGreen),
		bad:    paint(color.FgRed, color.Bold),
		warn:   paint(color.FgYellow),
		faint:  paint(color.Faint),
		strong: paint(color.Bold),
	}
}

// Within returns a copy of the style with the given line width; 0 means unlimited.
func (s Style) Within(width int) Style {
	s.width = width
	return s
}

// maxPageWidth is the maximum width of wrapped prose, excluding its indentation.
const maxPageWidth = 78

// PageWidth returns the width at which to wrap prose.
func (s Style) PageWidth() int {
	if s.width > 0 {
		return min(s.width-2, maxPageWidth)
	}
	return maxPageWidth
}

// Added styles an added line in a diff.
func (s Style) Added(text string) string { return s.good(text) }

// Removed styles a removed line in a diff.
func (s Style) Removed(text string) string { return s.warn(text) }

// Heading styles a heading.
func (s Style) Heading(text string) string { return s.strong(text) }

// Faint styles secondary information.
func (s Style) Faint(text string) string { return s.faint(text) }

// Bad styles an error.
func (s Style) Bad(text string) string { return s.bad(text) }

// Good styles a success.
func (s Style) Good(text string) string { return s.good(text) }

// Doubt styles a warning.
func (s Style) Doubt(text string) string { return s.warn(text) }
