package cluster

import (
	"context"
	"fmt"
	"strings"

	"github.com/sluice-dev/sluice/internal/acl/aclusage"
	"github.com/sluice-dev/sluice/internal/acl/counters"
	"github.com/sluice-dev/sluice/internal/acl/flow"
	"github.com/sluice-dev/sluice/internal/cli/app"
)

// addTraffic reads each Kafka cluster's traffic, unless client is nil. A failure makes the usage unknown,
// and leaves the rest of the audit intact.
func addTraffic(ctx context.Context, a *app.App, client *counters.Client, sources []flow.Source) {
	for i := range sources {
		source := &sources[i]
		if client == nil || source.Open {
			continue
		}
		namespace, name, _ := strings.Cut(source.Name, "/")
		traffic, err := client.Read(ctx, counters.Cluster{Namespace: namespace, Name: name, Pods: source.Pods})
		if err != nil {
			traffic = &aclusage.Traffic{Gap: err.Error()}
		}
		if source.Traffic = traffic; traffic.Gap != "" {
			a.Warn(fmt.Errorf("the unused grants of %s are unknown: %s", source.Name, traffic.Gap))
		}
	}
}
