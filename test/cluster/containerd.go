package main

import (
	"context"
	"errors"
	"path/filepath"
	"strings"

	"google.golang.org/grpc"
	"google.golang.org/grpc/credentials/insecure"
	cri "k8s.io/cri-api/pkg/apis/runtime/v1"
)

type containerd struct{ *Cluster }

func (d containerd) Name() string { return "containerd" }

// containerdSocket is visible outside the node's mount namespace, so that ctr works from the host.
func (c *Cluster) containerdSocket() string { return c.runPath("containerd.sock") }

// store holds the unpacked images, so it is kept between clusters.
func (c *Cluster) store() string { return filepath.Join(c.state, "containerd") }

func (d containerd) Start(context.Context) error {
	if err := d.configure("containerd.toml"); err != nil {
		return err
	}
	return d.spawn(d.Name(), "containerd", "--config", d.runPath("containerd.toml"))
}

// Ready resets the store if it has containers from a cluster that was not stopped cleanly, which
// the kubelet would try to manage.
func (d containerd) Ready(ctx context.Context) error {
	conn, err := grpc.NewClient("unix://"+d.containerdSocket(), grpc.WithTransportCredentials(insecure.NewCredentials()))
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close() }()
	// The CRI service starts last, and the kubelet exits without it.
	err = d.poll(ctx, d.Name(), func(ctx context.Context) error {
		_, err := cri.NewRuntimeServiceClient(conn).Version(ctx, &cri.VersionRequest{})
		return err
	})
	if err != nil {
		return err
	}
	left, err := output(ctx, "ctr", d.ctr("containers", "list", "--quiet")...)
	if err != nil || left == "" || d.running("kubelet") {
		return err
	}
	if err := errors.Join(d.Stop(ctx), d.Start(ctx)); err != nil {
		return err
	}
	return d.Ready(ctx)
}

// Stop kills all pods and deletes their containers.
func (d containerd) Stop(ctx context.Context) error {
	if !d.running(d.Name()) {
		return d.stop(d.Name())
	}
	err := d.poll(ctx, d.Name(), func(ctx context.Context) error {
		for _, kind := range [][]string{{"tasks", "delete", "--force"}, {"containers", "delete"}} {
			left, err := output(ctx, "ctr", d.ctr(kind[0], "list", "--quiet")...)
			if err != nil {
				return err
			}
			if left == "" {
				continue
			}
			// containerd is deleting exited containers concurrently, so retry.
			if err := run(ctx, "ctr", d.ctr(append(kind, strings.Fields(left)...)...)...); err != nil {
				return err
			}
		}
		return nil
	})
	return errors.Join(err, d.stop(d.Name()))
}

func (c *Cluster) ctr(args ...string) []string {
	return append([]string{"--address", c.containerdSocket(), "--namespace", "k8s.io"}, args...)
}
