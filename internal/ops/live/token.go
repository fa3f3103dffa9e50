package live

import (
	"context"
	"fmt"
	"slices"

	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"

	"github.com/sluice-dev/sluice/internal/kube"
	"github.com/sluice-dev/sluice/internal/meshid/satoken"
	"github.com/sluice-dev/sluice/internal/model/broker"
)

// Identity returns the kinds of listener on which the brokers know service accounts.
func (c *Cluster) Identity() satoken.Identity {
	mayUseMesh := func(b *Broker) bool { return b.hasIdentity() || !broker.Of(b.Process).ListenersKnown() }
	return satoken.IdentityOf(slices.ContainsFunc(c.Pods, mayUseMesh), slices.ContainsFunc(c.Pods, func(b *Broker) bool {
		return slices.ContainsFunc(b.listeners(), func(l listener) bool { return l.tokens != nil })
	}))
}

// tokenSeconds is the shortest lifetime that the API server grants.
const tokenSeconds = 600

// tokenSource returns the principal of a super user, and a function that requests its token for a listener.
//
// The account must be in the brokers' namespace. Their config chooses it and the audience, so otherwise
// any pod that looks like a broker could obtain a token of any account, for the API server too.
func (b *Broker) tokenSource(config *rest.Config, l listener) (principal string, source func(context.Context) (string, error), err error) {
	account := &corev1.ServiceAccount{ObjectMeta: metav1.ObjectMeta{Namespace: b.Object.Namespace}}
	for _, user := range slices.Backward(b.Authorization.SuperUsers) {
		if namespace, name, _ := satoken.Account(user); namespace == account.Namespace {
			principal, account.Name = user, name
		}
	}
	if principal == "" {
		return "", nil, fmt.Errorf("listener %s of %s takes tokens, and no service account of namespace %s is a super user; add %s to super.users, or pass a token with --command-config",
			l, b.Object, account.Namespace, satoken.Principal(account.Namespace, "ACCOUNT"))
	}
	audience := "kafka" // the API server does not accept it, unlike the default
	if len(l.tokens.Audiences) > 0 {
		audience = l.tokens.Audiences[0]
	}
	writer, err := kube.NewClient(config)
	return principal, func(ctx context.Context) (string, error) {
		request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{Audiences: []string{audience}, ExpirationSeconds: new(int64(tokenSeconds))}}
		if err := writer.SubResource("token").Create(ctx, account, request); err != nil {
			return "", fmt.Errorf("requesting a token of service account %s/%s: %w; or pass one with --command-config", account.Namespace, account.Name, err)
		}
		return request.Status.Token, nil
	}, err
}
