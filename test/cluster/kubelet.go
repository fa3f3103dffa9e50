package main

import "context"

type kubelet struct{ program }

func newKubelet(c *Cluster) part {
	return kubelet{program{c, "kubelet", "kubelet.yaml", []string{
		"--config=" + c.runPath("kubelet.yaml"), "--kubeconfig=" + c.runPath("kubelet.conf"),
		"--hostname-override=" + nodeName, "--node-ip=" + nodeIP,
		"--root-dir=" + c.runPath("kubelet"), "--cert-dir=" + c.runPath("kubelet", "pki"),
	}, ""}}
}

// Start gives pods with dnsPolicy Default a resolver that rejects every query. With an empty file,
// containerd would give them this machine's, to which they have no route.
func (k kubelet) Start(ctx context.Context) error {
	if err := k.write("resolv.conf", "nameserver 127.0.0.1\n"); err != nil {
		return err
	}
	return k.program.Start(ctx)
}

func (k kubelet) Ready(ctx context.Context) error {
	return k.poll(ctx, k.name, func(ctx context.Context) error {
		return k.kubectl(ctx, "", "wait", "--for=condition=Ready", "--timeout=1s", "node/"+nodeName)
	})
}
