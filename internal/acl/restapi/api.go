package restapi

import (
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/identity"
)

const (
	// Annotation holds an API as JSON on the policy that was compiled for it, so that the controller needs
	// no access to the server's pods and config.
	Annotation = access.RoleGroup + "/rest-api"
	// DryRunAnnotation makes Istio log what a policy would deny.
	DryRunAnnotation = "istio.io/dry-run"
)

// API is all that the rules of a policy depend on, apart from the Roles.
type API struct {
	// Resources is subjects or connectors.
	Resources string `json:"resources"`
	Ports     []int  `json:"ports"`
	// BasePaths precede all paths, for a server that does not have the API at its root.
	BasePaths   []string `json:"basePaths,omitempty"`
	TrustDomain string   `json:"trustDomain"`
	// Unrestricted lists the service accounts of the server and its operator, as NAMESPACE/NAME.
	Unrestricted []string `json:"unrestricted"`
	// RoleNamespaces, if set, are the only ones besides Kafka's whose RoleBindings count.
	RoleNamespaces []string `json:"roleNamespaces,omitempty"`
	// Format is CurrentFormat, or 0 for a policy that Sluice 0.3 printed.
	Format int `json:"format,omitempty"`
}

// CurrentFormat is that of the policies whose rules match what Script records.
const CurrentFormat = 2

// IsCurrent reports whether the policy has CurrentFormat.
func (a *API) IsCurrent() bool { return a.Format == CurrentFormat }

// Takes reports whether a permission has an effect on the server.
func (a *API) Takes(b access.Binding) bool {
	_, _, isAccount := a.Account(b.Principal)
	return a.Enforces(b.Resource) && concerns(a.Resource(), b) && (isAccount || b.Principal == access.Everybody)
}

// Enforces reports whether permissions on a resource type can count on the server.
func (a *API) Enforces(resource access.Resource) bool {
	return resource == a.Resource() || resource == access.Topic && a.Resource() == Subject || resource == AdminPath && a.IsCurrent()
}

// Resource returns the resource type of a valid API.
func (a *API) Resource() access.Resource {
	resource, _ := Named(a.Resources)
	return resource
}

var (
	basePath    = regexp.MustCompile(`^(/[\w.-]{1,64}){1,8}$`)
	trustDomain = regexp.MustCompile(`^[\w.-]{1,255}$`)
)

// maxListed limits the ports and base paths, which each rule repeats.
const maxListed = 8

// Validate returns an error for a field that would make the rules match too much or nothing.
func (a *API) Validate() error {
	switch {
	case a.Format != 0 && !a.IsCurrent():
		return fmt.Errorf("format %d is unknown to this version of Sluice; upgrade it, or print the policy again", a.Format)
	case a.Resource() != Subject && a.Resource() != Connector:
		return errors.New("resources must be subjects or connectors")
	case len(a.Ports) == 0 || len(a.Ports) > maxListed || slices.Min(a.Ports) < 1 || slices.Max(a.Ports) > 65535:
		return fmt.Errorf("ports must list 1 to %d port numbers", maxListed)
	case len(a.BasePaths) > maxListed || slices.ContainsFunc(a.BasePaths, func(path string) bool { return !basePath.MatchString(path) }):
		return fmt.Errorf("basePaths must list at most %d paths such as /apis/ccompat/v7", maxListed)
	case !trustDomain.MatchString(a.TrustDomain):
		return errors.New("trustDomain must be a name such as cluster.local")
	case len(a.Unrestricted) == 0 || slices.ContainsFunc(a.Unrestricted, func(account string) bool { return !identity.IsAccount(account) }):
		return errors.New("unrestricted must list service accounts as NAMESPACE/NAME")
	}
	return nil
}

const spiffe = "User:spiffe://"

// Principal returns that of a service account. It does not depend on how the brokers name the account.
func (a *API) Principal(namespace, name string) string {
	return "User:" + identity.ID{TrustDomain: a.TrustDomain, Namespace: namespace, Account: name}.String()
}

// Account is the inverse of Principal. Only such principals get a rule: one with a wildcard, or in an alias
// of the trust domain, would also match another team's account, and deny its requests.
func (a *API) Account(principal string) (namespace, name string, ok bool) {
	path, ok := strings.CutPrefix(principal, spiffe+a.TrustDomain+"/ns/")
	namespace, name, _ = strings.Cut(path, "/sa/")
	return namespace, name, ok && identity.IsAccount(namespace+"/"+name)
}

// UnrestrictedPrincipals returns the principals of Unrestricted.
func (a *API) UnrestrictedPrincipals() (all []string) {
	for _, account := range a.Unrestricted {
		namespace, name, _ := strings.Cut(account, "/")
		all = append(all, a.Principal(namespace, name))
	}
	return all
}

// Policy is an AuthorizationPolicy with Annotation.
type Policy struct {
	API
	Name   string
	DryRun bool
	// Rules is nil if they have a field that a Draft does not write.
	Rules []Rule
}

// ReadPolicy parses the JSON of an AuthorizationPolicy.
func ReadPolicy(text []byte) (*Policy, error) {
	var object struct {
		Metadata struct {
			Name        string            `json:"name"`
			Annotations map[string]string `json:"annotations"`
		} `json:"metadata"`
		Spec struct {
			Action string          `json:"action"`
			Rules  json.RawMessage `json:"rules"`
		} `json:"spec"`
	}
	if err := json.Unmarshal(text, &object); err != nil {
		return nil, err
	}
	p, annotations := &Policy{Name: object.Metadata.Name}, object.Metadata.Annotations
	if annotations[Annotation] == "" || object.Spec.Action != "DENY" {
		return nil, fmt.Errorf("it is not a DENY policy with the annotation %s; generate it with sluice companions", Annotation)
	}
	err := yaml.UnmarshalStrict([]byte(annotations[Annotation]), &p.API)
	if err == nil {
		err = p.Validate()
	}
	if err != nil {
		return nil, fmt.Errorf("its annotation %s is invalid: %w", Annotation, err)
	}
	p.DryRun, _ = strconv.ParseBool(annotations[DryRunAnnotation]) // Istio enforces it for any other value
	if yaml.UnmarshalStrict(object.Spec.Rules, &p.Rules) != nil {
		p.Rules = nil
	}
	return p, nil
}

// ShadowError explains why a policy with DryRun denies nothing.
func ShadowError(name string) error {
	return fmt.Errorf("its AuthorizationPolicy %s is in shadow mode; to enforce it, remove the annotation %s", name, DryRunAnnotation)
}
