package restserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/model/operated"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

// Protection is what keeps an arbitrary pod from using an API.
type Protection string

// The values of Protection. Partial is a policy of 0.3 without its EnvoyFilter, and Other is another policy or
// the server's own authentication.
const (
	Roles   Protection = "roles"
	Partial Protection = "partial"
	Other   Protection = "other"
	None    Protection = "none"
	Unknown Protection = "unknown"
)

// selecting returns the objects of a kind whose selector, at keys, matches the pods. The error reports
// objects that could not be read.
func (s *Server) selecting(ctx context.Context, kind surroundings.Kind, keys ...string) ([]surroundings.Object, error) {
	selects := func(one surroundings.Object) bool {
		return surroundings.HasLabels(s.labels(), one.Root.Get("spec").At(keys...))
	}
	all, _ := s.state.Objects(ctx, kind, s.Object.Namespace)
	for _, gap := range surroundings.Gaps(ctx, s.state, kind, s.Object.Namespace) {
		if !gap.Partial && (len(gap.Versions) == 0 || slices.ContainsFunc(gap.Versions, selects)) {
			return nil, errors.New(gap.Message)
		}
	}
	return slices.DeleteFunc(slices.Clone(all), func(one surroundings.Object) bool { return !selects(one) }), nil
}

// Policy returns the policy that was compiled for the server, or nil.
func (s *Server) Policy(ctx context.Context) (found *restapi.Policy, err error) {
	all, err := s.selecting(ctx, surroundings.AuthorizationPolicy, "selector", "matchLabels")
	for _, one := range all {
		if one.Root.At("metadata", "annotations", restapi.Annotation) == nil {
			continue
		}
		policy, err := restapi.ReadPolicy(one.Root.AppendJSON(nil))
		switch {
		case err != nil:
			return nil, fmt.Errorf("cannot read AuthorizationPolicy %s: %w", workload.Identify(one.Root).Name, err)
		case policy.Resource() != s.Resource:
		case found != nil:
			return nil, fmt.Errorf("the AuthorizationPolicies %s and %s both select its pods; delete one", found.Name, policy.Name)
		default:
			found = policy
		}
	}
	return found, err
}

var errNoPolicy = errors.New("no AuthorizationPolicy enforces Roles on it; sluice companions prints one")

// Enforced returns the server's policy, if it has one, and an error unless its sidecar enforces it.
func (s *Server) Enforced(ctx context.Context) (*restapi.Policy, error) {
	if s.Resource == 0 {
		return nil, s.product.uncovered()
	}
	policy, err := s.Policy(ctx)
	if err == nil && (policy != nil || s.Sidecar() != mesh.Unknown) {
		err = s.checkSidecar(ctx)
	}
	switch {
	case err != nil:
	case policy == nil:
		err = errNoPolicy
	case policy.DryRun:
		err = restapi.ShadowError(policy.Name)
	case policy.IsOpen() || slices.ContainsFunc(s.Ports, func(port int) bool { return !slices.Contains(policy.Ports, port) }):
		err = fmt.Errorf("its AuthorizationPolicy %s was edited, or is for other ports; print it again with sluice companions", policy.Name)
	}
	return policy, err
}

// Filters returns the names of the EnvoyFilters that run a matching script in the sidecar.
func (s *Server) Filters(ctx context.Context, matches func(script string) bool) (names []string, _ error) {
	var has func(*document.Node) bool
	has = func(n *document.Node) bool { return matches(n.Text()) || slices.ContainsFunc(n.Children, has) }
	all, err := s.selecting(ctx, surroundings.EnvoyFilter, "workloadSelector", "labels")
	for _, one := range all {
		if has(one.Root) {
			names = append(names, workload.Identify(one.Root).Name)
		}
	}
	return names, err
}

// HasFilter reports whether the sidecar runs the script that a policy relies on.
func (s *Server) HasFilter(ctx context.Context, api *restapi.API) (bool, error) {
	names, err := s.Filters(ctx, api.WorksWith)
	return len(names) > 0, err
}

// checkFilter returns an error if a policy is known to lack the script without which it denies all.
func (s *Server) checkFilter(ctx context.Context, policy *restapi.Policy) error {
	if has, err := s.HasFilter(ctx, &policy.API); has || err != nil || !policy.IsCurrent() {
		return nil //nolint:nilerr // Protection reports it
	}
	return fmt.Errorf("the AuthorizationPolicy %s denies every client, because its EnvoyFilter is missing or outdated; sluice companions prints it", policy.Name)
}

