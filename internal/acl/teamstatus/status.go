// Package teamstatus stores what the Roles controller has done for a namespace in a ConfigMap there, which
// Kubernetes' view role can read. The namespace's editors can change it, so the controller decides nothing
// by it, and it only answers questions about that namespace.
package teamstatus

import (
	"crypto/sha256"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
)

// ConfigMap is the name of the object, and Key holds a Status as JSON. Other releases read it, so fields
// may only be added.
const (
	ConfigMap = "sluice-acl-status"
	Key       = "status.json"
)

// An unchanged status is written again after refresh. staleAfter also allows for the longest interval
// between two rounds.
const (
	refresh    = 5 * time.Minute
	staleAfter = 15 * time.Minute
)

// Status is that of one namespace. It has an entry for each of the controller's Kafka clusters.
type Status struct {
	Clusters []Cluster `json:"clusters"`
}

// Parse reads the value of Key in a namespace.
func Parse(namespace, text string) (*Status, error) {
	var status Status
	if err := json.Unmarshal([]byte(text), &status); err != nil {
		return nil, fmt.Errorf("the ConfigMap %s/%s is invalid: %w; the Roles controller rewrites it within a minute", namespace, ConfigMap, err)
	}
	return &status, nil
}

// Cluster returns the entry with that name, or nil. s may be nil.
func (s *Status) Cluster(name string) *Cluster {
	for i := 0; s != nil && i < len(s.Clusters); i++ {
		if s.Clusters[i].Name == name {
			return &s.Clusters[i]
		}
	}
	return nil
}

// Cluster is the part of a Status for one Kafka cluster.
type Cluster struct {
	Name      string `json:"name"`
	Namespace string `json:"namespace"`
	// Checked is when the controller read the Roles. It is zero if it has no result.
	Checked time.Time `json:"checked,omitzero"`
	// Delegated describes the names that the namespace may grant.
	Delegated []string  `json:"delegated,omitempty"`
	Bindings  []Binding `json:"bindings,omitempty"`
	// Requests wait for this namespace's approval. MoreRequests counts those that do not fit.
	Requests     []Request `json:"requests,omitempty"`
	MoreRequests int       `json:"moreRequests,omitempty"`
	// Revoking counts the ACLs that the namespace no longer grants, and that Kafka still has.
	Revoking int `json:"revoking,omitempty"`
	// Confirmed is false if Kafka may have ACLs of the namespace that Bindings and Revoking do not account
	// for. Release 0.3 does not write it.
	Confirmed *bool `json:"confirmed,omitempty"`
	// Truncated is true if bindings were left out for lack of space.
	Truncated bool `json:"truncated,omitempty"`

	// Principal is that of a service account, with {namespace} and {service-account} in it.
	Principal string `json:"principal,omitempty"`
	// Identity is that in the controller's config. With satoken.Both, the principal of a token is the second.
	Identity satoken.Identity `json:"identity,omitempty"`
	// Addresses are the controller's bootstrap addresses. MeshIdentity is true if they are known to have it,
	// and Tokens if they take service account tokens.
	Addresses    []string `json:"addresses,omitempty"`
	MeshIdentity bool     `json:"meshIdentity,omitempty"`
	Tokens       bool     `json:"tokens,omitempty"`
	// ACLs are those in Kafka that apply to the namespace's service accounts or come from its bindings,
	// and the Deny ACLs that restrict them. It is nil if they could not be read, or do not fit.
	ACLs []ACL `json:"acls"`
	// Owned lists the names that the namespace owns, and Access the permissions on them. Both are empty if
	// the ACLs could not be read.
	Owned  []Names  `json:"owned,omitempty"`
	Access []Grants `json:"access,omitempty"`
}

const advice = "ask a cluster administrator to run sluice verify"

func (c *Cluster) isConfirmed() bool {
	if c.Confirmed == nil {
		return c.ACLs != nil
	}
	return *c.Confirmed
}

// mayGrant reports whether the bindings of a namespace can lead to ACLs.
func (c *Cluster) mayGrant(namespace string) bool {
	return c.Namespace == namespace || len(c.Delegated) > 0
}

