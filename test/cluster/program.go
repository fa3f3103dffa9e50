package main

import "context"

// A program is a part that consists of one process in the node.
type program struct {
	*Cluster
	name   string
	config string // its config template in files/, if any
	args   []string
	health string // the URL of its health endpoint
}

func (p program) Name() string { return p.name }

func (p program) Start(context.Context) error {
	if p.config != "" {
		if err := p.configure(p.config); err != nil {
			return err
		}
	}
	return p.spawn(p.name, append([]string{p.bin(p.name)}, p.args...)...)
}

func (p program) Ready(ctx context.Context) error { return p.healthy(ctx, p.name, p.health) }

func (p program) Stop(context.Context) error { return p.stop(p.name) }

// An inert part is ready once started, and needs no stopping.
type inert struct{ *Cluster }

func (inert) Ready(context.Context) error { return nil }
func (inert) Stop(context.Context) error  { return nil }
