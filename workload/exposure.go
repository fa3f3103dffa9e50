package workload

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

// ExposeAnnotation is the pod annotation with the gateway address, HOST or HOST:PORT, at which
// external clients reach the brokers.
const ExposeAnnotation = "sluice.dev/expose"

// PodNameLabel is the label with which a Service selects a single StatefulSet pod. The controller
// adds it, so templates do not have it.
const PodNameLabel = "statefulset.kubernetes.io/pod-name"

// Exposure is the gateway address at which external clients reach the brokers.
type Exposure struct {
	// Host routes to any broker. Each broker also has its own subdomain of Host.
	Host string
	// Port is the gateway's port.
	Port int
}

const (
	// tlsPort is the default TLS port of gateways.
	tlsPort = 443
	// maxHost leaves room to prepend a pod name within the 253 characters of a DNS name.
	maxHost = 189
)

var dnsName = regexp.MustCompile(`^[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?(?:\.[a-z0-9](?:[a-z0-9-]{0,61}[a-z0-9])?)+$`)

// ReadExposure parses HOST or HOST:PORT.
func ReadExposure(text string) (Exposure, error) {
	host, port, mapped := strings.Cut(text, ":")
	to := Exposure{host, tlsPort}
	number, err := strconv.ParseUint(port, 10, 16)
	switch {
	case len(host) > maxHost || !dnsName.MatchString(host) || mapped && (err != nil || number == 0):
		return to, fmt.Errorf("%q is not a valid domain for the brokers' hostnames: use the form kafka.example.com or kafka.example.com:9094", text)
	case slices.Contains(strings.Split(host, "."), "svc"):
		return to, fmt.Errorf("%s is a cluster-internal hostname", host)
	case mapped:
		to.Port = int(number)
	}
	return to, nil
}

// Of returns the external hostname of the broker in the named pod.
func (e Exposure) Of(pod string) string { return pod + "." + e.Host }

// String formats the address in the form that ReadExposure parses.
func (e Exposure) String() string {
	if e.Port == tlsPort {
		return e.Host
	}
	return e.Host + ":" + strconv.Itoa(e.Port)
}
