package workload

import (
	"context"
	"time"

	"go.yaml.in/yaml/v4"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/mesh"
	"github.com/sluice-dev/sluice/script"
	"github.com/sluice-dev/sluice/surroundings"
)

// Hindrance is an alias of [ListenerProblem].
//
// Deprecated: Use [ListenerProblem].
type Hindrance = ListenerProblem

// Lever is an alias of [Toggle].
//
// Deprecated: Use [Toggle].
type Lever = Toggle

// Reading is an alias of [EnvironmentUse].
//
// Deprecated: Use [EnvironmentUse].
type Reading = EnvironmentUse

// These types moved to package catalogue.
//
// Deprecated: Use package catalogue.
type (
	Carrier           = catalogue.Carrier
	CarrierKind       = catalogue.CarrierKind
	ConfigurationFile = catalogue.ConfigurationFile
	Derived           = catalogue.Derived
	Distribution      = catalogue.Distribution
	Environment       = catalogue.Environment
	FieldPath         = catalogue.FieldPath
	FileEffect        = catalogue.FileEffect
	Image             = catalogue.Image
	Owner             = catalogue.Owner
	Pair              = catalogue.Pair
	Product           = catalogue.Product
	Rewrite           = catalogue.Rewrite
	Role              = catalogue.Role
	RoleHint          = catalogue.RoleHint
	RowError          = catalogue.RowError
	Rule              = catalogue.Rule
	ServiceLinks      = catalogue.ServiceLinks
	Setter            = catalogue.Setter
	Source            = catalogue.Source
	Start             = catalogue.Start
	Variable          = catalogue.Variable
	Version           = catalogue.Version
)

// These types moved to package mesh.
//
// Deprecated: Use package mesh.
type (
	Answer      = mesh.Answer
	Membership  = mesh.Membership
	ProxyConfig = mesh.ProxyConfig
	Sidecar     = mesh.Sidecar
	SidecarKind = mesh.SidecarKind
)

// These types moved to package script.
//
// Deprecated: Use package script.
type (
	ConfigText = script.ConfigText
	Pipeline   = script.Pipeline
	Place      = script.Place
	Provenance = script.Provenance
	Word       = script.Word
)

// These constants moved to package catalogue.
//
// Deprecated: Use package catalogue.
const (
	AnyProduct            = catalogue.AnyProduct
	Bridge                = catalogue.Bridge
	BridgeProduct         = catalogue.BridgeProduct
	Broker                = catalogue.Broker
	ByArgument            = catalogue.ByArgument
	ByEnv                 = catalogue.ByEnv
	ByEnvList             = catalogue.ByEnvList
	ByFile                = catalogue.ByFile
	ByResource            = catalogue.ByResource
	ByScript              = catalogue.ByScript
	Client                = catalogue.Client
	ClientProduct         = catalogue.ClientProduct
	Connect               = catalogue.Connect
	ConnectProduct        = catalogue.ConnectProduct
	Controller            = catalogue.Controller
	CruiseControl         = catalogue.CruiseControl
	CruiseControlProduct  = catalogue.CruiseControlProduct
	KafkaProduct          = catalogue.KafkaProduct
	LinksBecomeSettings   = catalogue.LinksBecomeSettings
	LinksIgnored          = catalogue.LinksIgnored
	LinksStopStart        = catalogue.LinksStopStart
	MirrorMaker           = catalogue.MirrorMaker
	MirrorMakerProduct    = catalogue.MirrorMakerProduct
	Replaces              = catalogue.Replaces
	RepositoryPattern     = catalogue.RepositoryPattern
	SchemaRegistry        = catalogue.SchemaRegistry
	SchemaRegistryProduct = catalogue.SchemaRegistryProduct
	StartPattern          = catalogue.StartPattern
	Underlies             = catalogue.Underlies
	ZooKeeper             = catalogue.ZooKeeper
	ZooKeeperProduct      = catalogue.ZooKeeperProduct
)

// These constants moved to package mesh.
//
// Deprecated: Use package mesh.
const (
	ClassicSidecar          = mesh.ClassicSidecar
	ExitOnZeroVariable      = mesh.ExitOnZeroVariable
	GateContainer           = mesh.GateContainer
	HoldField               = mesh.HoldField
	MetadataField           = mesh.MetadataField
	NativeSidecar           = mesh.NativeSidecar
	NativeSidecarAnnotation = mesh.NativeSidecarAnnotation
	No                      = mesh.No
	NoSidecar               = mesh.NoSidecar
	ProxyConfigAnnotation   = mesh.ProxyConfigAnnotation
	TerminationDrainField   = mesh.TerminationDrainField
	Unknown                 = mesh.Unknown
	WaitContainer           = mesh.WaitContainer
	Yes                     = mesh.Yes
)

