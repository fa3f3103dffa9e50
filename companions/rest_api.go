package companions

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"

	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/acl/restserver"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/verdict"
	"github.com/sluice-dev/sluice/workload"
)

const (
	codeRESTPolicy  verdict.Code = "companions/rest-policy"
	codeRESTSkipped verdict.Code = "companions/rest-policy-skipped"
	codeRESTWarning verdict.Code = "companions/rest-policy-warning"
)

type restPolicySpec struct {
	Selector labelSelector  `yaml:"selector"`
	Action   string         `yaml:"action"`
	Rules    []restapi.Rule `yaml:"rules"`
}

// rolesOf returns nil unless the inputs provide the Roles.
func rolesOf(inputs Inputs) restserver.Resolver {
	switch inputs := inputs.(type) {
	case withClients:
		return rolesOf(inputs.Inputs)
	case interface{ Roles() restserver.Resolver }:
		return inputs.Roles()
	default:
		return nil
	}
}

// restAPI generates the objects that enforce Roles on Connect or a registry. It reports whether the
// workload has a REST API, and the caller has provided the Roles.
func (s *generator) restAPI(ctx context.Context) bool {
	resolve := rolesOf(s.inputs)
	if resolve == nil {
		return false
	}
	var server *restserver.Server
	for _, client := range s.inputs.Clients() { // those of the inputs follow those of the context
		if client.Object == s.workload.Object {
			server = restserver.Of(ctx, client, s.inputs)
		}
	}
	if server == nil || workload.ControllerOf(s.workload.Root) != nil {
		return false
	}
	if err := s.restPolicy(ctx, server, resolve); err != nil {
		s.omit(codeRESTSkipped, s.workload.Root, "AuthorizationPolicy skipped for the REST API: %v", err)
	}
	return true
}

func (s *generator) restPolicy(ctx context.Context, server *restserver.Server, resolve restserver.Resolver) error {
	api, err := server.API(ctx)
	if err != nil {
		return err
	}
	existing, err := server.Policy(ctx)
	if err != nil {
		return err
	}
	if server.Selector() != nil {
		s.labels = server.Selector()
	}
	if err := s.checkSelector(server); err != nil {
		return err
	}
	result, err := resolve(server, api, existing)
	if err != nil {
		return err
	}
	cutOff := server.CutOff(ctx, api, result.Grants, s.inputs.Clients())
	for binding, included := range result.Included {
		if !included {
			cutOff = append(cutOff, fmt.Sprintf("%s is left out: %v", binding, kafkaroles.ErrPolicyFull))
		}
	}
	slices.Sort(cutOff)
	// Callers such as people and pipelines appear in no manifest. Only Roles for the resource show that they were considered.
	enforce := s.inputs.AllClients() && len(cutOff) == 0 && result.Names(server.Resource)
	policy := &restapi.Policy{API: *api, Name: server.Object.Name + "-rest-api", DryRun: !enforce, Rules: result.Rules}
	if existing != nil { // a revocation must not put it back in shadow mode
		policy.Name, policy.DryRun = existing.Name, policy.DryRun && existing.DryRun
	}
	// The filter comes first, because the policy denies every request that it has not marked.
	if has, _ := server.HasFilter(ctx, api); !has && !s.pathFilter(ctx, server, api) {
		return errors.New("it would deny every client without its EnvoyFilter")
	}
	s.writeRESTPolicy(policy, existing, cutOff)
	// The output usually goes to kubectl, which hides its comments.
	for _, warning := range cutOff {
		s.omit(codeRESTWarning, s.workload.Root, "%s", warning)
	}
	if dropped := droppedAccounts(existing, policy); len(dropped) > 0 {
		s.omit(codeRESTWarning, s.workload.Root, "AuthorizationPolicy %s drops the accounts without a Role in the input (%d, such as %s); "+
			"if the cluster has such Roles, pass the output of kubectl get roles,rolebindings -A -o yaml with --context-file", policy.Name, len(dropped), dropped[0])
	}
	if existing == nil && policy.DryRun {
		s.omit(codeRESTWarning, s.workload.Root, "AuthorizationPolicy %s is in shadow mode, and would replace an enforced one of that name; "+
			"if the cluster has it, pass the output of sluice context export with --context-file", policy.Name)
	}
	return nil
}

