package broker

import (
	"context"
	"errors"
	"fmt"
	"strconv"
)

// brokerResource is the DescribeConfigs resource type for a node.
const brokerResource = 4

// Set returns which of the properties a node sets. It returns no values, because Kafka hides those
// of plugin properties such as the authorizer's. It requires DescribeConfigs on the cluster.
func Set(ctx context.Context, address string, properties ...string) (set []string, err error) {
	var all writer
	all.int32(0)
	all.int8(0) // allow_auto_topic_creation
	all.int8(0) // no authorized operations
	all.int8(0)
	response, err := roundTrip(ctx, address, metadataKey, metadataVersion, all.bytes)
	if err != nil {
		return nil, err
	}
	// A node only describes its own config, and the connected node is unknown, so request all.
	nodes := readNodes(response)
	var request writer
	request.int32(int32(len(nodes)))
	for _, node := range nodes {
		request.int8(brokerResource)
		request.text(node)
		request.int32(int32(len(properties)))
		for _, property := range properties {
			request.text(property)
		}
	}
	request.int8(0) // no synonyms
	if response, err = roundTrip(ctx, address, describeConfigsKey, describeConfigsVersion, request.bytes); err != nil {
		return nil, err
	}
	if set, err = readSet(response); err != nil {
		return nil, fmt.Errorf("reading the broker config from %s: %w", address, err)
	}
	return set, nil
}

// readNodes returns the node IDs in a Metadata response.
func readNodes(r *reader) (ids []string) {
	r.int32() // throttle time
	r.each(func() {
		ids = append(ids, strconv.Itoa(int(r.int32())))
		r.text()
		r.int32()
		r.text()
	})
	return ids
}

func readSet(r *reader) (set []string, err error) {
	described := false
	r.int32() // throttle time
	r.each(func() {
		described = r.int16() == 0 || described
		r.text() // error message
		r.int8()
		r.text() // node ID
		r.each(func() {
			set = append(set, r.text())
			r.text()  // value
			r.take(3) // read-only, source, sensitive
			r.each(func() {
				r.text()
				r.text()
				r.int8()
			})
		})
	})
	switch {
	case r.err != nil:
		return nil, r.err
	case !described:
		return nil, errors.New("permission denied: this requires DescribeConfigs on the cluster")
	}
	return set, nil
}
