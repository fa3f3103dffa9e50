package main

import (
	"context"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	v1 "github.com/google/go-containerregistry/pkg/v1"

	"github.com/sluice-dev/sluice/release/image"
)

// LoadRegistry imports Apicurio Registry's release under the name of its image. Only one test needs it,
// so Up does not build it.
func (c *Cluster) LoadRegistry(ctx context.Context) error {
	if err := c.requireRunning(); err != nil {
		return err
	}
	const start = "/opt/jboss/container/java/run/run-java.sh"
	// Later versions of the plugin also need the archive's parent POM, which some mirrors lack.
	const unpack = "org.apache.maven.plugins:maven-dependency-plugin:2.8:unpack"
	artifact := "io.apicurio:apicurio-registry-app:" + apicurioVersion + ":tar.gz:all"
	dir, err := c.cached("apicurio", []string{artifact}, func(path string) error {
		if err := os.MkdirAll(path, 0o750); err != nil {
			return err
		}
		// This version has no property for markersDirectory. It writes below the working directory, and
		// skips an archive whose marker it finds there.
		return run(ctx, "env", "--chdir", path, "mvn", "--quiet", "--batch-mode", unpack, "-Dartifact="+artifact, "-DoutputDirectory="+path)
	})
	if err != nil {
		return err
	}
	script := "#!/bin/sh\ncd /tmp && exec java -Xmx512M -XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Dquarkus.http.host=0.0.0.0 -jar /deployments/*-runner.jar\n"
	files := []image.File{{Path: start, Content: []byte(script), Mode: 0o755}}
	if err := filepath.WalkDir(dir, func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".jar") && !strings.Contains(path, "PaxHeaders") {
			files = append(files, image.File{Path: "/deployments" + strings.TrimPrefix(path, dir), Source: path, Mode: 0o644})
		}
		return err
	}); err != nil {
		return err
	}
	tag := "apicurio/apicurio-registry:" + apicurioVersion
	config := v1.Config{Cmd: []string{start}, User: fmt.Sprintf("%d:%[1]d", appUser), Env: []string{"PATH=" + binaries}}
	layers, err := images{inert{c}}.layers(ctx, recipe{tag, true, files, config})
	if err != nil {
		return err
	}
	built, err := image.Stack(config, layers...)
	if err != nil {
		return err
	}
	return c.load(ctx, map[string]v1.Image{tag: built})
}
