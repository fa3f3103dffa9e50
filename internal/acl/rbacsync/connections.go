package rbacsync

import (
	"context"
	"fmt"
	"maps"
	"sync"

	"github.com/sluice-dev/sluice/internal/kafka"
)

// connections keeps two entries of the config from managing one Kafka cluster, where they would remove each
// other's ACLs.
type connections struct {
	mutex sync.Mutex
	// open holds the connected entries by name.
	open map[string]connection
	// same holds the result for each pair of entries that had one cluster ID.
	same map[comparison]bool
}

type connection struct {
	id      string
	options kafka.Options
}

// comparison is for an entry that connected while an earlier one was connected.
type comparison struct{ id, earlier, later string }

func newConnections() *connections {
	return &connections{open: map[string]connection{}, same: map[comparison]bool{}}
}

// add records a connected entry, and fails if an earlier one manages its cluster. The caller must then remove it.
func (all *connections) add(ctx context.Context, name string, own connection) error {
	all.mutex.Lock()
	others, known := maps.Clone(all.open), maps.Clone(all.same)
	for pair, same := range known {
		if same && pair.id == own.id && pair.later == name { // also while the earlier one reconnects
			all.mutex.Unlock()
			return sameClusterError(pair)
		}
	}
	all.open[name] = own
	all.mutex.Unlock()
	for earlier, other := range others {
		pair := comparison{own.id, earlier, name}
		_, compared := known[pair]
		if _, reversed := known[comparison{own.id, name, earlier}]; other.id != own.id || compared || reversed {
			continue
		}
		same, err := sameCluster(ctx, own.options, other.options)
		if err != nil {
			return fmt.Errorf("checking that %s, which has the same Kafka cluster ID, is another cluster: %w", earlier, err)
		}
		all.mutex.Lock()
		all.same[pair] = same
		all.mutex.Unlock()
		if same {
			return sameClusterError(pair)
		}
	}
	return nil
}

func sameClusterError(pair comparison) error {
	return fmt.Errorf("%s and %s are the same Kafka cluster, and would remove each other's ACLs; remove one from rbacSync.clusters, or correct its bootstrap address", pair.earlier, pair.later)
}

func (all *connections) remove(name string) {
	all.mutex.Lock()
	defer all.mutex.Unlock()
	delete(all.open, name)
}

func sameCluster(ctx context.Context, first, second kafka.Options) (bool, error) {
	a, err := kafka.Connect(first)
	if err != nil {
		return false, err
	}
	defer a.Close()
	b, err := kafka.Connect(second)
	if err != nil {
		return false, err
	}
	defer b.Close()
	return kafka.SameCluster(ctx, a, b)
}
