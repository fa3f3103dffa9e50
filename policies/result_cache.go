package policies

import (
	"encoding/binary"
	"fmt"
	"sync"

	"github.com/open-policy-agent/opa/v1/ast"
)

// answers remembers what a rule found of certain facts. Rules see nothing else, and the pods of one workload
// have the same facts, as have many objects of a large run.
type answers struct {
	mutex sync.RWMutex
	by    map[string][]*ast.Term
}

// maxAnswers bounds those of one rule. Beyond it all are forgotten. Those about longer facts than so many bytes are
// not kept: a pod may have a megabyte in one variable.
const (
	maxAnswers = 32
	longFacts  = 4 << 10
)

func (a *answers) of(facts []byte) (found []*ast.Term, known bool) {
	a.mutex.RLock()
	defer a.mutex.RUnlock()
	found, known = a.by[string(facts)]
	return found, known
}

func (a *answers) keep(facts []byte, found []*ast.Term) {
	if len(facts) > longFacts {
		return
	}
	a.mutex.Lock()
	defer a.mutex.Unlock()
	if a.by == nil || len(a.by) == maxAnswers {
		a.by = map[string][]*ast.Term{}
	}
	a.by[string(facts)] = found
}

// sum writes the facts of a rule so that different ones differ.
func (o *observed) sum(rule *applied) []byte {
	sum := make([]byte, 0, 256)
	for _, at := range rule.facts {
		text := ""
		switch value := o.value(at).(type) {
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
