// Command bench compares Sluice's performance with similar tools, in one run on one machine.
// Compare figures only within one table.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"os"
	"os/signal"
)

func main() {
	ctx, stop := signal.NotifyContext(context.Background(), os.Interrupt)
	var code int
	var err error
	if len(os.Args) > 2 && os.Args[1] == measuring {
		code, err = measured(ctx, os.Args[2:])
	} else {
		err = run(ctx)
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "bench:", err)
		code = 1
	}
	stop()
	os.Exit(code)
}

func run(ctx context.Context) error {
	var programs programs
	flag.StringVar(&programs.sluice, "sluice", "", "path to the sluice `binary`")
	flag.StringVar(&programs.kubeconform, "kubeconform", "", "path to the kubeconform `binary`")
	flag.StringVar(&programs.conftest, "conftest", "", "path to the conftest `binary`")
	flag.StringVar(&programs.schemas, "schemas", "", "path to the kubernetes-validate `wheel`, which has Kubernetes' JSON schemas")
	short := flag.Bool("short", false, "measure only once: quicker, but less exact")
	clients := flag.Bool("clients", false, "measure only how the cost grows with the number of clients")
	flag.Parse()
	if programs.sluice == "" || programs.kubeconform == "" || programs.conftest == "" || programs.schemas == "" {
		return errors.New("sluice, kubeconform, conftest and schemas must be given; use make bench")
	}
	effort := effort{benchtime: "1s", count: 5, runs: 7}
	if *short {
		effort = shortEffort
	}
	if *clients {
		return reportGrowth(ctx, programs, effort)
	}

	pods, err := measureAdmission(ctx, effort)
	if err != nil {
		return err
	}
	used, err := measureChecks(ctx, programs, effort)
	if err != nil {
		return err
	}
	program, err := os.Stat(programs.sluice)
	if err != nil {
		return err
	}
	if err := printTable(os.Stdout, pods, used, program.Size()); err != nil {
		return err
	}
	return reportGrowth(ctx, programs, effort)
}

func reportGrowth(ctx context.Context, p programs, e effort) error {
	all, err := measureGrowth(ctx, p, e)
	if err != nil {
		return err
	}
	if err := printGrowth(os.Stdout, all); err != nil {
		return err
	}
	compared, err := measureComparisons(ctx, e)
	if err != nil {
		return err
	}
	return printComparisons(os.Stdout, compared)
}

// effort sets the number of repetitions.
type effort struct {
	// benchtime and count are the flags of go test.
	benchtime string
	count     int
	// runs is the number of runs per tool. It is odd, so that the median is a measured value.
	runs int
}

var shortEffort = effort{benchtime: "100ms", count: 1, runs: 1}
