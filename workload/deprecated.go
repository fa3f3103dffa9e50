package workload

import (
	"context"
	"strings"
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

// Carrier is an alias of [catalogue.Carrier].
//
// Deprecated: Use [catalogue.Carrier].
type Carrier = catalogue.Carrier

// CarrierKind is an alias of [catalogue.CarrierKind].
//
// Deprecated: Use [catalogue.CarrierKind].
type CarrierKind = catalogue.CarrierKind

// ConfigurationFile is an alias of [catalogue.ConfigurationFile].
//
// Deprecated: Use [catalogue.ConfigurationFile].
type ConfigurationFile = catalogue.ConfigurationFile

// Derived is an alias of [catalogue.Derived].
//
// Deprecated: Use [catalogue.Derived].
type Derived = catalogue.Derived

// Distribution is an alias of [catalogue.Distribution].
//
// Deprecated: Use [catalogue.Distribution].
type Distribution = catalogue.Distribution

// Environment is an alias of [catalogue.Environment].
//
// Deprecated: Use [catalogue.Environment].
type Environment = catalogue.Environment

// FieldPath is an alias of [catalogue.FieldPath].
//
// Deprecated: Use [catalogue.FieldPath].
type FieldPath = catalogue.FieldPath

// FileEffect is an alias of [catalogue.FileEffect].
//
// Deprecated: Use [catalogue.FileEffect].
type FileEffect = catalogue.FileEffect

// Image is an alias of [catalogue.Image].
//
// Deprecated: Use [catalogue.Image].
type Image = catalogue.Image

// Owner is an alias of [catalogue.Owner].
//
// Deprecated: Use [catalogue.Owner].
type Owner = catalogue.Owner

// Pair is an alias of [catalogue.Pair].
//
// Deprecated: Use [catalogue.Pair].
type Pair = catalogue.Pair

// Product is an alias of [catalogue.Product].
//
// Deprecated: Use [catalogue.Product].
type Product = catalogue.Product

// Rewrite is an alias of [catalogue.Rewrite].
//
// Deprecated: Use [catalogue.Rewrite].
type Rewrite = catalogue.Rewrite

// Role is an alias of [catalogue.Role].
//
// Deprecated: Use [catalogue.Role].
type Role = catalogue.Role

// RoleHint is an alias of [catalogue.RoleHint].
//
// Deprecated: Use [catalogue.RoleHint].
type RoleHint = catalogue.RoleHint

// RowError is an alias of [catalogue.RowError].
//
// Deprecated: Use [catalogue.RowError].
type RowError = catalogue.RowError

// Rule is an alias of [catalogue.Rule].
//
// Deprecated: Use [catalogue.Rule].
type Rule = catalogue.Rule

// ServiceLinks is an alias of [catalogue.ServiceLinks].
//
// Deprecated: Use [catalogue.ServiceLinks].
type ServiceLinks = catalogue.ServiceLinks

// Setter is an alias of [catalogue.Setter].
//
// Deprecated: Use [catalogue.Setter].
type Setter = catalogue.Setter

// Source is an alias of [catalogue.Source].
//
// Deprecated: Use [catalogue.Source].
type Source = catalogue.Source

// Start is an alias of [catalogue.Start].
//
// Deprecated: Use [catalogue.Start].
type Start = catalogue.Start

// Variable is an alias of [catalogue.Variable].
//
// Deprecated: Use [catalogue.Variable].
type Variable = catalogue.Variable

// Version is an alias of [catalogue.Version].
//
// Deprecated: Use [catalogue.Version].
type Version = catalogue.Version

// Answer is an alias of [mesh.Answer].
//
// Deprecated: Use [mesh.Answer].
type Answer = mesh.Answer

// Membership is an alias of [mesh.Membership].
//
// Deprecated: Use [mesh.Membership].
type Membership = mesh.Membership

// ProxyConfig is an alias of [mesh.ProxyConfig].
//
// Deprecated: Use [mesh.ProxyConfig].
type ProxyConfig = mesh.ProxyConfig

// Sidecar is an alias of [mesh.Sidecar].
//
// Deprecated: Use [mesh.Sidecar].
type Sidecar = mesh.Sidecar

// SidecarKind is an alias of [mesh.SidecarKind].
//
// Deprecated: Use [mesh.SidecarKind].
type SidecarKind = mesh.SidecarKind

// ConfigText is an alias of [script.ConfigText].
//
// Deprecated: Use [script.ConfigText].
type ConfigText = script.ConfigText

// Pipeline is an alias of [script.Pipeline].
//
// Deprecated: Use [script.Pipeline].
type Pipeline = script.Pipeline

// Place is an alias of [script.Place].
//
// Deprecated: Use [script.Place].
type Place = script.Place

// Provenance is an alias of [script.Provenance].
//
// Deprecated: Use [script.Provenance].
type Provenance = script.Provenance

// Word is an alias of [script.Word].
//
// Deprecated: Use [script.Word].
type Word = script.Word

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

// HasLocalQuorum reports whether the node finds its quorum on localhost, so that other nodes with the
// same config form clusters of their own.
//
// Deprecated: Sluice no longer compares the results of Cluster.
func (p *Process) HasLocalQuorum() bool {
	return strings.Contains(p.Cluster(), "localhost:") || strings.Contains(p.Cluster(), "127.0.0.1:")
}
