package app

import (
	"errors"
	"net"
	"strconv"
	"strings"
)

// Address is a broker address given as a flag or an argument. The zero value means unset.
type Address struct {
	Host string
	Port int
}

// Type returns the placeholder shown in help.
func (a *Address) Type() string { return "HOST:PORT" }

func (a *Address) String() string {
	if a.Host == "" {
		return ""
	}
	return net.JoinHostPort(a.Host, strconv.Itoa(a.Port))
}

// Set parses HOST:PORT. Like Kafka's clients, it ignores a prefix such as PLAINTEXT://.
func (a *Address) Set(text string) error {
	if prefix, rest, ok := strings.Cut(text, "://"); ok && !strings.ContainsAny(prefix, ":,") {
		text = rest
	}
	host, port, err := net.SplitHostPort(text)
	number, portErr := strconv.ParseUint(port, 10, 16)
	if err != nil || portErr != nil || host == "" || strings.Contains(host, ",") || number == 0 {
		return errors.New("expected HOST:PORT, for example kafka.events:9092")
	}
	a.Host, a.Port = host, int(number)
	return nil
}