// checkSelector returns an error unless the labels select the server's pods alone.
func (s *generator) checkSelector(server *restserver.Server) error {
	if len(s.labels.Entries()) == 0 || server.Object.Name == "" {
		return errors.New("the workload has no name, or no labels to select its pods")
	}
	clients := s.inputs.Clients()
	if at := slices.IndexFunc(clients, func(other *links.Client) bool {
		return other.Object.Namespace == s.namespace() && other.Account() != server.Account() && surroundings.HasLabels(other.Pod.At("metadata", "labels"), s.labels)
	}); at >= 0 {
		return fmt.Errorf("its selector also matches the pods of %s; give it a label of its own", clients[at].Object)
	}
	return nil
}

func (s *generator) writeRESTPolicy(policy, existing *restapi.Policy, cutOff []string) {
	m := s.newManifest("security.istio.io/v1", "AuthorizationPolicy", policy.Name, restPolicySpec{labelSelector{surroundings.Labels(s.labels)}, "DENY", policy.Rules})
	api, _ := json.Marshal(policy.API) // it has only strings and numbers
	m.Metadata.Annotations = map[string]string{restapi.Annotation: string(api)}
	why := "the sidecar denies each request for " + policy.Resources + " that no Role allows"
	if policy.DryRun {
		m.Metadata.Annotations[restapi.DryRunAnnotation] = "true"
		why += ". This is shadow mode: it only logs them until you remove the annotation " + restapi.DryRunAnnotation
	}
	switch {
	case existing == nil:
		if s.write(surroundings.AuthorizationPolicy, codeRESTPolicy, m, "%s", why) {
			s.Missing[len(s.Missing)-1].warnings.lines = cutOff
		}
	case reflect.DeepEqual(existing, policy):
		s.omit(verdict.CompanionAlready, s.workload.Root, "AuthorizationPolicy %s is in line with the Roles", policy.Name)
	default:
		s.Missing = append(s.Missing, Companion{
			Reason: codeRESTPolicy, Object: m.object(), Why: why + ". Replace the policy of this name with it", manifest: m, warnings: &warnings{lines: cutOff},
		})
	}
}

// droppedAccounts returns the principals that an enforced policy names, and its replacement does not.
func droppedAccounts(existing, replacement *restapi.Policy) []string {
	if existing == nil || existing.DryRun {
		return nil
	}
	kept := replacement.Principals()
	return slices.DeleteFunc(existing.Principals(), func(principal string) bool { return slices.Contains(kept, principal) })
}

// pathFilter reports whether it has written the server's EnvoyFilter.
func (s *generator) pathFilter(ctx context.Context, server *restserver.Server, api *restapi.API) bool {
	const why = "it marks each request with its verb and name, which the AuthorizationPolicy then matches"
	type fields = map[string]any
	name := server.Object.Name + "-rest-paths"
	outdated, _ := server.Filters(ctx, restapi.IsScript)
	if len(outdated) > 0 {
		name = outdated[0]
	}
	m := s.newManifest("networking.istio.io/v1alpha3", "EnvoyFilter", name, envoyFilterSpec{workloadSelector{surroundings.Labels(s.labels)}, []configPatch{{
		ApplyTo: "HTTP_FILTER",
		Match:   fields{"context": "SIDECAR_INBOUND"},
		Patch: fields{"operation": "INSERT_FIRST", "value": fields{"name": "sluice.rest_paths", "typed_config": fields{
			"@type": "type.googleapis.com/envoy.extensions.filters.http.lua.v3.Lua", "default_source_code": fields{"inline_string": api.Script()},
		}}},
	}}})
	if len(outdated) == 0 {
		return s.write(surroundings.EnvoyFilter, codeRESTPolicy, m, why)
	}
	s.Missing = append(s.Missing, Companion{Reason: codeRESTPolicy, Object: m.object(), Why: why + ". Replace the filter of this name with it", manifest: m})
	return true
}
