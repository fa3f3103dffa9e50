package restserver

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/internal/acl/kafkaroles"
	"github.com/sluice-dev/sluice/internal/acl/restapi"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
	"github.com/sluice-dev/sluice/internal/model/topology"
	"github.com/sluice-dev/sluice/links"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// RoleNamespacesAnnotation on a server's pods sets restapi.API.RoleNamespaces as a comma-separated list.
const RoleNamespacesAnnotation = access.RoleGroup + "/role-namespaces"

func accountOf(pods *links.End) string {
	return pods.Object.Namespace + "/" + topology.ServiceAccount(pods.Pod)
}

// PrincipalOf returns the principal that pods have on a server if they are in the mesh.
func PrincipalOf(api *restapi.API, pods *links.End) string {
	return api.Principal(pods.Object.Namespace, topology.ServiceAccount(pods.Pod))
}

func (s *Server) roleNamespaces() []string {
	return slices.Collect(strings.FieldsSeq(strings.ReplaceAll(s.Pod.At("metadata", "annotations", RoleNamespacesAnnotation).Text(), ",", " ")))
}

// API describes the server for a new policy. The error is why it must not get one, in which case the
// description is incomplete.
func (s *Server) API(ctx context.Context) (*restapi.API, error) {
	if s.Resource == 0 {
		return nil, s.product.uncovered()
	}
	domain, _ := mesh.TrustDomain(ctx, mesh.FindSidecar(s.Pod), s.state) // sidecars read the default as the mesh's own
	api := &restapi.API{
		Resources: s.Resource.Word() + "s", Ports: s.Ports, BasePaths: s.basePaths, TrustDomain: domain, Unrestricted: []string{accountOf(s.End)},
		RoleNamespaces: s.roleNamespaces(), Format: restapi.CurrentFormat,
	}
	switch err := s.checkSidecar(ctx); {
	case err != nil:
		return api, err
	case s.Object.Namespace == "":
		return api, errors.New("its namespace is unknown; set --namespace")
	case s.Object.Namespace == s.state.Mesh(ctx).RootNamespace:
		return api, errors.New("in the mesh root namespace, a policy would apply to all namespaces; move the server")
	case s.SharesAccount():
		return api, errors.New("its own service account must be allowed everything, and is the namespace's default; give it a dedicated one")
	case s.portsUnknown && len(s.servicePorts(ctx)) == 0:
		return api, errors.New("its listeners are unknown; add its ConfigMaps or its Service with --context-file")
	case slices.ContainsFunc(s.Processes, func(p *workload.Process) bool { return p.Owner != nil }):
		return api, errors.New("an operator creates these pods and may call their API; for Strimzi, pass its resource instead")
	}
	if err := s.addOperators(ctx, api); err != nil {
		return api, err
	}
	err := api.Validate()
	return api, err
}

// addOperators adds the account of Strimzi's Cluster Operator, if that manages the connectors.
func (s *Server) addOperators(ctx context.Context, api *restapi.API) error {
	if s.operated == nil || !s.operated.Managed {
		return nil
	}
	if len(s.operated.Managers) == 0 {
		return errors.New("the Cluster Operator calls its API, under an unknown service account; add the operator's Deployment with --context-file")
	}
	for _, manager := range s.operated.Managers {
		end := links.NewEnd(ctx, manager.Object, manager.Namespace, s.state)
		if end.Proxy.Meshed() != mesh.Yes {
			return fmt.Errorf("%s calls its API, and is not known to have an identity in the mesh; give it a sidecar", end.Object)
		}
		if !slices.Contains(api.Unrestricted, accountOf(end)) {
			api.Unrestricted = append(api.Unrestricted, accountOf(end))
		}
	}
	return nil
}

// Selector returns the labels that select the pods of an operator's resource, and nil for other workloads.
func (s *Server) Selector() *document.Node {
	if s.operated == nil {
		return nil
	}
	return s.operated.Selector
}

// nativeAPI is the root of Apicurio's own API, in which no path identifies a subject.
const nativeAPI = "/apis/registry/"

// ErrNativeAPI follows the name of a client for which LacksNativeAPI is true.
var ErrNativeAPI = errors.New("uses Apicurio's own API, which subjects do not include; use Confluent's serializers with /apis/ccompat/v7, or grant it the adminpaths " + nativeAPI + "*")

// LacksNativeAPI reports whether a client's config has the URL or the serializers of Apicurio's own API, and
// no Role allows a path in it. grants may be nil.
func (s *Server) LacksNativeAPI(ctx context.Context, api *restapi.API, grants *restapi.Grants, client *links.Client) bool {
	if len(s.basePaths) == 0 || client.Pod == nil || !s.IsUsedBy(ctx, client) || slices.Contains(api.Unrestricted, accountOf(client.End)) ||
		grants != nil && slices.ContainsFunc(grants.AdminPaths(PrincipalOf(api, client.End)), func(paths access.Pattern) bool {
			return kafkaroles.Overlap(paths, access.Pattern{Resource: restapi.AdminPath, Name: nativeAPI, Prefixed: true})
		}) {
		return false
	}
	reader := clientconfig.NewReader(s.state, client.In, client.Object.Namespace)
	reader.ReadPod(ctx, client.Pod, client.Processes)
	for _, text := range reader.Texts {
		if strings.Contains(text.Value, nativeAPI) || strings.Contains(text.Value, "io.apicurio.registry.") {
			return true
		}
	}
	return false
}

// CutOff describes the visible clients to which a policy would deny every request.
func (s *Server) CutOff(ctx context.Context, api *restapi.API, grants *restapi.Grants, clients []*links.Client) (all []string) {
	for _, client := range clients {
		switch {
		case client.Object == s.Object || !s.IsUsedBy(ctx, client):
		case client.Proxy.Meshed() != mesh.Yes:
			all = append(all, fmt.Sprintf("%s uses this API, and is not known to be in the mesh", client.Object))
		case slices.Contains(api.Unrestricted, accountOf(client.End)):
		case s.LacksNativeAPI(ctx, api, grants, client):
			all = append(all, fmt.Sprintf("%s %v", client.Object, ErrNativeAPI))
		case !grants.AllowsAny(PrincipalOf(api, client.End), s.Resource.Operations()) && len(grants.AdminPaths(PrincipalOf(api, client.End))) == 0:
			all = append(all, fmt.Sprintf("%s uses this API, and no Role in the input grants it any %s", client.Object, api.Resources))
		}
	}
	replicas, _ := s.In.Root.At("spec", "replicas").Int()
	// A sidecar routes an HTTP port by host name, so a request to a pod's IP has no mTLS.
	named := s.Object.Kind == "StatefulSet" && s.advertises && slices.ContainsFunc(s.servicePorts(ctx), func(port servicePort) bool { return surroundings.Headless(port.service) })
	if replicas > 1 && s.operated == nil && !named {
		all = append(all, "replicas forward requests to their leader without mTLS, unless each advertises its name under a headless Service")
	}
	return all
}
