package document

// slab allocates nodes and child lists in batches. A document has hundreds of each, all with the
// same lifetime.
type slab struct {
	nodes    []Node
	pointers []*Node
	// expected is the estimated number of nodes, or the actual number if exact is set.
	expected int
	exact    bool
	// madeNodes and madePointers count the allocations so far.
	madeNodes, madePointers int
}

// slabSize is the maximum batch size. That many 112-byte nodes stay just below Go's 32 KiB
// threshold for large objects.
const slabSize = 292

// bytesPerNode is the typical source size of a value and its key in a pod. The estimate lets a
// small input, such as an annotation, get a small slab.
const bytesPerNode = 20

// newSlab returns a slab for a source text of the given size in bytes.
func newSlab(text int) slab { return slab{expected: text/bytesPerNode + 1} }

// slabOf returns a slab for an exact number of nodes. Avoiding waste matters, because a large run
// keeps thousands of trees.
func slabOf(nodes int) slab { return slab{expected: nodes, exact: true} }

// next returns the size of the next batch, given the number allocated so far.
func (s *slab) next(made int) int {
	if s.exact && made < s.expected {
		return min(s.expected-made, slabSize)
	}
	if made == 0 {
		return min(max(s.expected, 4), slabSize)
	}
	return min(max(made/4, 16), slabSize)
}

func (s *slab) node() *Node {
	if len(s.nodes) == 0 {
		s.nodes = make([]Node, s.next(s.madeNodes))
		s.madeNodes += len(s.nodes)
	}
	n := &s.nodes[0]
	s.nodes = s.nodes[1:]
	return n
}

// list returns an empty slice with a capacity of exactly n, so that an append cannot overwrite a
// neighbor.
func (s *slab) list(n int) []*Node {
	if n == 0 {
		return nil
	}
	if n > len(s.pointers) {
		if n > slabSize/4 {
			return make([]*Node, 0, n)
		}
		s.pointers = make([]*Node, max(n, s.next(s.madePointers)))
		s.madePointers += len(s.pointers)
	}
	list := s.pointers[:0:n]
	s.pointers = s.pointers[n:]
	return list
}
