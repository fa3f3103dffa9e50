package surroundings

import (
	"context"
	"errors"
	"fmt"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/sluice-dev/sluice/internal/kube/watch"
)

// ListGap returns the gap for a kind whose objects could not be listed.
func ListGap(kind Kind, err error) Gap {
	return failureGap(kind.Name+" objects", "list "+kind.Resource()+" in all namespaces", err)
}

// failureGap returns the gap for a failed request that needs a permission.
func failureGap(what, permission string, err error) Gap {
	if apierrors.IsForbidden(err) {
		return Gap{Message: fmt.Sprintf("reading %s is forbidden; ask for permission to %s", what, permission)}
	}
	return Gap{Message: fmt.Sprintf("reading %s failed (%v); try again", what, err)}
}

// Settled reports whether every watch has synced, has failed, or is for a kind that the cluster does
// not serve. Gaps explains the failures.
func (c *Cluster) Settled() bool {
	for _, w := range c.watches {
		if errors.Is(w.Failure(), watch.ErrNotSynced) {
			return false
		}
	}
	return c.mesh == nil || !errors.Is(c.mesh.Failure(), watch.ErrNotSynced)
}

// gaps implements gapReporter.
func (c *Cluster) gaps(ctx context.Context, kind Kind, namespace string) []Gap {
	switch w := c.watches[kind]; {
	case w != nil:
		if err := w.Failure(); err != nil {
			if _, ok := c.own(ctx, w, namespace); !ok {
				return []Gap{ListGap(kind, err)}
			}
		}
	case kind == ConfigMapKind:
		return c.failed.get(scope{kind, namespace})
	case kind == MeshConfig && c.mesh != nil:
		if err := c.mesh.Failure(); err != nil {
			return []Gap{failureGap("the mesh config", "list configmaps in namespace "+c.istiod, err)}
		}
		return c.failed.get(scope{kind, c.istiod})
	case c.fallback.Load() != nil:
		if err := c.fallback.Load().Missed(kind.Resource(), namespace); err != nil {
			return []Gap{ListGap(kind, err)}
		}
	}
	return nil
}

// noteConfigMap records the outcome of fetching a ConfigMap.
func (c *Cluster) noteConfigMap(namespace, name string, err error) {
	var gap Gap
	if err != nil {
		gap = failureGap("ConfigMap "+namespace+"/"+name, "get configmaps in namespace "+namespace, err)
	}
	c.failed.set(scope{ConfigMapKind, namespace}, name, gap)
	if namespace == c.istiod && MeshConfigMap(name) {
		c.failed.set(scope{MeshConfig, namespace}, name, gap)
	}
}

// maxFailures limits the scopes in fetchFailures.
const maxFailures = 1 << 14

// fetchFailures holds the last failed fetch in each scope. The zero value is ready to use.
type fetchFailures struct {
	mutex sync.Mutex
	last  map[scope]fetchFailure
}

type fetchFailure struct {
	name string
	gaps []Gap
}

// set records a failure to fetch an object, or a success if gap is the zero value.
func (f *fetchFailures) set(at scope, name string, gap Gap) {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	switch {
	case gap.Message != "":
		if f.last == nil || len(f.last) == maxFailures {
			f.last = map[scope]fetchFailure{}
		}
		f.last[at] = fetchFailure{name, []Gap{gap}}
	case f.last[at].name == name:
		delete(f.last, at)
	}
}

func (f *fetchFailures) get(at scope) []Gap {
	f.mutex.Lock()
	defer f.mutex.Unlock()
	return f.last[at].gaps
}
