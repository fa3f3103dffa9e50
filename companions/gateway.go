package companions

// The specs of the Service, Gateway and VirtualService for external access.

type outsideServiceSpec struct {
	Selector map[string]string `yaml:"selector"`
	Ports    []servicePort     `yaml:"ports"`
}

type gatewaySpec struct {
	Selector map[string]string `yaml:"selector"`
	Servers  []gatewayServer   `yaml:"servers"`
}

type gatewayServer struct {
	Port  gatewayPort `yaml:"port"`
	TLS   mtls        `yaml:"tls"`
	Hosts []string    `yaml:"hosts"`
}

type gatewayPort struct {
	Number   int    `yaml:"number"`
	Name     string `yaml:"name"`
	Protocol string `yaml:"protocol"`
}

type virtualServiceSpec struct {
	Hosts    []string   `yaml:"hosts"`
	Gateways []string   `yaml:"gateways"`
	TLS      []tlsRoute `yaml:"tls"`
}

type tlsRoute struct {
	Match []tlsMatch         `yaml:"match"`
	Route []routeDestination `yaml:"route"`
}

type tlsMatch struct {
	Port     int      `yaml:"port"`
	SNIHosts []string `yaml:"sniHosts"`
}

type routeDestination struct {
	Destination destination `yaml:"destination"`
}

type destination struct {
	Host string          `yaml:"host"`
	Port destinationPort `yaml:"port"`
}

type destinationPort struct {
	Number int `yaml:"number"`
}

// routeTo returns a route from an SNI name to a Service. It uses the short name, which Istio
// qualifies.
func (s *generator) routeTo(name, service string) tlsRoute {
	return tlsRoute{
		[]tlsMatch{{s.outside.Port, []string{name}}},
		[]routeDestination{{destination{service, destinationPort{s.outside.port()}}}},
	}
}
