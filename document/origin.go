package document

// Origin maps a position in generated text to the position in a source file that it came from.
type Origin func(Position) Position

// NewGenerated returns a File for text that a tool such as kustomize generated. Its positions refer
// to the sources, so they cannot be used to edit it.
func NewGenerated(name string, data []byte, origin Origin) *File {
	return &File{Name: name, Data: data, origin: &origin}
}

// IsGenerated reports whether the file comes from NewGenerated.
func (f *File) IsGenerated() bool { return f.origin != nil }

func (o *Origin) of(at Position) Position {
	if o == nil {
		return at
	}
	return (*o)(at)
}
