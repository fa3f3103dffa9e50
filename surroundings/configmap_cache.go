package surroundings

import (
	"sync"
	"time"
)

// configMapTTL is how long a ConfigMap lookup is cached. It is longer than all passes of a review,
// and shorter than replacing a pod after a ConfigMap change, since the old pod must terminate
// first.
const configMapTTL = time.Second

// maxCacheBytes limits the size of the cache. A ConfigMap has at most 1 MiB, and typically a few
// kilobytes.
const maxCacheBytes = 8 << 20

// configMapCache is a short-lived cache of ConfigMap lookups. The zero value is ready to use. It is
// safe for concurrent use, but does not deduplicate concurrent misses.
type configMapCache struct {
	mutex   sync.Mutex
	entries map[objectKey]cacheEntry
	bytes   int
}

type cacheEntry struct {
	configMap ConfigMap
	knowledge Knowledge
	until     time.Time
}

// get returns a cached result or calls fetch. Unknown results are not cached.
func (r *configMapCache) get(key objectKey, fetch func() (ConfigMap, Knowledge)) (ConfigMap, Knowledge) {
	r.mutex.Lock()
	known, ok := r.entries[key]
	r.mutex.Unlock()
	if ok && time.Now().Before(known.until) {
		return known.configMap, known.knowledge
	}
	configMap, knowledge := fetch()
	if knowledge != Unknown {
		r.put(key, cacheEntry{configMap, knowledge, time.Now().Add(configMapTTL)})
	}
	return configMap, knowledge
}

// put adds an entry. A full cache is cleared, since its entries expire within a second anyway.
func (r *configMapCache) put(key objectKey, given cacheEntry) {
	size := len(key.namespace) + len(key.name)
	for key, text := range given.configMap.Data {
		size += len(key) + len(text.Value)
	}
	r.mutex.Lock()
	defer r.mutex.Unlock()
	if r.entries == nil || r.bytes+size > maxCacheBytes {
		r.entries, r.bytes = map[objectKey]cacheEntry{}, 0
	}
	r.entries[key] = given
	r.bytes += size
}
