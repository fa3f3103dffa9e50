package report

import (
	"bytes"
	"fmt"
	"io"
	"strings"

	"github.com/sluice-dev/sluice/diagnosis"
)

// Symptoms writes the symptoms found in logs as human-readable text.
type Symptoms struct {
	to    io.Writer
	style Style
	// explained maps a meaning to the position where it was explained. checked and fixed mark the
	// causes whose check command and fix have been printed.
	explained      map[*diagnosis.Meaning]string
	checked, fixed map[string]bool
}

// NewSymptoms returns a writer of symptoms.
func NewSymptoms(to io.Writer, style Style) *Symptoms {
	return &Symptoms{to: to, style: style, explained: map[*diagnosis.Meaning]string{}, checked: map[string]bool{}, fixed: map[string]bool{}}
}

// Write prints a symptom's first occurrence, its meaning and its possible causes: a single cause
// with its fix, or several with commands to distinguish them. Explanations are printed only once.
func (s *Symptoms) Write(seen *diagnosis.Symptom) error {
	var out bytes.Buffer
	at := fmt.Sprintf("%s:%d", oneLine(seen.FirstLog), seen.First.Number)
	fmt.Fprintf(&out, "%s %s\n", s.style.strong(at+":"), excerpt(seen))
	meaning := seen.Sign.Meaning
	if before, explained := s.explained[meaning]; explained {
		fmt.Fprintf(&out, "    same explanation as %s\n", before)
	} else {
		s.explained[meaning] = at
		s.explain(&out, meaning)
	}
	_, err := out.WriteTo(s.to)
	return err
}

// WriteACL prints the command that would have allowed a denied request.
func (s *Symptoms) WriteACL(log string, line int, command string) error {
	_, err := fmt.Fprintf(s.to, "%s request denied; to allow it, run:\n    %s\n", s.style.strong(fmt.Sprintf("%s:%d:", oneLine(log), line)), command)
	return err
}

func (s *Symptoms) explain(out *bytes.Buffer, meaning *diagnosis.Meaning) {
	if meaning.Says != "" {
		fmt.Fprintf(out, "    %s\n", meaning.Says)
	}
	if meaning.Normal != "" {
		fmt.Fprintf(out, "    Normal %s.\n", meaning.Normal)
	}
	if len(meaning.Causes) == 1 {
		cause := &meaning.Causes[0]
		fmt.Fprintf(out, "    %s\n", s.title(cause))
		if meaning.Says != "" {
			s.writeCheck(out, "    ", cause)
		}
		if !s.fixed[cause.Title] {
			s.fixed[cause.Title] = true
			paragraph(out, "    fix: ", cause.Fix)
		}
		return
	}
	order := ", most likely first"
	if meaning.Says == "" {
		order = "" // rules that share a log line are not ranked
	}
	fmt.Fprintf(out, "    %d possible causes%s:\n", len(meaning.Causes), order)
	for i := range meaning.Causes {
		cause := &meaning.Causes[i]
		fmt.Fprintf(out, "    %d. %s\n", i+1, s.title(cause))
		if s.checked[cause.Title] {
			continue
		}
		s.checked[cause.Title] = true
		s.writeCheck(out, "       ", cause)
		if len(cause.Rules) == 0 {
			paragraph(out, "       fix: ", cause.Fix)
		}
	}
	if len(meaning.Rules()) > 0 {
		out.WriteString("    Run sluice explain RULE for the fix.\n")
	}
}

// writeCheck prints the command that confirms a cause, on its own line for easy copying.
func (s *Symptoms) writeCheck(out *bytes.Buffer, margin string, cause *diagnosis.Cause) {
	fmt.Fprintf(out, "%s%s\n%sif so, it shows %s\n", margin, cause.Look, margin, cause.Shows)
}

// title formats a cause and the rules that detect it.
func (s *Symptoms) title(cause *diagnosis.Cause) string {
	if len(cause.Rules) == 0 {
		return s.style.warn(cause.Title)
	}
	return s.style.warn(cause.Title) + " " + s.style.faint("["+strings.Join(cause.Rules, ", ")+"]")
}

// paragraph writes text after lead, aligning continuation lines.
func paragraph(out *bytes.Buffer, lead, text string) {
	for line := range strings.Lines(text) {
		fmt.Fprintf(out, "%s%s\n", lead, strings.TrimSuffix(line, "\n"))
		lead = strings.Repeat(" ", len(lead))
	}
}

// excerptLength is the maximum length of a log excerpt, in characters.
const excerptLength = 300

// excerpt returns the log line. A long line is clipped to the text from the match on, and to as much
// of its start as still fits: that is where ztunnel names the client.
func excerpt(seen *diagnosis.Symptom) string {
	text := seen.First.Text
	line := []rune(text)
	if len(line) <= excerptLength {
		return text
	}
	matched := []rune(text[seen.Sign.Start(text):])
	if len(matched) > excerptLength {
		return "..." + string(matched[:excerptLength]) + "..."
	}
	return string(line[:excerptLength-len(matched)]) + "..." + string(matched)
}

// Flush prints the count and last occurrence of each repeated symptom, which shows whether it is
// ongoing, and then the totals.
func (s *Symptoms) Flush(symptoms []*diagnosis.Symptom, lines int) error {
	var out bytes.Buffer
	for _, seen := range symptoms {
		if seen.Count > 1 {
			fmt.Fprintf(&out, "%s %d occurrences, last seen here: %s\n",
				s.style.strong(fmt.Sprintf("%s:%d:", oneLine(seen.LastLog), seen.Last.Number)), seen.Count, seen.Sign.Text)
		}
		if seen.MoreACLs {
			out.WriteString("    More requests were denied than commands are shown; run sluice acl learn on the log for all of their ACLs.\n")
		}
	}
	sum := Count(lines, "line") + ": "
	if len(symptoms) == 0 {
		sum += "no known symptoms"
	} else {
		sum += Count(len(symptoms), "symptom")
	}
	fmt.Fprintln(&out, s.style.strong(sum))
	_, err := out.WriteTo(s.to)
	return err
}
