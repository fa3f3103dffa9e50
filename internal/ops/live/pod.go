package live

import (
	"bufio"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/facts/pods"
	"github.com/sluice-dev/sluice/internal/kafka"
	"github.com/sluice-dev/sluice/internal/meshid/nodeidentity"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/internal/system/inventory"
	"github.com/sluice-dev/sluice/internal/system/pipeline"
	"github.com/sluice-dev/sluice/workload"
)

// ConnectPod prepares a client for one pod: its broker or, if it has none, its controller.
func (f *Finder) ConnectPod(ctx context.Context, pod *workload.Workload, security kafka.Options, wanted string) (*Connection, error) {
	node := &Broker{Workload: pod, Process: pipeline.BrokerOf(pod)}
	if _, node.Authorization = pods.Doors(ctx, pod, f.state); node.Authorization == nil {
		node.Process, node.Authorization = nodeidentity.KafkaProcess(pod), &pods.Authorization{}
		node.Authorization.SuperUsers = broker.Of(node.Process).SuperUsers()
		wanted = "" // it names a listener of the brokers
	}
	named := &inventory.Cluster{Namespace: pod.Object.Namespace, Names: []string{workload.OwnerOf(pod.Root).Name}}
	return (&Cluster{Cluster: named, Pods: []*Broker{node}, config: f.config}).Connect(ctx, security, wanted)
}

// maxStatusSize bounds ZooKeeper's answer to srvr, which has about ten lines.
const maxStatusSize = 16 << 10

// ZooKeeperMode returns the mode of a pod's ZooKeeper server: leader, follower, observer, standalone
// or read-only. It returns "" if the server answers that it does not serve requests. It sends srvr,
// because mntr has to be allowed in the config, and ruok succeeds without a quorum.
func (f *Finder) ZooKeeperMode(ctx context.Context, pod *workload.Workload) (string, error) {
	ports := f.zooKeeperPorts(ctx, pod)
	at := slices.IndexFunc(ports, func(port pods.Port) bool { return !port.Quorum && !port.TLS })
	if at < 0 {
		return "", fmt.Errorf("%s has no plaintext client port, and Sluice cannot query ZooKeeper over TLS; set clientPort, which may be bound to localhost", pod.Object)
	}
	tunnel, err := openTunnel(ctx, f.config, pod.Object.Namespace, pod.Object.Name)
	if err != nil {
		return "", fmt.Errorf("port-forward: %w", err)
	}
	connection, err := forward(ctx, tunnel, ports[at].Number, []byte("srvr"))
	if err != nil {
		return "", fmt.Errorf("port-forward: %w", err)
	}
	hangUp := func() { _ = connection.Close() }
	defer hangUp()
	defer context.AfterFunc(ctx, hangUp)()
	return readMode(connection)
}

func readMode(answer io.Reader) (string, error) {
	lines := bufio.NewScanner(io.LimitReader(answer, maxStatusSize))
	for lines.Scan() {
		if mode, ok := strings.CutPrefix(lines.Text(), "Mode: "); ok {
			return strings.TrimSpace(mode), nil
		}
		if strings.Contains(lines.Text(), "not currently serving requests") {
			return "", nil
		}
	}
	if err := lines.Err(); err != nil {
		return "", err
	}
	return "", errors.New("the server did not report its mode in response to srvr")
}

// ZooKeeperVoters returns the hosts of the voters in a pod's ZooKeeper config, or nil if it does not
// show them.
func (f *Finder) ZooKeeperVoters(ctx context.Context, pod *workload.Workload) []string {
	for _, port := range f.zooKeeperPorts(ctx, pod) {
		if len(port.Members) > 0 {
			return port.Members
		}
	}
	return nil
}

func (f *Finder) zooKeeperPorts(ctx context.Context, pod *workload.Workload) []pods.Port {
	return slices.DeleteFunc(pods.Look(ctx, pod, f.state).Ports, func(port pods.Port) bool { return port.Process.Role != catalogue.ZooKeeper })
}
