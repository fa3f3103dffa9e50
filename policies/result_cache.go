package policies

import (
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/open-policy-agent/opa/v1/ast"
)

// resultCache memoizes a rule's findings, keyed by the facts that it reads. The pods of one
// workload have the same facts, as do many objects in a large run. It is safe for concurrent use.
type resultCache struct {
	mutex   sync.RWMutex
	entries map[string][]*ast.Term
}

// The cache is cleared when it has maxCachedResults entries. Keys longer than maxCacheKey bytes are
// not stored, because a single variable can hold a megabyte.
const (
	maxCachedResults = 32
	maxCacheKey      = 4 << 10
)

func (c *resultCache) get(facts []byte) (found []*ast.Term, known bool) {
	c.mutex.RLock()
	defer c.mutex.RUnlock()
	found, known = c.entries[string(facts)]
	return found, known
}

func (c *resultCache) put(facts []byte, found []*ast.Term) {
	if len(facts) > maxCacheKey {
		return
	}
	c.mutex.Lock()
	defer c.mutex.Unlock()
	if c.entries == nil || len(c.entries) == maxCachedResults {
		c.entries = map[string][]*ast.Term{}
	}
	c.entries[string(facts)] = found
}

// cacheKey encodes the values of a rule's facts unambiguously.
func (v *factValues) cacheKey(rule *boundRule) []byte {
	sum := make([]byte, 0, 256)
	for _, at := range rule.facts {
		text := ""
		switch value := v.value(at).(type) {
		case string:
			text = value
		case bool:
			if value {
				text = "t"
			}
		default:
			text = fmt.Sprint(value)
		}
		sum = append(binary.AppendUvarint(sum, uint64(len(text))), text...)
	}
	return sum
}
