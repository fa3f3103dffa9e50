package document

import "iter"

// Preserve does nothing: [Document.Pristine] works without it.
//
// Deprecated: Remove the call.
func (*Document) Preserve() {}

// ReadSome is like [Read], but skips the YAML documents whose text wanted rejects.
//
// Deprecated: Use [ReadObjects], which also yields each item of a List separately.
func ReadSome(file *File, wanted func(text []byte) bool) iter.Seq2[*Document, error] {
	return func(yield func(*Document, error) bool) {
		s := stream{file: file, yield: yield}
		s.read(wanted)
	}
}
