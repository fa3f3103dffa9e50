package kafka

import (
	"context"
	"errors"
	"fmt"
	"math/bits"

	"github.com/twmb/franz-go/pkg/kmsg"

	"github.com/sluice-dev/sluice/access"
)

// knownOperations is the set of operation bits that an ACL can have.
const knownOperations = ^access.Operations(0) &^ (access.All - 1)

const needsAlter = "changing ACLs requires Alter on the cluster"

// ACLs returns all ACLs of the cluster, or an error. It requires Describe on the cluster. A broker
// learns of changes asynchronously, so the result may lack one that was just made.
func (c *Client) ACLs(ctx context.Context) ([]access.Binding, error) {
	all := kmsg.NewPtrDescribeACLsRequest()
	all.ResourceType, all.ResourcePatternType = kmsg.ACLResourceTypeAny, kmsg.ACLResourcePatternTypeAny
	all.Operation, all.PermissionType = kmsg.ACLOperationAny, kmsg.ACLPermissionTypeAny
	response, address, err := request[*kmsg.DescribeACLsResponse](ctx, c, all)
	if err != nil {
		return nil, err
	}
	bindings, err := bindingsOf(response)
	if err != nil {
		return nil, fmt.Errorf("reading the ACLs from %s: %w", address, err)
	}
	return bindings, nil
}

// bindingsOf converts a response. An unknown value is an error, because it might belong to a Deny
// ACL.
func bindingsOf(response *kmsg.DescribeACLsResponse) (all []access.Binding, err error) {
	if err := responseError(response.ErrorCode, response.ErrorMessage, "listing ACLs requires Describe on the cluster"); err != nil {
		return nil, err
	}
	for _, resource := range response.Resources {
		form := resource.ResourcePatternType
		pattern := access.Pattern{Resource: access.Resource(resource.ResourceType), Name: resource.ResourceName, Prefixed: form == kmsg.ACLResourcePatternTypePrefixed}
		if pattern.Resource < access.Topic || pattern.Resource > access.User || !pattern.Prefixed && form != kmsg.ACLResourcePatternTypeLiteral {
			return nil, fmt.Errorf("unknown resource type %d or pattern type %d", resource.ResourceType, form)
		}
		for _, acl := range resource.ACLs {
			b := access.Binding{Pattern: pattern, Principal: acl.Principal, Host: acl.Host, Deny: acl.PermissionType == kmsg.ACLPermissionTypeDeny}
			if acl.Operation >= 0 {
				b.Operation = access.Operations(1) << acl.Operation & knownOperations
			}
			if b.Operation == 0 || !b.Deny && acl.PermissionType != kmsg.ACLPermissionTypeAllow {
				return nil, fmt.Errorf("unknown ACL operation %d or permission type %d", acl.Operation, acl.PermissionType)
			}
			all = append(all, b)
		}
	}
	return all, nil
}

// creationOf converts an ACL. It rejects the values that a filter would read as ANY.
func creationOf(b access.Binding) (kmsg.CreateACLsRequestCreation, error) {
	one := kmsg.NewCreateACLsRequestCreation()
	if b.Resource < access.Topic || b.Resource > access.User || bits.OnesCount16(uint16(b.Operation)) != 1 || b.Operation&knownOperations == 0 {
		return one, fmt.Errorf("the ACL of %s on %q must have a resource type and exactly one operation", b.Principal, b.Name)
	}
	one.ResourceType, one.ResourceName, one.ResourcePatternType = kmsg.ACLResourceType(b.Resource), b.Name, kmsg.ACLResourcePatternTypeLiteral
	one.Principal, one.Host = b.Principal, b.Host
	one.Operation, one.PermissionType = kmsg.ACLOperation(bits.TrailingZeros16(uint16(b.Operation))), kmsg.ACLPermissionTypeAllow
	if b.Prefixed {
		one.ResourcePatternType = kmsg.ACLResourcePatternTypePrefixed
	}
	if b.Deny {
		one.PermissionType = kmsg.ACLPermissionTypeDeny
	}
	return one, nil
}

// CreateACLs adds ACLs in one request; Kafka accepts at most 10,000. An ACL that exists is not an
// error. After an error other than a RejectedError, any of the ACLs may have been added.
func (c *Client) CreateACLs(ctx context.Context, acls []access.Binding) error {
	if len(acls) == 0 {
		return nil
	}
	message := kmsg.NewPtrCreateACLsRequest()
	for _, b := range acls {
		one, err := creationOf(b)
		if err != nil {
			return err
		}
		message.Creations = append(message.Creations, one)
	}
	response, address, err := request[*kmsg.CreateACLsResponse](ctx, c, message)
	if err != nil {
		return err
	}
	results := make([]error, len(response.Results))
	for i, result := range response.Results {
		results[i] = responseError(result.ErrorCode, result.ErrorMessage, needsAlter)
	}
	return failures("adding", address, acls, results)
}

// DeleteACLs removes exactly these ACLs, in one request. An ACL that does not exist is not an
// error. After an error other than a RejectedError, any of the ACLs may have been removed.
func (c *Client) DeleteACLs(ctx context.Context, acls []access.Binding) error {
	if len(acls) == 0 {
		return nil
	}
	message := kmsg.NewPtrDeleteACLsRequest()
	for _, b := range acls {
		one, err := creationOf(b)
		if err != nil {
			return err
		}
		filter := kmsg.NewDeleteACLsRequestFilter()
		filter.ResourceType, filter.ResourceName, filter.ResourcePatternType = one.ResourceType, &one.ResourceName, one.ResourcePatternType
		filter.Principal, filter.Host, filter.Operation, filter.PermissionType = &one.Principal, &one.Host, one.Operation, one.PermissionType
		message.Filters = append(message.Filters, filter)
	}
	response, address, err := request[*kmsg.DeleteACLsResponse](ctx, c, message)
	if err != nil {
		return err
	}
	results := make([]error, len(response.Results))
	for i, result := range response.Results {
		results[i] = responseError(result.ErrorCode, result.ErrorMessage, needsAlter)
		for _, match := range result.MatchingACLs {
			if results[i] == nil {
				results[i] = responseError(match.ErrorCode, match.ErrorMessage, needsAlter)
			}
		}
	}
	return failures("removing", address, acls, results)
}

// RejectedError means that Kafka rejected some ACLs of a request, and carried out the rest.
type RejectedError struct {
	// Reasons holds the broker's error for each rejected ACL.
	Reasons map[access.Binding]error
	first   error
}

func (e *RejectedError) Error() string {
	if len(e.Reasons) > 1 {
		return fmt.Sprintf("%v; it rejected %d more", e.first, len(e.Reasons)-1)
	}
	return fmt.Sprint(e.first)
}

// failures returns the first error that concerns the whole request, such as a missing permission or
// a timeout, or else a RejectedError. Kafka reports both kinds in the result of each ACL.
func failures(action, address string, acls []access.Binding, results []error) error {
	if len(results) != len(acls) {
		return fmt.Errorf("%s ACLs at %s: the broker returned %d results for %d ACLs", action, address, len(results), len(acls))
	}
	rejected := &RejectedError{Reasons: map[access.Binding]error{}}
	for i, err := range results {
		if err == nil {
			continue
		}
		describe := func() error { return fmt.Errorf("%s the ACL %q at %s: %w", action, acls[i], address, err) }
		if failed, ok := errors.AsType[*codeError](err); !ok || failed.code.Retriable {
			return describe()
		}
		if rejected.Reasons[acls[i]] = err; rejected.first == nil {
			rejected.first = describe()
		}
	}
	if rejected.first == nil {
		return nil
	}
	return rejected
}