// These constants moved to package script.
//
// Deprecated: Use package script.
const (
	FromArgument = script.FromArgument
	FromDefault  = script.FromDefault
	FromEnv      = script.FromEnv
	FromFile     = script.FromFile
	FromScript   = script.FromScript
)

// At calls [script.At].
//
// Deprecated: Use [script.At].
func At(node *document.Node) Place {
	return script.At(node)
}

// Catalogue is an alias of [Recogniser], which embeds a [catalogue.Catalogue].
//
// Deprecated: Use [Recogniser] or [catalogue.Catalogue].
type Catalogue = Recogniser

// BuiltIn returns a [Recogniser] for the built-in catalogue.
//
// Deprecated: Use [Recognise], or [By] with [catalogue.BuiltIn].
func BuiltIn() *Catalogue { return new(By(catalogue.BuiltIn())) }

// FindSidecar calls [mesh.FindSidecar].
//
// Deprecated: Use [mesh.FindSidecar].
func FindSidecar(pod *document.Node) Sidecar {
	return mesh.FindSidecar(pod)
}

// GracePeriod calls [mesh.GracePeriod].
//
// Deprecated: Use [mesh.GracePeriod].
func GracePeriod(pod *document.Node) time.Duration {
	return mesh.GracePeriod(pod)
}

// InAmbient calls [mesh.InAmbient].
//
// Deprecated: Use [mesh.InAmbient].
func InAmbient(pod *document.Node, namespace map[string]string) bool {
	return mesh.InAmbient(pod, namespace)
}

// Needed calls [script.Needed].
//
// Deprecated: Use [script.Needed].
func Needed(exec *document.Node) []Pipeline {
	return script.Needed(exec)
}

// PollsProxy calls [mesh.PollsProxy].
//
// Deprecated: Use [mesh.PollsProxy].
func PollsProxy(container *document.Node) bool {
	return mesh.PollsProxy(container)
}

// Products calls [catalogue.Products].
//
// Deprecated: Use [catalogue.Products].
func Products() []Product {
	return catalogue.Products()
}

// ReadProxyConfig calls [mesh.ReadProxyConfig].
//
// Deprecated: Use [mesh.ReadProxyConfig].
func ReadProxyConfig(pod *document.Node) (ProxyConfig, error) {
	return mesh.ReadProxyConfig(pod)
}

// ReadRows calls [catalogue.ReadRows].
//
// Deprecated: Use [catalogue.ReadRows].
func ReadRows(sequence *yaml.Node) ([]*Distribution, error) {
	return catalogue.ReadRows(sequence)
}

// Roles calls [catalogue.Roles].
//
// Deprecated: Use [catalogue.Roles].
func Roles() []Role {
	return catalogue.Roles()
}

// SourceName calls [script.SourceName].
//
// Deprecated: Use [script.SourceName].
func SourceName(from *document.Node) string {
	return script.SourceName(from)
}

// InMesh calls [Workload.InMesh].
//
// Deprecated: Use [Workload.InMesh].
func InMesh(ctx context.Context, w *Workload, state surroundings.Surroundings) Membership {
	return w.InMesh(ctx, state)
}

// NamespaceInMesh calls [mesh.OfNamespace].
//
// Deprecated: Use [mesh.OfNamespace].
func NamespaceInMesh(ctx context.Context, namespace string, state surroundings.Surroundings) Answer {
	return mesh.OfNamespace(ctx, namespace, state)
}

// ExpectedSidecar returns the kind of sidecar that the pod has or requests.
//
// Deprecated: Use w.Sidecar.Expected.
func (w *Workload) ExpectedSidecar() SidecarKind { return w.Sidecar.Expected() }

// ProxyOutlivesApp reports whether the sidecar keeps running until the application has stopped.
//
// Deprecated: Use w.Sidecar.OutlivesApp.
func (w *Workload) ProxyOutlivesApp(config *ProxyConfig) bool { return w.Sidecar.OutlivesApp(config) }
