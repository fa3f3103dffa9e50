package document

import "strings"

// replace collects the edits that replace a node's value.
func (s *splicer) replace(n *Node) error {
	switch {
	case n.parent == nil:
		if s.doc.json || n.Source.Flow || len(n.Children) == 0 {
			s.replaceBytes(n.Source.Start, n.Source.End, s.flowStyle(n).text(n, ""))
			return nil
		}
		if s.doc.within != nil {
			return s.fail(n, errNoPlace)
		}
		lines := s.lines(n, 0)
		s.replaceBytes(s.lineStart(n.Source.Start), n.Source.End, strings.Join(lines, s.newline))
		return nil
	case s.inFlow(n):
		return s.replaceInFlow(n)
	case len(n.Children) > 0:
		return s.replaceByLines(n)
	case s.isBlockContainer(n):
		return s.replaceLines(n)
	default:
		return s.replaceScalar(n)
	}
}

// isBlockContainer reports whether n was a block mapping or sequence in the source.
func (s *splicer) isBlockContainer(n *Node) bool {
	return !n.Source.Flow && (n.Source.was == Mapping || n.Source.was == Sequence)
}

// replaceLines replaces a block collection with a single-line value.
func (s *splicer) replaceLines(n *Node) error {
	indicator := s.indicatorEnd(n)
	if indicator < 0 {
		return s.fail(n, errNoPlace)
	}
	s.insert(indicator, " "+s.plainText(n))
	if comment := s.lineEnd(indicator); comment < n.Source.Start {
		s.replaceBytes(comment, n.Source.End, "")
	} else {
		s.replaceBytes(indicator, n.Source.End, "")
	}
	return nil
}

// replaceByLines replaces a value with a non-empty block collection.
func (s *splicer) replaceByLines(n *Node) error {
	indicator := s.indicatorEnd(n)
	if indicator < 0 {
		return s.fail(n, errNoPlace)
	}
	if n.parent.Kind == Sequence {
		width := s.itemWidth(n.parent)
		lines := s.lines(n, s.column(indicator-1)+width)
		lines[0] = spaces(width-1) + strings.TrimLeft(lines[0], " ")
		s.replaceBytes(indicator, n.Source.End, strings.Join(lines, s.newline))
		return nil
	}
	text := s.newline + strings.Join(s.lines(n, s.childColumn(n)), s.newline)
	start := n.Source.Start
	for start > indicator && strings.IndexByte(" \t", s.data[start-1]) >= 0 {
		start--
	}
	if s.isFirst(n.Source.Start) && n.Source.Start > indicator {
		s.replaceBytes(s.lineStart(n.Source.Start), n.Source.End, strings.TrimPrefix(text, s.newline))
		return nil
	}
	s.replaceBytes(start, n.Source.End, "")
	s.insert(s.lineEnd(n.Source.End), text)
	return nil
}

// indicatorEnd returns the offset after the colon or dash that precedes n's value, or -1.
func (s *splicer) indicatorEnd(n *Node) int {
	if n.parent.Kind == Sequence {
		if dash := s.dash(n.parent, n); dash >= 0 {
			return dash + 1
		}
		return -1
	}
	offset := n.Source.Key
	if offset < 0 {
		return -1
	}
	if quote := s.data[offset]; quote == '"' || quote == '\'' {
		offset = quotedEnd(s.data, offset, "", quote)
	}
	for ; offset < len(s.data) && offset <= n.Source.Start; offset++ {
		if s.data[offset] == ':' && (offset+1 == len(s.data) || strings.IndexByte(" \t\r\n", s.data[offset+1]) >= 0) {
			return offset + 1
		}
	}
	return -1
}

// original returns a string's value before an Editor replaced it.
func (s *splicer) original(n *Node) (text string, ok bool) {
	root, err := s.asWritten()
	if err != nil {
		return "", false
	}
	original := find(root, n)
	return original.Text(), original != nil && original.Kind == String
}
