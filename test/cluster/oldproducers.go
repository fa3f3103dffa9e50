package main

import (
	"context"
	"fmt"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/sluice-dev/sluice/release/image"
)

// LoadOldProducers imports the images of two old Kafka clients. Only one test needs them, so Up does
// not build them.
func (c *Cluster) LoadOldProducers(ctx context.Context) error {
	if err := c.requireRunning(); err != nil {
		return err
	}
	jars, err := c.jars(ctx, oldJavaClient, "/opt/kafka/libs")
	if err != nil {
		return err
	}
	config := v1.Config{User: fmt.Sprintf("%d:%[1]d", appUser), Env: []string{"PATH=" + binaries}}
	java, err := images{inert{c}}.layers(ctx, recipe{oldJavaClient.tag, true, jars, config})
	if err != nil {
		return err
	}
	python, err := c.debian(ctx, "layer-kafka-python.tar", oldPythonPackages)
	if err != nil {
		return err
	}
	built := map[string]v1.Image{}
	for tag, layers := range map[string][]string{oldJavaClient.tag: java, oldPythonImage: {python}} {
		if built[tag], err = image.Stack(config, layers...); err != nil {
			return err
		}
	}
	return c.load(ctx, built)
}
