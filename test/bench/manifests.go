package main

import (
	"bytes"
	"embed"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"text/template"
)

// The size of a large company's manifest repository.
const (
	manifestFiles   = 1000
	objectsPerFile  = 4
	manifestObjects = manifestFiles * objectsPerFile
	// fewFiles is the size of a subset, to show how memory scales.
	fewFiles = manifestFiles / 4
)

//go:embed manifests/*.yaml
var manifestFS embed.FS

// The templates, used in turn: for a Kafka-only repository, and for one that is a tenth Kafka.
var (
	kafkaAlone = []string{"confluent.yaml", "official.yaml"}
	ordinary   = slices.Concat(kafkaAlone[:1], others, kafkaAlone[1:], others)
	others     = slices.Repeat([]string{"web.yaml"}, 9)
)

// cluster holds the values that differ between Kafka clusters.
type cluster struct {
	Namespace                   string
	Replicas, Storage           int
	SuperUsers                  string
	Kafka, ZooKeeper, Confluent string
}

func clusterOf(i int) cluster {
	c := cluster{
		Namespace:  fmt.Sprintf("team-%04d", i),
		Replicas:   3 + i%3,
		Storage:    50 + 10*(i%7),
		SuperUsers: "User:admin",
		Kafka:      []string{"3.9.1", "4.0.1", "4.1.1"}[i%3],
		ZooKeeper:  []string{"3.8.4", "3.9.3", "3.9.4"}[i%3],
		Confluent:  []string{"7.7.1", "7.8.0", "7.9.2"}[i%3],
	}
	// One in ten has a problem that no mutator fixes.
	if i%10 == 0 {
		c.SuperUsers = "User:ANONYMOUS;User:admin"
	}
	return c
}

// writeManifests deterministically writes the first count files of a repository to directory.
func writeManifests(directory string, charts []string, files int) error {
	templates, err := template.ParseFS(manifestFS, "manifests/*.yaml")
	if err != nil {
		return err
	}
	var text bytes.Buffer
	for i := range files {
		text.Reset()
		if err := templates.ExecuteTemplate(&text, charts[i%len(charts)], clusterOf(i)); err != nil {
			return err
		}
		name := filepath.Join(directory, fmt.Sprintf("cluster-%04d.yaml", i))
		if err := os.WriteFile(name, text.Bytes(), 0o600); err != nil {
			return err
		}
	}
	return nil
}
