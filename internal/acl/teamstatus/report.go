package teamstatus

import (
	"context"
	"fmt"
	"slices"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Report is the result of sluice acl status.
type Report struct {
	Namespace string        `json:"namespace"`
	Bindings  []Row         `json:"bindings"`
	Requests  []OpenRequest `json:"requests"`
	// MoreRequests counts those that are only shown once others are answered.
	MoreRequests int `json:"moreRequests,omitempty"`
	// Access maps each Kafka cluster to the permissions on the namespace's names, by who granted them.
	Access map[string][]Grants `json:"access,omitempty"`
	// Delegated maps each Kafka cluster to the names that the namespace may grant.
	Delegated map[string][]string `json:"delegated"`
	// Revoking counts the revoked ACLs that Kafka still has.
	Revoking int `json:"revoking"`
	// Current is false if the Roles and bindings could not be compared with the status.
	Current bool `json:"current"`
	// Unknown lists the reasons why the result may be incomplete.
	Unknown []string `json:"unknown,omitempty"`
}

// OpenRequest is a request with the ID by which its owner answers it.
type OpenRequest struct {
	ID      string `json:"id"`
	Cluster string `json:"cluster"`
	Request
}

// ReadReport compares the status of a namespace with its bindings, or with those that are named.
func ReadReport(ctx context.Context, reader client.Reader, namespace string, names []string) (*Report, error) {
	status, err := Read(ctx, reader, namespace)
	if err != nil {
		return nil, err
	}
	objects, err := ReadObjects(ctx, reader, namespace)
	if err != nil && !apierrors.IsForbidden(err) {
		return nil, err
	}
	result := &Report{
		Namespace: namespace, Bindings: append([]Row{}, status.Review(objects, names, time.Now())...),
		Requests: status.OpenRequests(), Access: map[string][]Grants{}, Delegated: map[string][]string{}, Current: objects != nil,
	}
	if len(status.Clusters) == 0 {
		result.Unknown = append(result.Unknown, fmt.Sprintf("the Roles controller has reported nothing for namespace %s; check the name, and that the controller runs", namespace))
	}
	for i := range status.Clusters {
		c := &status.Clusters[i]
		if result.Revoking += c.Revoking; len(c.Delegated) > 0 {
			result.Delegated[c.Name] = c.Delegated
		}
		if result.MoreRequests += c.MoreRequests; len(c.Owned) > 0 && len(names) == 0 {
			result.Access[c.Name] = append([]Grants{}, c.Access...)
		}
		if err := c.CheckComplete(namespace, time.Now()); err != nil {
			result.Unknown = append(result.Unknown, "revoked access may still work, and there may be other grants and requests, because "+err.Error())
		}
		if c.Truncated && len(names) == 0 {
			result.Unknown = append(result.Unknown, "the status has no room for all bindings on Kafka cluster "+c.Name)
		}
	}
	return result, nil
}

// OpenRequests returns those of all Kafka clusters.
func (s *Status) OpenRequests() []OpenRequest {
	all := []OpenRequest{}
	for i := range s.Clusters {
		c := &s.Clusters[i]
		for _, request := range c.Requests {
			all = append(all, OpenRequest{request.ID(c.Name), c.Name, request})
		}
	}
	return all
}

// Has reports whether a binding is in one of the states.
func (r *Report) Has(states ...State) bool {
	return slices.ContainsFunc(r.Bindings, func(row Row) bool { return slices.Contains(states, row.State) })
}
