package multicluster

import "github.com/sluice-dev/sluice/document"

// OnlyMTLS reports whether a DestinationRule's trafficPolicy does nothing but turn on Istio mTLS. Auto
// mTLS does the same for a Service with a cluster IP.
func OnlyMTLS(policy *document.Node) bool {
	tls := policy.Get("tls")
	return len(policy.Entries()) == 1 && len(tls.Entries()) == 1 && tls.Get("mode").Text() == "ISTIO_MUTUAL"
}
