package mesh

import (
	"errors"
	"fmt"
	"strconv"
	"time"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
)

// ProxyConfigAnnotation holds a pod's overrides of Istio's ProxyConfig, as JSON or YAML.
const ProxyConfigAnnotation = "proxy.istio.io/config"

// The ProxyConfig fields that Sluice uses, by their JSON names, and one proxyMetadata variable.
const (
	HoldField             = "holdApplicationUntilProxyStarts"
	MetadataField         = "proxyMetadata"
	TerminationDrainField = "terminationDrainDuration"
	ExitOnZeroVariable    = "EXIT_ON_ZERO_ACTIVE_CONNECTIONS"

	interceptionField = "interceptionMode"
)

// protoNames maps the fields to their protobuf names, which Istio also accepts.
var protoNames = map[string]string{
	HoldField:             "hold_application_until_proxy_starts",
	MetadataField:         "proxy_metadata",
	TerminationDrainField: "termination_drain_duration",
	interceptionField:     "interception_mode",
}

// ProxyConfig is the parsed ProxyConfigAnnotation of a pod.
type ProxyConfig struct {
	// Annotation is the annotation's node, or nil if the pod has none.
	Annotation *document.Node
	// Root is the annotation's content as a separate mapping tree. It is nil if the annotation is
	// missing, empty or unparsable.
	Root *document.Node

	hold, exitOnZero optionalBool
	drain            time.Duration
	drainSet         bool
}

type optionalBool struct{ value, set bool }

// ReadProxyConfig parses the annotation of a pod or pod template. It returns an error for content
// that would make Istio's injector reject the pod. Annotation is set even then.
func ReadProxyConfig(pod *document.Node) (ProxyConfig, error) {
	config := ProxyConfig{Annotation: pod.At("metadata", "annotations", ProxyConfigAnnotation)}
	if config.Annotation == nil {
		return config, nil
	}
	err := config.read()
	return config, err
}

// ProxyDefaults returns the mesh-wide proxy config. It ignores invalid fields, which istiod
// reports.
func ProxyDefaults(mesh surroundings.Mesh) ProxyConfig {
	config := ProxyConfig{Root: mesh.Proxy}
	_ = config.readFields()
	return config
}

// Inherit fills unset fields from the mesh defaults, as Istio's injector does. Root is not changed.
func (c *ProxyConfig) Inherit(mesh ProxyConfig) {
	if !c.hold.set {
		c.hold = mesh.hold
	}
	if !c.exitOnZero.set {
		c.exitOnZero = mesh.exitOnZero
	}
	if !c.drainSet {
		c.drain, c.drainSet = mesh.drain, mesh.drainSet
	}
}

// Interception returns interceptionMode, or "" if it is not set.
func (c *ProxyConfig) Interception() string {
	if field := c.Field(interceptionField); field != nil {
		return interceptionMode(field.Value)
	}
	return ""
}

// Hold returns holdApplicationUntilProxyStarts and whether it is set.
func (c *ProxyConfig) Hold() (value, set bool) { return c.hold.value, c.hold.set }

// ExitOnZeroActiveConnections returns the proxyMetadata variable that makes a terminating proxy
// wait for its last connection to close. Like the proxy, it treats a non-boolean value as unset.
func (c *ProxyConfig) ExitOnZeroActiveConnections() (value, set bool) {
	return c.exitOnZero.value, c.exitOnZero.set
}

// TerminationDrain returns terminationDrainDuration, the time for which a terminating proxy keeps
// running. Istio's default is five seconds.
func (c *ProxyConfig) TerminationDrain() (duration time.Duration, set bool) {
	return c.drain, c.drainSet
}

// Field returns a field of Root by its JSON or protobuf name, or nil if it is not set.
func (c *ProxyConfig) Field(name string) *document.Node {
	node := c.Root.Get(name)
	if node == nil {
		node = c.Root.Get(protoNames[name])
	}
	if node == nil || node.Kind == document.Null {
		return nil
	}
	return node
}

func (c *ProxyConfig) read() error {
	if c.Annotation.Kind != document.String {
		return fmt.Errorf("the value is a %s, but annotations must be strings: put it in quotes", c.Annotation.Kind)
	}
	root, err := document.ReadText(c.Annotation.Value)
	if err != nil || root == nil {
		return err
	}
	c.Root = root
	return c.readFields()
}

func (c *ProxyConfig) readFields() error {
	return errors.Join(c.readHold(), c.readMetadata(), c.readDrain())
}

func (c *ProxyConfig) readHold() error {
	node := c.Field(HoldField)
	if node == nil {
		return nil
	}
	if node.Kind != document.Bool {
		return fmt.Errorf("%s is a %s, but Istio expects true or false without quotes", HoldField, node.Kind)
	}
	c.hold = optionalBool{node.IsTrue(), true}
	return nil
}

func (c *ProxyConfig) readMetadata() error {
	metadata := c.Field(MetadataField)
	if metadata == nil {
		return nil
	}
	if metadata.Kind != document.Mapping {
		return fmt.Errorf("%s is a %s, but Istio expects a mapping of strings", MetadataField, metadata.Kind)
	}
	for _, entry := range metadata.Entries() {
		if entry.Kind != document.String && entry.Kind != document.Null {
			return fmt.Errorf("%s.%s is a %s, but Istio expects a string: put it in quotes", MetadataField, entry.Key, entry.Kind)
		}
	}
	c.exitOnZero = proxyBool(metadata.Get(ExitOnZeroVariable))
	return nil
}

func (c *ProxyConfig) readDrain() error {
	node := c.Field(TerminationDrainField)
	if node == nil {
		return nil
	}
	duration, err := time.ParseDuration(node.Text())
	if err != nil {
		return fmt.Errorf(`%s is %s, but Istio expects a quoted duration such as "30s"`, TerminationDrainField, node.AppendJSON(nil))
	}
	c.drain, c.drainSet = duration, true
	return nil
}

// proxyBool parses a boolean variable as pilot-agent does.
func proxyBool(node *document.Node) optionalBool {
	value, err := strconv.ParseBool(node.Text())
	return optionalBool{value, err == nil}
}
