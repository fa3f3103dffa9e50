package pods

import (
	"path"
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/catalogue"
	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/facts"
	"github.com/sluice-dev/sluice/internal/model/broker"
	"github.com/sluice-dev/sluice/mesh"
)

// durabilityFacts describe a quorum's fault tolerance and its storage.
var durabilityFacts = []facts.Row{
	facts.Number("voters",
		"the number of voters in the process's quorum; 0 if unknown",
		func(p *process) any { return p.voters() }, (*process).votersPlace),
	facts.Boolean("even_voters",
		"whether that number is even",
		(*process).evenVoters, (*process).votersPlace),
	facts.Boolean("data_is_temporary",
		"whether a data directory is known to be on an emptyDir",
		(*process).dataIsTemporary, (*process).temporaryDataPlace),
	facts.Text("temporary_data", nil,
		"that directory; empty if there is none",
		(*process).temporaryData, (*process).temporaryDataPlace),
	facts.Text("snapshots_purged", []string{"", "yes", "no", "unknown"},
		"whether autopurge.purgeInterval enables purging of old ZooKeeper snapshots; empty for other processes",
		(*process).snapshotsPurged, (*process).snapshotsPurgedPlace),
}

// dataProperties are the Kafka and ZooKeeper properties that set data directories.
var dataProperties = []string{"dataDir", "dataLogDir", "log.dirs", "log.dir", "metadata.log.dir"}

const purgeProperty = "autopurge.purgeInterval"

// voters returns the number of voting quorum members, or 0 if it is unknown.
func (p *process) voters() int {
	if p.Role == catalogue.ZooKeeper {
		if setting, _ := p.Property(serversProperty); !setting.Known {
			return 0
		}
		return p.countServers()
	}
	if listed := p.listedVoters(); len(listed) > 0 {
		return len(listed)
	}
	if !p.Controller || p.brokerConfig().Value(broker.VotersProperty).Unknown {
		return 0
	}
	return len(p.brokerConfig().Voters())
}

// listedVoters returns the voters listed in a Confluent KRaftController. Some of them may run in
// other clusters.
func (p *process) listedVoters() []*document.Node {
	if p.described == nil {
		return nil
	}
	return p.described.Written(nil).Get("controllerQuorumVoters").Items()
}

func (p *process) evenVoters() any {
	voters := p.voters()
	return voters > 0 && voters%2 == 0
}

func (p *process) votersPlace() facts.Place {
	if p.Role == catalogue.ZooKeeper {
		return p.settingPlace(serversProperty)
	}
	return p.settingPlace(broker.VotersProperty)
}

// replicas returns spec.replicas, or 0 if it is unset.
func (p *pod) replicas() int64 {
	count, _ := p.Root.At("spec", "replicas").Int()
	return count
}

func (p *process) inQuorum() bool { return p.Controller || p.Role == catalogue.ZooKeeper }

// findTemporaryData returns the first data directory that is on an emptyDir, and that volume.
func (p *process) findTemporaryData() (directory string, volume *document.Node) {
	found := first(p.temporaryDirectories())
	return found.path, found.volume
}

// dataDirectory is a data directory and the volume that it is on.
type dataDirectory struct {
	path   string
	volume *document.Node
}

func (p *process) temporaryDirectories() (all []dataDirectory) {
	if p.Role != catalogue.ZooKeeper && p.Role != catalogue.Broker && p.Role != catalogue.Controller {
		return nil
	}
	for _, property := range dataProperties {
		setting, _ := p.Property(property)
		if !setting.Known {
			continue
		}
		for directory := range strings.SplitSeq(setting.Value, ",") {
			directory = strings.TrimSpace(directory)
			if !path.IsAbs(directory) {
				continue
			}
			if volume := p.VolumeAt(p.Container, path.Clean(directory)); volume.Get("emptyDir") != nil {
				all = append(all, dataDirectory{directory, volume})
			}
		}
	}
	return all
}

func (p *process) dataIsTemporary() any {
	_, volume := p.findTemporaryData()
	return volume != nil
}

func (p *process) temporaryData() any {
	directory, _ := p.findTemporaryData()
	return directory
}

func (p *process) temporaryDataPlace() facts.Place {
	if _, volume := p.findTemporaryData(); volume != nil {
		return facts.Nearest(volume, "emptyDir")
	}
	return p.container()
}

// snapshotsPurged uses the configured interval, or else the known default of the distribution or of
// ZooKeeper. A custom catalogue entry may have no default.
func (p *process) snapshotsPurged() any {
	if p.Role != catalogue.ZooKeeper {
		return ""
	}
	setting, ok := p.Property(purgeProperty)
	hours, err := strconv.Atoi(strings.TrimSpace(setting.Value))
	switch {
	case !ok || !setting.Known || err != nil:
		return string(mesh.Unknown)
	case hours <= 0:
		return string(mesh.No)
	default:
		return string(mesh.Yes)
	}
}

func (p *process) snapshotsPurgedPlace() facts.Place { return p.settingPlace(purgeProperty) }