// Protection returns that of the server and, unless it is Roles, the reason.
func (s *Server) Protection(ctx context.Context) (Protection, error) {
	policy, why := s.Enforced(ctx)
	if why == nil {
		switch has, err := s.HasFilter(ctx, &policy.API); {
		case err != nil:
			return Unknown, err
		case has || policy.IsCurrent(): // without its filter, it denies all
			return Roles, nil
		}
		return Partial, errors.New("its policy lacks the EnvoyFilter that marks encoded slashes; sluice companions prints it")
	}
	if s.authenticates == mesh.Yes {
		return Other, errors.New("it authenticates clients itself")
	}
	found := Other
	var doubt error
	for _, sidecar := range []bool{true, false} {
		switch answer, because := s.Admits(ctx, s.Stranger(sidecar)); answer {
		case mesh.Yes:
			return None, why
		case mesh.Unknown:
			found, doubt = Unknown, errors.New(because)
		case mesh.No:
		}
	}
	return found, cmp.Or(doubt, why)
}

// anonymous names a namespace, a pod and a Service that no policy refers to.
const anonymous = "sluice-any"

// Stranger returns a pod of another namespace. If the server's has no name, only pods in it can resolve it.
func (s *Server) Stranger(sidecar bool) *links.End {
	namespace := ""
	if s.Object.Namespace != "" {
		namespace = anonymous
	}
	metadata := document.View(document.View(operated.Text(mesh.InjectLabel, strconv.FormatBool(sidecar))).WithKey("labels")).WithKey("metadata")
	return &links.End{
		Object: verdict.Object{Kind: "Pod", Namespace: namespace, Name: anonymous}, Called: "another namespace's pod", Pod: document.View(metadata),
		Proxy: mesh.Membership{Answer: mesh.AnswerOf(sidecar), Ambient: mesh.No},
	}
}

// withStranger makes the stranger's namespace known, so that selectors on namespace labels are decided.
type withStranger struct{ surroundings.Surroundings }

func (w withStranger) Unwrap() surroundings.Surroundings { return w.Surroundings }

func (w withStranger) Namespace(ctx context.Context, name string) (surroundings.Namespace, surroundings.Knowledge) {
	if name == anonymous {
		return surroundings.Namespace{}, surroundings.Found
	}
	return w.Surroundings.Namespace(ctx, name)
}

// Admits reports whether a pod can make any request on one of the ports. because explains unknown.
func (s *Server) Admits(ctx context.Context, from *links.End) (answer mesh.Answer, because string) {
	pods := s.End
	if len(s.labels().Entries()) == 0 {
		return mesh.Unknown, "its pod template has no labels, so the policies that select it are unknown; pass the complete manifest"
	}
	if s.tracer == nil {
		s.tracer = links.NewTracer(withStranger{surroundings.With(s.state, s.assumed(pods.Object.Namespace)...)}, links.Topology{Servers: []*links.Server{{End: pods}}})
	}
	answer = mesh.No
	for _, port := range s.Ports {
		c := s.tracer.Trace(ctx, from, links.Address{Host: strings.TrimSuffix(anonymous+"."+pods.Object.Namespace, "."), Port: port}, links.Usage{})
		proxied := links.Takes(ctx, s.tracer.State(), c.Wire, pods, port, mesh.No).Proxied
		switch {
		case c.Answer == mesh.No:
		case c.Answer == mesh.Unknown:
			answer, because = mesh.Unknown, c.Because
		// As on a TCP port, a rule about some requests counts against the client.
		case proxied && links.Admits(ctx, s.tracer.State(), c.Wire, from, pods, port).Answer == mesh.No:
			answer, because = mesh.Unknown, "an AuthorizationPolicy admits some of its requests, by conditions that Sluice does not evaluate"
		case s.authenticates == mesh.Yes:
			answer, because = mesh.Unknown, "it needs credentials for the server"
		case s.authenticates == mesh.Unknown:
			answer, because = mesh.Unknown, "no policy restricts it, and its config may turn on authentication; add its ConfigMaps and Secrets with --context-file"
		default:
			return mesh.Yes, ""
		}
	}
	return answer, because
}

// assumed returns what Strimzi will create, and a Service for the ports: pods can be reached without one,
// but the tracer follows names.
func (s *Server) assumed(namespace string) (all []surroundings.Object) {
	if s.operated != nil {
		all = slices.Clone(s.operated.Policies)
	}
	var ports []*document.Node
	for _, port := range s.Ports {
		ports = append(ports, document.View(operated.Number("port", port), operated.Text("appProtocol", "http")))
	}
	return append(all, surroundings.Object{Root: document.View(
		operated.Text("apiVersion", "v1"), operated.Text("kind", "Service"),
		document.View(operated.Text("name", anonymous), operated.Text("namespace", namespace)).WithKey("metadata"),
		document.View(document.View(s.labels().Entries()...).WithKey("selector"), document.NewSequence(ports...).WithKey("ports")).WithKey("spec"),
	)})
}
