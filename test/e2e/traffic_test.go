package e2e

// Proves: links mesh cli/connections internal/audit/running.go internal/audit/export.go pipeline/network.go pipeline/links.go test/e2e/traffic_*_test.go

import (
	"flag"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
)

var (
	onlyScenarios = flag.String("scenarios", "", "run only the connection scenarios that match this `regexp`")
	scenarioSeed  = flag.Uint64("seed", 1, "`seed` that picks the dozen connection scenarios of a -short run")
)

// An outcome is what a Kafka client experiences.
type outcome string

const (
	reachesAll       outcome = "reaches every broker"
	bootstrapFails   outcome = "fails to bootstrap"
	bootstrapDropped outcome = "times out while it bootstraps"
	brokerFails      outcome = "bootstraps, and fails to reach a broker"
	brokerDropped    outcome = "bootstraps, and times out on a broker"
)

// A scenario is a client, its bootstrap address, and the objects that lie between it and the brokers.
type scenario struct {
	name string
	// want says how the client fails, so that a slow machine or another fault cannot stand in for the cause.
	want outcome
	// from is a key of trafficClients.
	from string
	// to is the bootstrap address. The default is the Service "bootstrap".
	to string
	// listener is the target port of the Service "bootstrap". The default is clientsPort.
	listener int
	// cluster is the StatefulSet of the brokers. The default is mainCluster.
	cluster string
	// objects are added to the testbed's objects, or replace those of the same name.
	objects []string
	// mesh has YAML fields to set in the mesh config.
	mesh string
}

// A topic groups the scenarios for one hop.
type topic struct {
	name, title string
	scenarios   []scenario
}

// Real traffic decides what is right: each scenario's outcome is first confirmed by a Kafka client.
func TestCanConnectAgreesWithRealTraffic(t *testing.T) {
	chosen, all := chooseScenarios(t)
	bed := newTestbed(t, chosen)
	if *clientLogs {
		bed.installClients(t, chosen)
	}
	results, diagnosed := map[string]string{}, scores{}
	for _, s := range chosen {
		t.Run(s.name, func(t *testing.T) {
			bed.enter(t, s)
			seen := bed.confirm(t, s)
			results[s.name] = bed.compare(t, s, seen)
			if *clientLogs && s.want != reachesAll {
				diagnosed.add(t, s, bed.captureLogs(t, s))
			}
		})
	}
	if *clientLogs {
		diagnosed.check(t, all)
	}
	var unknown []string
	for _, s := range chosen {
		if results[s.name] == "unknown" {
			unknown = append(unknown, s.name)
		}
	}
	t.Logf("%d scenarios, of which %d are unknown: %v", len(chosen), len(unknown), unknown)
	allowed := len(chosen) / 10
	if !all {
		allowed++ // a small sample can have more than its share
	}
	if len(unknown) > allowed {
		t.Errorf("can-connect may answer unknown for at most %d of them", allowed)
	}
	if !t.Failed() && all && len(results) == len(chosen) && *proofFile != "" {
		writeTrafficProof(t, results)
	}
}

// chooseScenarios returns the scenarios to run, with their full names, and whether these are all.
func chooseScenarios(t *testing.T) (chosen []scenario, all bool) {
	t.Helper()
	pattern, err := regexp.Compile(*onlyScenarios)
	if err != nil {
		t.Fatalf("-scenarios: %v", err)
	}
	var working, broken []scenario
	for _, about := range trafficTopics {
		for _, s := range about.scenarios {
			s.name = about.name + "/" + s.name
			if s.want == reachesAll {
				working = append(working, s)
			} else {
				broken = append(broken, s)
			}
			if pattern.MatchString(s.name) {
				chosen = append(chosen, s.withDefaults())
			}
		}
	}
	if len(working) < 50 || len(broken) < 50 {
		t.Fatalf("%d scenarios work and %d are broken; there must be at least 50 of each", len(working), len(broken))
	}
	if testing.Short() && *onlyScenarios == "" {
		random, picked := rand.New(rand.NewPCG(*scenarioSeed, 0)), map[string]bool{}
		for _, some := range [][]scenario{working, broken} {
			for _, i := range random.Perm(len(some))[:6] {
				picked[some[i].name] = true
			}
		}
		chosen = slices.DeleteFunc(chosen, func(s scenario) bool { return !picked[s.name] })
	}
	if len(chosen) == 0 {
		t.Fatalf("no scenario matches %q; the names are in traffic_scenarios_test.go, such as dns/full-name", *onlyScenarios)
	}
	return chosen, len(chosen) == len(working)+len(broken)
}
