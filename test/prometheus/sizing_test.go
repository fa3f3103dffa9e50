package prometheus

import (
	"maps"
	"math"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/prometheus/promql/promqltest"
)

// sized has a dedicated broker, combined nodes before and since Kafka 4.2, a controller and an
// application. cAdvisor also reports each pod's total, without a container.
const sized = `load 1m
  kafka_server_replicamanager_partitioncount{namespace="k",pod="broker"} 9x420
  kafka_server_replicamanager_partitioncount{namespace="k",pod="old"} 9x420
  kafka_server_replicamanager_partitioncount{namespace="k",pod="new"} 9x420
  kafka_controller_kafkacontroller_lastappliedrecordoffset{namespace="k",pod="old"} 1+1x420
  kafka_controller_kafkacontroller_lastappliedrecordoffset{namespace="k",pod="new"} 1+1x420
  kafka_controller_kafkacontroller_lastappliedrecordoffset{namespace="k",pod="controller"} 1+1x420
  kafka_server_request_handler_idle_ratio{namespace="k",pod="broker"} 0.4x420
  kafka_server_request_handler_idle_ratio{namespace="k",pod="old"} 1.1x420
  kafka_server_request_handler_idle_ratio{namespace="k",pod="new"} 0.6x420
  kafka_server_request_handler_idle_ratio{namespace="k",pod="controller"} 1x420
  kafka_server_broker_request_handler_idle_ratio{namespace="k",pod="new"} 0.2x420
  kafka_log_log_size{namespace="k",pod="broker",partition="0"} 0+1x420
  kafka_log_log_size{namespace="k",pod="broker",partition="1"} 0+2x420
  container_cpu_usage_seconds_total{namespace="k",pod="broker"} 0+90x420
  container_cpu_usage_seconds_total{namespace="k",pod="broker",container="kafka"} 0+60x420
  container_cpu_usage_seconds_total{namespace="k",pod="broker",container="istio-proxy"} 0+30x420
  container_cpu_usage_seconds_total{namespace="k",pod="app",container="istio-proxy"} 0+30x420
  container_cpu_cfs_periods_total{namespace="k",pod="broker",container="istio-proxy"} 0+600x420
  container_cpu_cfs_throttled_periods_total{namespace="k",pod="broker",container="istio-proxy"} 0+150x420
`

func TestSizingPanelsShowEachBrokersOwnValues(t *testing.T) {
	storage := promqltest.LoadedStorage(t, sized)
	engine := promqltest.NewTestEngine(t, false, 5*time.Minute, 1<<20)
	all := targets(t)
	for panel, want := range map[string]map[string]float64{
		"Idle request threads":   {"broker": 0.4, "old": 0.1, "new": 0.2},
		"Disk growth per day":    {"broker": 3 * 24 * 60},
		"Broker CPU":             {"broker": 1},
		"Sidecar CPU":            {"broker": 0.5},
		"Broker CPU throttling":  {},
		"Sidecar CPU throttling": {"broker": 0.25},
	} {
		t.Run(panel, func(t *testing.T) {
			at := slices.IndexFunc(all, func(one target) bool { return one.panel == panel })
			if at < 0 {
				t.Fatal("there is no such panel")
			}
			query, err := engine.NewInstantQuery(t.Context(), storage, nil, variables.Replace(all[at].Expr), time.Unix(7*3600, 0))
			if err != nil {
				t.Fatal(err)
			}
			defer query.Close()
			vector, err := query.Exec(t.Context()).Vector()
			got := map[string]float64{}
			for _, sample := range vector {
				got[sample.Metric.Get("pod")] += sample.F
			}
			if err != nil || !maps.EqualFunc(got, want, func(a, b float64) bool { return math.Abs(a-b) < 1e-6 }) {
				t.Errorf("got %v, %v; want %v", got, err, want)
			}
		})
	}
}
