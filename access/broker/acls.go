package broker

import (
	"context"
	"errors"
	"fmt"

	"github.com/sluice-dev/sluice/access"
)

// Kafka protocol constants: the ANY filter value, permission and pattern types, and the error codes
// that get specific handling.
const (
	anyOf = 1

	deny, allow       = 2, 3
	literal, prefixed = 3, 4

	unknownTopic               = 3
	topicAuthorizationFailed   = 29
	clusterAuthorizationFailed = 31
	securityDisabled           = 54
)

// knownOperations is the set of operation bits that an ACL can have.
const knownOperations = ^access.Operations(0) &^ (access.All - 1)

// ACLs returns all ACLs of a cluster. It requires Describe on the cluster.
func ACLs(ctx context.Context, address string) ([]access.Binding, error) {
	var all writer
	all.int8(anyOf) // resource type
	all.null()      // resource name
	all.int8(anyOf) // pattern type
	all.null()      // principal
	all.null()      // host
	all.int8(anyOf) // operation
	all.int8(anyOf) // permission
	response, err := roundTrip(ctx, address, describeACLsKey, describeACLsVersion, all.bytes)
	if err != nil {
		return nil, err
	}
	bindings, err := readACLs(response)
	if err != nil {
		return nil, fmt.Errorf("reading the ACLs from %s: %w", address, err)
	}
	return bindings, nil
}

// readACLs parses a DescribeAcls response. An unknown value is an error, because it might belong to
// a Deny ACL.
func readACLs(r *reader) (all []access.Binding, failed error) {
	r.int32() // throttle time
	code, message := r.int16(), r.text()
	switch {
	case r.err != nil:
		return nil, r.err
	case code == clusterAuthorizationFailed:
		return nil, errors.New("permission denied: listing ACLs requires Describe on the cluster")
	case code == securityDisabled:
		return nil, errors.New("the broker has no authorizer, so all operations are allowed")
	case code != 0:
		return nil, fmt.Errorf("the broker returned error %d: %s", code, message)
	}
	r.each(func() {
		pattern := access.Pattern{Resource: access.Resource(r.int8()), Name: r.text()}
		form := r.int8()
		pattern.Prefixed = form == prefixed
		if r.err == nil && (pattern.Resource < access.Topic || pattern.Resource > access.User || form != literal && form != prefixed) {
			failed = fmt.Errorf("unknown resource type %d or pattern type %d", pattern.Resource, form)
		}
		r.each(func() {
			b := access.Binding{Pattern: pattern, Principal: r.text(), Host: r.text()}
			operation, permission := r.int8(), r.int8()
			b.Deny = permission == deny
			if operation >= 0 && operation < 16 {
				b.Operation = access.Operations(1) << operation & knownOperations
			}
			if r.err == nil && (b.Operation == 0 || permission != deny && permission != allow) {
				failed = fmt.Errorf("unknown ACL operation %d or permission type %d", operation, permission)
			}
			all = append(all, b)
		})
	})
	if r.err != nil {
		return nil, r.err
	}
	if failed != nil {
		return nil, failed
	}
	return all, nil
}

// Own returns the operations that the calling client may perform on a topic, or on the cluster if
// topic is empty. It requires no permission. A client that may not describe the topic gets the
// empty set.
func Own(ctx context.Context, address, topic string) (access.Operations, error) {
	var request writer
	if topic == "" {
		request.int32(0)
	} else {
		request.int32(1)
		request.text(topic)
	}
	request.int8(0) // allow_auto_topic_creation
	request.int8(1) // include_cluster_authorized_operations
	request.int8(1) // include_topic_authorized_operations
	response, err := roundTrip(ctx, address, metadataKey, metadataVersion, request.bytes)
	if err != nil {
		return 0, err
	}
	operations, err := readOwn(response, topic)
	if err != nil {
		return 0, fmt.Errorf("reading the authorized operations from %s: %w", address, err)
	}
	return operations, nil
}

func readOwn(r *reader, topic string) (access.Operations, error) {
	r.int32()       // throttle time
	r.each(func() { // brokers
		r.int32()
		r.text()
		r.int32()
		r.text()
	})
	r.text()  // cluster ID
	r.int32() // controller
	var own access.Operations
	var failed error
	r.each(func() {
		code, name := r.int16(), r.text()
		r.int8()        // internal
		r.each(func() { // partitions
			r.int16()
			r.take(3 * 4)
			for range 3 { // replicas, in-sync replicas, offline replicas
				r.each(func() { r.int32() })
			}
		})
		operations := operationsOf(r.int32())
		switch {
		case name != topic || code == topicAuthorizationFailed:
		case code != 0 && code != unknownTopic:
			failed = fmt.Errorf("the broker returned error %d", code)
		default:
			own = operations
		}
	})
	if cluster := operationsOf(r.int32()); topic == "" {
		own = cluster
	}
	if r.err != nil {
		return 0, r.err
	}
	return own, failed
}

// operationsOf converts an authorized operations field. Kafka sends the minimum int32 if the field
// was not requested.
func operationsOf(bits int32) access.Operations {
	if bits < 0 {
		return 0
	}
	return access.Operations(bits) & knownOperations
}
