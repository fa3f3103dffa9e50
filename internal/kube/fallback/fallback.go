// Package fallback lets a command read its own namespaces where it may not list all, and records what it
// has missed. A command opts in through its context, so that those that need the whole cluster still fail.
package fallback

import (
	"context"
	"maps"
	"slices"
	"sync"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Scope is safe for concurrent use. A nil Scope has no namespaces.
type Scope struct {
	namespaces []string

	mutex     sync.Mutex
	forbidden map[string]partial
}

// partial is a list that was forbidden in all namespaces.
type partial struct {
	err error
	// read holds the namespaces in which it succeeded.
	read []string
}

type key struct{}

// With returns a context whose lists fall back to some namespaces. Empty names are ignored.
func With(ctx context.Context, namespaces ...string) context.Context {
	s := &Scope{forbidden: map[string]partial{}}
	for _, name := range namespaces {
		if name != "" && !slices.Contains(s.namespaces, name) {
			s.namespaces = append(s.namespaces, name)
		}
	}
	if len(s.namespaces) == 0 {
		return ctx
	}
	return context.WithValue(ctx, key{}, s)
}

// Of returns the Scope of a context, or nil.
func Of(ctx context.Context) *Scope {
	s, _ := ctx.Value(key{}).(*Scope)
	return s
}

// Namespaces returns the arguments of With.
func (s *Scope) Namespaces() []string {
	if s == nil {
		return nil
	}
	return s.namespaces
}

// List calls list for all namespaces and, if that is forbidden, for each of its own. It returns the
// first error if those are all forbidden too. resource is the name in RBAC rules.
func (s *Scope) List(resource string, list func(namespace string) error) error {
	result := partial{err: list(metav1.NamespaceAll)}
	if s == nil || !apierrors.IsForbidden(result.err) {
		return result.err
	}
	for _, namespace := range s.namespaces {
		if err := list(namespace); err == nil {
			result.read = append(result.read, namespace)
		} else if !apierrors.IsForbidden(err) {
			return err
		}
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if s.forbidden[resource] = result; len(result.read) == 0 {
		return result.err
	}
	return nil
}

// Missed returns the error for which a successful List has left out a namespace, or nil. An empty
// namespace means any.
func (s *Scope) Missed(resource, namespace string) error {
	if s == nil {
		return nil
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	if result := s.forbidden[resource]; len(result.read) > 0 && !slices.Contains(result.read, namespace) {
		return result.err
	}
	return nil
}

// Forbidden returns the sorted resources that could not be listed in all namespaces.
func (s *Scope) Forbidden() []string {
	if s == nil {
		return nil
	}
	s.mutex.Lock()
	defer s.mutex.Unlock()
	return slices.Sorted(maps.Keys(s.forbidden))
}
