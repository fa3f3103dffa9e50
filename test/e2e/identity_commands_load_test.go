package e2e

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/twmb/franz-go/pkg/kerr"
	"github.com/twmb/franz-go/pkg/kgo"
	"github.com/twmb/franz-go/pkg/kmsg"
)

// An isrWatch samples the ISRs of the topic orders, and writes to all its partitions to see every
// error code that brokers return to an acks=all producer.
type isrWatch struct {
	mutex sync.Mutex
	seen  isrSummary
}

// isrSummary is what an isrWatch saw since it was last asked.
type isrSummary struct {
	// bySize counts the samples by the size of their smallest ISR.
	bySize [4]int
	// answers counts the produce responses, and notEnough those with a NOT_ENOUGH_REPLICAS code.
	answers, notEnough int
	longestGap         time.Duration
}

func (g *securedCluster) watchISRs(t *testing.T) *isrWatch {
	t.Helper()
	w := &isrWatch{}
	producer := g.client(t, alice, kgo.DefaultProduceTopic("orders"), kgo.WithLogger(w))
	go func() {
		for t.Context().Err() == nil {
			_ = producer.ProduceSync(t.Context(), kgo.StringRecord("probe")) // Log sees each attempt
			time.Sleep(2 * workPause)
		}
	}()
	sampler := g.client(t, alice)
	go func() {
		for last := time.Now(); t.Context().Err() == nil; time.Sleep(4 * workPause) {
			if size, ok := smallestISR(t.Context(), sampler); ok {
				w.mutex.Lock()
				w.seen.bySize[size]++
				w.seen.longestGap, last = max(w.seen.longestGap, time.Since(last)), time.Now()
				w.mutex.Unlock()
			}
		}
	}()
	return w
}

func smallestISR(ctx context.Context, c *kgo.Client) (size int, ok bool) {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	request := kmsg.NewPtrMetadataRequest()
	request.Topics = []kmsg.MetadataRequestTopic{{Topic: new("orders")}}
	response, err := request.RequestWith(ctx, c)
	if err != nil || len(response.Topics) != 1 || len(response.Topics[0].Partitions) == 0 {
		return 0, false
	}
	size = 3
	for _, partition := range response.Topics[0].Partitions {
		size = min(size, len(partition.ISR))
	}
	return size, true
}

func (*isrWatch) Level() kgo.LogLevel { return kgo.LogLevelDebug }

// Log reads the client's summary of each produce response, which includes the errors that it retries.
func (w *isrWatch) Log(_ kgo.LogLevel, message string, values ...any) {
	if message != "produced" {
		return
	}
	w.mutex.Lock()
	defer w.mutex.Unlock()
	w.seen.answers++
	if strings.Contains(fmt.Sprint(values...), kerr.NotEnoughReplicas.Message) {
		w.seen.notEnough++
	}
}

// assertMinISR checks and resets the observations, and returns them as cells of a table.
func (w *isrWatch) assertMinISR(t *testing.T) string {
	t.Helper()
	w.mutex.Lock()
	seen := w.seen
	w.seen = isrSummary{}
	w.mutex.Unlock()
	if seen.bySize[0]+seen.bySize[1]+seen.notEnough > 0 {
		t.Errorf("a partition was below min ISR: %+v", seen)
	}
	if seen.bySize[2] == 0 || seen.answers == 0 {
		t.Errorf("the restarts were not observed: %+v", seen)
	}
	return fmt.Sprintf("%d / %d / %d | %.1f s | %d of %d",
		seen.bySize[3], seen.bySize[2], seen.bySize[0]+seen.bySize[1], seen.longestGap.Seconds(), seen.notEnough, seen.answers)
}
