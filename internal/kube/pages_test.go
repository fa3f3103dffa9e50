package kube

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// compacting lists pods with one-letter names. Each version but the last expires after its first page.
type compacting struct {
	client.Reader
	versions []string
	failure  error
	lists    int
}

func (c *compacting) List(_ context.Context, into client.ObjectList, options ...client.ListOption) error {
	asked := new(client.ListOptions).ApplyOptions(options)
	if asked.Continue == "" {
		c.lists++
	} else if len(c.versions) > 1 {
		c.versions = c.versions[1:]
		return c.failure
	}
	from, _ := strconv.Atoi(asked.Continue)
	names, list := c.versions[0][from:], into.(*corev1.PodList)
	if limit := int(asked.Limit); limit > 0 && len(names) > limit {
		names, list.Continue = names[:limit], strconv.Itoa(from+limit)
	}
	for _, name := range names {
		list.Items = append(list.Items, corev1.Pod{ObjectMeta: metav1.ObjectMeta{Name: string(name)}})
	}
	return nil
}

func TestEachListsAgainWithoutDuplicates(t *testing.T) {
	expired := apierrors.NewResourceExpired("the provided continue parameter is too old")
	for name, test := range map[string]struct {
		versions string
		failure  error
		want     string
		lists    int
	}{
		"no expiry":              {"abcde", expired, "abcde", 1},
		"one expiry":             {"abcde,abcde", expired, "abcde", 2},
		"pods changed meanwhile": {"bcde,acef", expired, "bcaef", 2},
		"pages always expire":    {"abcde,abcde,abcde,abcde,abcde", expired, "abcde", 3},
		"another error":          {"abcde,abcde", errors.New("forbidden"), "ab: forbidden", 1},
	} {
		reader, got := &compacting{versions: strings.Split(test.versions, ","), failure: test.failure}, ""
		if err := Each(t.Context(), reader, &corev1.PodList{}, 2, func(pod *corev1.Pod) error { got += pod.Name; return nil }); err != nil {
			got += ": " + err.Error()
		}
		if got != test.want || reader.lists != test.lists {
			t.Errorf("%s: got %q in %d lists, want %q in %d", name, got, reader.lists, test.want, test.lists)
		}
	}
}

func TestEachStopsAtTheCallersError(t *testing.T) {
	own, calls := apierrors.NewResourceExpired("of another list"), 0
	err := Each(t.Context(), &compacting{versions: []string{"abc"}}, &corev1.PodList{}, 2, func(*corev1.Pod) error { calls++; return own })
	if !errors.Is(err, own) || calls != 1 {
		t.Errorf("got %v after %d calls", err, calls)
	}
}

func TestRelistGivesUp(t *testing.T) {
	calls := 0
	err := Relist(2, func(int64) error { calls++; return apierrors.NewResourceExpired("too old") })
	if !apierrors.IsResourceExpired(err) || calls != 3 {
		t.Errorf("got %v after %d calls", err, calls)
	}
}