// CheckComplete returns an error unless the entry accounts for all that a namespace has granted.
func (c *Cluster) CheckComplete(namespace string, now time.Time) error {
	if err := c.CheckCurrent(now); err != nil && (c.mayGrant(namespace) || c.Checked.IsZero()) {
		return err
	}
	if !c.isConfirmed() {
		return fmt.Errorf("the Roles controller has not read Kafka cluster %s or its REST policies since the last change; if that lasts, %s", c.Name, advice)
	}
	return nil
}

// CheckCurrent returns an error if the controller has stopped updating the entry.
func (c *Cluster) CheckCurrent(now time.Time) error {
	switch {
	case c.Checked.IsZero():
		return fmt.Errorf("the Roles controller has no result for Kafka cluster %s; %s", c.Name, advice)
	case now.Sub(c.Checked) > staleAfter:
		return fmt.Errorf("the Roles controller last checked Kafka cluster %s at %s; %s", c.Name, c.Checked.UTC().Format(time.RFC3339), advice)
	default:
		return nil
	}
}

// The placeholders in Cluster.Principal.
const (
	AnyNamespace = "{namespace}"
	AnyAccount   = "{service-account}"
)

// Account returns the principal of a service account.
func (c *Cluster) Account(namespace, name string) string {
	return strings.NewReplacer(AnyNamespace, namespace, AnyAccount, name).Replace(c.Principal)
}

// AccountsOf returns a function that reports whether a service account of a namespace can have a principal.
func (c *Cluster) AccountsOf(namespace string) func(principal string) bool {
	prefix, suffix, varies := strings.Cut(c.Account(namespace, AnyAccount), AnyAccount)
	return func(principal string) bool {
		if own, _, ok := satoken.Account(principal); ok && own == namespace {
			return true
		}
		name, starts := strings.CutPrefix(principal, prefix)
		name, ends := strings.CutSuffix(name, suffix)
		return starts && ends && (!varies && name == "" || varies && identity.IsAccount(namespace+"/"+name))
	}
}

// State is the result for a RoleBinding.
type State string

// The states. Requested means that all of a binding waits for approval. Only readers derive Unknown.
const (
	Applied       State = "applied"
	PartlyApplied State = "partly applied"
	Refused       State = "refused"
	Requested     State = "requested"
	Pending       State = "pending"
	Unknown       State = "unknown"
)

// Binding is the status of a RoleBinding on one Kafka cluster.
type Binding struct {
	Name string `json:"name"`
	Role string `json:"role,omitempty"`
	// Version and RoleVersion are the resource versions that State is for.
	Version     string   `json:"version,omitempty"`
	RoleVersion string   `json:"roleVersion,omitempty"`
	State       State    `json:"state"`
	Reasons     []Reason `json:"reasons,omitempty"`
	// Failed is true if a part stays without effect until a Role or Kafka's config changes.
	Failed bool `json:"failed,omitempty"`
	// AlsoFor lists the other Kafka clusters on which it counts.
	AlsoFor []string `json:"alsoFor,omitempty"`
}

// Reason explains a State. Code is the reason of the corresponding Event, if there is one.
type Reason struct {
	Code    string `json:"code,omitempty"`
	Message string `json:"message"`
}

// Request is the part of another namespace's RoleBinding that waits for approval.
type Request struct {
	Namespace string `json:"namespace"`
	Binding   string `json:"binding"`
	// Accounts maps service accounts of that namespace to the ACLs that they ask for.
	Accounts map[string][]ACL `json:"accounts"`
}

// ID names a request on a Kafka cluster. It has a hash of the content, so that a requester cannot add to
// a request between its review and its approval.
func (r *Request) ID(cluster string) string {
	content, _ := json.Marshal([]any{cluster, r}) // it has only strings
	return fmt.Sprintf("%s/%.12x", r.Namespace, sha256.Sum256(content))
}

// Describe returns a line for each account and pattern.
func (r *Request) Describe() (lines []string) {
	for account, acls := range r.Accounts {
		for _, b := range access.Merge(slices.SortedFunc(slices.Values(Bindings(acls)), access.Binding.Compare)) {
			lines = append(lines, fmt.Sprintf("%s on %s for service account %s/%s", b.Operation, b.Pattern, r.Namespace, account))
		}
	}
	slices.Sort(lines)
	return lines
}
