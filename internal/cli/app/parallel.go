package app

import (
	"context"
	"runtime"
	"sync"
)

// windowPerWorker is the number of results per worker that may queue behind a slow item. It bounds
// memory use.
const windowPerWorker = 4

// inOrder runs work on the items in parallel and calls emit sequentially, in item order. It stops
// at the first error from emit or when ctx is done, and waits for its goroutines before returning.
func inOrder[Item, Result any](ctx context.Context, items []Item, work func(Item) Result, emit func(Result) error) error {
	ctx, cancel := context.WithCancel(ctx)
	var running sync.WaitGroup
	defer running.Wait()
	defer cancel()

	type job struct {
		item   Item
		result chan Result
	}
	jobs := make(chan job)
	workers := min(runtime.GOMAXPROCS(0), len(items))
	for range workers {
		// Reuse goroutines across items so that each stack grows only once.
		running.Go(func() {
			for next := range jobs {
				next.result <- work(next.item)
			}
		})
	}
	waiting := make(chan chan Result, workers*windowPerWorker)
	running.Go(func() {
		defer close(waiting)
		defer close(jobs)
		for _, item := range items {
			next := job{item, make(chan Result, 1)}
			select {
			case waiting <- next.result:
			case <-ctx.Done():
				return
			}
			select {
			case jobs <- next:
			case <-ctx.Done():
				return
			}
		}
	})
	for result := range waiting {
		select {
		case done := <-result:
			// A result may be incomplete if the context was canceled meanwhile.
			if ctx.Err() != nil {
				return ctx.Err()
			}
			if err := emit(done); err != nil {
				return err
			}
		case <-ctx.Done():
			return ctx.Err()
		}
	}
	return ctx.Err()
}
