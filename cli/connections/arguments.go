package connections

import (
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/internal/cli/app"
	"github.com/sluice-dev/sluice/internal/files/input"
)

// question is what the arguments ask. Without a client, it is about all connections.
type question struct {
	client    string
	addresses []app.Address
}

// parseArguments reads CLIENT and ADDRESSES, and adds the other arguments to the files.
func (q *options) parseArguments(arguments []string) (asked question, err error) {
	flagged := len(q.files) > 0
	for i, argument := range arguments {
		// A directory may be called like a workload.
		isClient := i == 0 && (argument == outside || flagged || len(arguments) > 1 && isAddress(arguments[1]))
		switch {
		case isManifest(argument) && (input.Exists(argument) || !isClient), argument == app.StandardInput, input.Exists(argument) && (!isClient || isPath(argument)):
			q.files = append(q.files, argument)
		case asked.client == "" && isAddress(argument):
			return asked, fmt.Errorf("specify the client before the address %s, for example deploy/checkout, or outside", argument)
		case asked.client == "":
			asked.client = argument
		default:
			if err := asked.addAddresses(argument); err != nil {
				return asked, err
			}
		}
	}
	if asked.client == outside && len(asked.addresses) == 0 {
		return asked, errors.New("specify the HOST:PORT that the external client uses")
	}
	return asked, nil
}

// addAddresses adds a list as in bootstrap.servers.
func (asked *question) addAddresses(list string) error {
	for item := range strings.SplitSeq(strings.TrimSuffix(strings.TrimSpace(list), ","), ",") {
		var to app.Address
		if err := to.Set(strings.TrimSpace(item)); err != nil {
			return fmt.Errorf("%q: %w", item, err)
		}
		if !slices.Contains(asked.addresses, to) {
			asked.addresses = append(asked.addresses, to)
		}
	}
	return nil
}

func isAddress(argument string) bool {
	return strings.Contains(argument, ":") && !strings.HasPrefix(argument, "system:serviceaccount:") && !input.Exists(argument)
}

func isManifest(argument string) bool {
	return slices.Contains(app.ManifestExtensions, strings.TrimPrefix(filepath.Ext(argument), "."))
}

// isPath reports whether an argument cannot be the name of a workload.
func isPath(argument string) bool {
	return strings.HasPrefix(argument, ".") || filepath.IsAbs(argument) || strings.HasSuffix(argument, "/")
}
