package companions

import (
	"strconv"
	"strings"

	"github.com/sluice-dev/sluice/verdict"
)

// OpenPrefix starts a comment line that names a Kafka or ZooKeeper port which a generated policy
// leaves open.
const OpenPrefix = "# Not covered: "

// Withheld is an object that a workload needs to complete an existing policy, but that cannot be
// generated safely.
type Withheld struct {
	Reason verdict.Code
	Object verdict.Object
	// Because names the open ports and the obstacle.
	Because string
}

// openPort is a port that a policy leaves out.
type openPort struct {
	number  int
	because string
}

func (p openPort) String() string { return "port " + strconv.Itoa(p.number) + ": " + p.because }

// leftOpen returns a port with the reason of the latest omission.
func (s *generator) leftOpen(number int) openPort {
	_, because, _ := strings.Cut(s.latestOmission, ": ")
	return openPort{number, because}
}

// noteOpen names the ports in the comment of the object written last.
func (s *generator) noteOpen(ports []openPort) {
	written := &s.Missing[len(s.Missing)-1]
	for _, port := range ports {
		written.warnings.open = append(written.warnings.open, strings.Join(strings.Fields(port.String()), " "))
	}
}
