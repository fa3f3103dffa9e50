package teamstatus

import (
	"encoding/json"
	"maps"
	"slices"
)

// grantsOverhead is the size of a Grants without ACLs.
const grantsOverhead = 128

// shrink makes an entry fit in size bytes. The namespace's own bindings come first, because only they
// decide the exit code of its pipelines. Of what other namespaces add, the largest share is cut.
func (c *Cluster) shrink(size int) {
	if Size(c) <= size {
		return
	}
	whole := *c
	c.Requests, c.ACLs, c.Owned, c.Access = nil, nil, nil, nil
	for c.MoreRequests += len(whole.Requests); Size(c) > size && len(c.Delegated)+len(c.Bindings) > 0; c.Truncated = true {
		if Size(c.Delegated) > size/4 || len(c.Bindings) == 0 {
			c.Delegated = c.Delegated[:len(c.Delegated)/2]
		} else {
			c.Bindings = c.Bindings[:len(c.Bindings)*3/4]
		}
	}
	c.Requests = fitRequests(whole.Requests, min(size/4, size-Size(c)))
	// Any namespace can add to the ACLs, so they leave some room for those on the owner's names.
	reserved := min(Size(whole.Owned)+Size(whole.Access)+grantsOverhead*len(whole.Access), size/8)
	if c.MoreRequests -= len(c.Requests); Size(c)+Size(whole.ACLs)+reserved <= size {
		c.ACLs = whole.ACLs
	}
	if grants, fit := fitGrants(whole.Access, size-Size(c)-Size(whole.Owned)); fit {
		c.Owned, c.Access = whole.Owned, grants
	}
}

// fairShare returns the largest limit for which the sizes, each cut to it, add up to at most room.
func fairShare(sizes []int, room int) int {
	slices.Sort(sizes)
	for i, size := range sizes {
		if share := room / (len(sizes) - i); size > share {
			return share
		}
		room -= size
	}
	return slices.Max(append(sizes, 0))
}

func fitRequests(all []Request, room int) (kept []Request) {
	used := map[string]int{}
	for i := range all {
		used[all[i].Namespace] += Size(&all[i]) + 1
	}
	share := fairShare(slices.Collect(maps.Values(used)), room)
	clear(used)
	for i := range all {
		if size := Size(&all[i]) + 1; used[all[i].Namespace]+size <= share {
			kept, used[all[i].Namespace] = append(kept, all[i]), used[all[i].Namespace]+size
		}
	}
	return kept
}

func fitGrants(all []Grants, room int) (kept []Grants, fit bool) {
	sizes := make([]int, len(all))
	for i := range all {
		sizes[i] = Size(all[i].ACLs)
	}
	if room -= grantsOverhead * len(all); room < 0 {
		return nil, false
	}
	share := fairShare(sizes, room)
	for _, one := range all {
		for len(one.ACLs) > 0 && Size(one.ACLs) > share {
			keep := len(one.ACLs) * 3 / 4
			one.ACLs, one.Omitted = one.ACLs[:keep], one.Omitted+len(one.ACLs)-keep
		}
		kept = append(kept, one)
	}
	return kept, true
}

// Size returns the bytes that a part of a status takes.
func Size(part any) int { return len(encode(part)) }

func encode(value any) string {
	text, _ := json.Marshal(value) // all of its types have a JSON form
	return string(text)
}
