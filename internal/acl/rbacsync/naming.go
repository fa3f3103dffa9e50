package rbacsync

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/sluice-dev/sluice/access"
	"github.com/sluice-dev/sluice/internal/acl/rolesconfig"
	"github.com/sluice-dev/sluice/internal/model/clientconfig"
)

// trustDomain returns the configured trust domain, or else that of the mesh config. known is
// false if there is neither, as with Istio revisions.
func (r *reconciler) trustDomain(ctx context.Context) (domain string, known bool, err error) {
	if r.options.TrustDomain != "" {
		return r.options.TrustDomain, true, nil
	}
	var configMap corev1.ConfigMap
	var mesh struct {
		TrustDomain string `json:"trustDomain"`
	}
	err = r.reader.Get(ctx, client.ObjectKey{Namespace: r.options.RootNamespace, Name: "istio"}, &configMap)
	if err == nil {
		err = yaml.Unmarshal([]byte(configMap.Data["mesh"]), &mesh)
	}
	if err != nil && !apierrors.IsNotFound(err) {
		return "", false, fmt.Errorf("reading the trust domain from ConfigMap %s/istio: %w; or set settings.identity.trustDomain", r.options.RootNamespace, err)
	}
	return cmp.Or(mesh.TrustDomain, rolesconfig.DefaultTrustDomain), err == nil, nil
}

// checkNaming fails if the brokers may name service accounts differently than the controller does.
// Its ACLs would then apply to no client, and replace those that do. The evidence is its own
// account: whatever it may do with the cluster, the ACLs must allow under that name.
//
// An unknown trust domain only stops the grants to service accounts, because any team can write one.
func (r *reconciler) checkNaming(ctx context.Context, s *state) error {
	cluster := access.Pattern{Resource: access.Cluster, Name: access.ClusterName}
	onCluster := slices.DeleteFunc(slices.Clone(s.current), func(b access.Binding) bool { return b.Pattern != cluster })
	byToken := r.cluster.TokenFile != ""
	asAccount := (byToken || r.cluster.CommandConfig == "") && r.options.Account != ""
	confirmed := asAccount && slices.ContainsFunc(onCluster, func(b access.Binding) bool { return b.Principal == s.self && !b.Deny })
	s.tokens = confirmed && byToken
	switch {
	case confirmed && !byToken:
		s.meshIdentity = r.usesIdentityPorts()
		return nil
	case len(s.guessed) > 0:
		s.unnamed = fmt.Errorf("the mesh's trust domain is unknown, because namespace %s has no ConfigMap istio; set settings.identity.trustDomain", r.options.RootNamespace)
		r.keepOtherDomains(s)
		return nil
	case !asAccount, confirmed:
		return nil
	}
	own, err := r.kafka.Own(ctx, "")
	explained := access.New(onCluster, access.Config{}).Somewhere(s.self, cluster)
	// ClusterAction means that it is a super user, or that the cluster resource is open.
	if err != nil || own&access.ClusterAction != 0 || own&^explained&(access.Alter|access.Describe) == 0 {
		return err
	}
	if byToken {
		return fmt.Errorf("the brokers do not know the controller as %s; make the listener use the claim sub as the name, without a prefix", s.self)
	}
	return fmt.Errorf("the brokers do not know the controller as %s; set settings.identity.trustDomain, or principalName in rbacSync.clusters, to match them", s.self)
}

// usesIdentityPorts reports whether the controller connects without credentials, and only to ports that
// are set up for mesh identity.
func (r *reconciler) usesIdentityPorts() bool {
	addresses, _ := clientconfig.Parse(r.cluster.Bootstrap, 0) // without any, discover selects such ports
	for _, at := range addresses {
		if !slices.Contains(r.options.IdentityPorts, at.Port) {
			return false
		}
	}
	return r.cluster.CommandConfig+r.cluster.TokenFile == ""
}

// keepOtherDomains counts the controller's ACLs as declared if they only differ from a declared one in
// the trust domain, which may be the right one.
func (r *reconciler) keepOtherDomains(s *state) {
	const domain, word = "\x00", "\x01"
	format := regexp.QuoteMeta(r.cluster.MeshNaming(domain)(word, word))
	account := regexp.MustCompile("^" + strings.NewReplacer(domain, "([^/]+)", word, ".+").Replace(format) + "$")
	for _, b := range s.current {
		at := account.FindStringSubmatchIndex(b.Principal)
		if len(at) < 4 || !s.exists[b.Receipt(r.owner)] {
			continue
		}
		guess := b
		if guess.Principal = b.Principal[:at[2]] + rolesconfig.DefaultTrustDomain + b.Principal[at[3]:]; s.declared[guess] {
			s.declared[b] = true
		}
	}
	r.removals.forget(s)
}
