// Package counters reads the brokers' request counters from Prometheus, and checks that they cover every
// broker for the whole period. principal/jmx-exporter.yaml defines the series.
package counters

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"regexp"
	"strings"
	"time"

	"github.com/prometheus/client_golang/api"
	v1 "github.com/prometheus/client_golang/api/prometheus/v1"
	"github.com/prometheus/common/model"

	"github.com/sluice-dev/sluice/internal/strs"
)

const (
	queryTimeout = 2 * time.Minute
	maxResponse  = 128 << 20
	minSince     = 10 * time.Second
	maxSince     = 366 * 24 * time.Hour
)

// Options says where and what to read. Errors name the flags that the fields come from.
type Options struct {
	// URL may have a user and password.
	URL, Token string
	// CA holds PEM certificates that replace the system's, unless it is nil.
	CA []byte
	// Headers are NAME: VALUE.
	Headers []string
	// Selector holds PromQL label matchers.
	Selector string
	Since    time.Duration
}

// Client queries one Prometheus.
type Client struct {
	api               v1.API
	address, selector string
	since             time.Duration
	// secrets are removed from the server's messages.
	secrets []string
}

const matcher = `\s*[a-zA-Z_]\w*\s*(=|!=|=~|!~)\s*"([^"\\\n]|\\.)*"\s*`

// New checks the options. It does not connect.
func New(o *Options) (*Client, error) {
	address, err := url.Parse(o.URL)
	// An unescaped slash in a password would make a part of it the host or the path.
	if err != nil || address.Host == "" || address.Scheme != "http" && address.Scheme != "https" || strings.Contains(address.Path+address.RawQuery+address.Fragment, "@") {
		return nil, errors.New("--prometheus: expected a URL such as http://localhost:9090, with any password percent-encoded")
	}
	c := &Client{address: address.Scheme + "://" + address.Host, selector: strings.Trim(o.Selector, "{} "), since: o.Since, secrets: []string{o.Token}}
	if c.selector != "" && !regexp.MustCompile(`^`+matcher+`(,`+matcher+`)*$`).MatchString(c.selector) {
		return nil, errors.New(`--prometheus-selector: expected label matchers such as 'namespace="kafka",pod=~"events-.*"'`)
	}
	if o.Since < minSince || o.Since > maxSince {
		return nil, fmt.Errorf("--since: must be between %s and %s", model.Duration(minSince), model.Duration(maxSince))
	}
	next := &http.Transport{Proxy: http.ProxyFromEnvironment, IdleConnTimeout: time.Second}
	if o.CA != nil {
		next.TLSClientConfig = &tls.Config{RootCAs: x509.NewCertPool(), MinVersion: tls.VersionTLS12}
		if !next.TLSClientConfig.RootCAs.AppendCertsFromPEM(o.CA) {
			return nil, errors.New("--prometheus-ca-file: the file has no PEM certificate")
		}
	}
	header, err := c.header(o, address.User)
	if err != nil {
		return nil, err
	}
	address.User = nil
	client, err := api.NewClient(api.Config{Address: address.String(), RoundTripper: &transport{next, header}})
	c.api = v1.NewAPI(client)
	return c, err
}

func (c *Client) header(o *Options, user *url.Userinfo) (http.Header, error) {
	header := http.Header{}
	for _, line := range o.Headers {
		name, value, ok := strings.Cut(line, ":")
		if !ok || name == "" || strings.ContainsAny(name, " =") {
			return nil, errors.New("--prometheus-header: expected 'NAME: VALUE'")
		}
		header.Add(name, strings.TrimSpace(value))
		c.secrets = append(c.secrets, strings.Fields(value)...)
	}
	switch {
	case user != nil && o.Token != "":
		return nil, errors.New("--prometheus: the URL has a user and there is also a bearer token; remove one")
	case user != nil:
		password, _ := user.Password()
		encoded := base64.StdEncoding.EncodeToString([]byte(user.Username() + ":" + password))
		header.Set("Authorization", "Basic "+encoded)
		c.secrets = append(c.secrets, encoded, password)
	case o.Token != "":
		header.Set("Authorization", "Bearer "+o.Token)
	}
	return header, nil
}

// transport adds the credentials, keeps them from following a redirect, and bounds and checks the response.
type transport struct {
	next   http.RoundTripper
	header http.Header
}

func (t *transport) RoundTrip(request *http.Request) (*http.Response, error) {
	if request.Response != nil {
		return nil, errors.New("it redirects, perhaps to a login page; pass the final URL, and credentials if it needs them")
	}
	request = request.Clone(request.Context())
	maps.Copy(request.Header, t.header)
	// For its cache, VictoriaMetrics would move the steps of a range, which can hide a short gap.
	request.URL.RawQuery = strings.TrimPrefix(request.URL.RawQuery+"&nocache=1", "&")
	response, err := t.next.RoundTrip(request)
	if err != nil {
		return nil, err
	}
	defer func(body io.Closer) { _ = body.Close() }(response.Body)
	body, err := io.ReadAll(http.MaxBytesReader(nil, response.Body, maxResponse))
	if err != nil {
		return nil, err
	}
	// A VictoriaMetrics cluster reports missing data in a field that Prometheus' client does not read.
	var flags struct {
		IsPartial bool `json:"isPartial"`
	}
	if json.Unmarshal(body, &flags) == nil && flags.IsPartial {
		return nil, errors.New("its answer may be partial: a storage node is unavailable; try again when it is back")
	}
	response.Body = io.NopCloser(bytes.NewReader(body))
	return response, nil
}

var errWrongType = errors.New("its answer has the wrong type")

// ask runs a query. Warnings are errors, because Thanos and remote reads report missing data that way.
func ask[T model.Value](ctx context.Context, c *Client, query func(context.Context) (model.Value, v1.Warnings, error)) (T, error) {
	ctx, cancel := context.WithTimeout(ctx, queryTimeout)
	defer cancel()
	value, warnings, err := query(ctx)
	result, ok := value.(T)
	switch {
	case err != nil:
	case len(warnings) > 0:
		err = errors.New("its answer may be partial: " + warnings[0])
	case !ok:
		err = errWrongType
	default:
		return result, nil
	}
	return result, c.explain(err)
}

// explain rewrites an error without credentials, and with the usual remedy.
func (c *Client) explain(err error) error {
	if withURL, ok := errors.AsType[*url.Error](err); ok {
		err = withURL.Err
	}
	text, advice := err.Error(), ""
	failure, isAPI := errors.AsType[*v1.Error](err)
	switch _, untrusted := errors.AsType[x509.UnknownAuthorityError](err); {
	case untrusted:
		advice = "; pass its CA with --prometheus-ca-file"
	case errors.Is(err, context.DeadlineExceeded), isAPI && (failure.Type == v1.ErrTimeout || failure.Type == v1.ErrExec):
		advice = "; try a shorter --since"
	case !isAPI:
	case failure.Type == v1.ErrBadResponse: // the message quotes the response
		text, advice = "the response is not from Prometheus' API", "; check the URL"
	case strings.HasSuffix(text, ": 401"), strings.HasSuffix(text, ": 403"):
		text, advice = failure.Msg, "; pass a valid token with --prometheus-token-file"
	case strings.HasSuffix(text, ": 404"):
		text, advice = failure.Msg, "; the URL must end before /api/v1"
	}
	for _, secret := range c.secrets {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "***")
		}
	}
	return fmt.Errorf("cannot query Prometheus at %s: %.300s%s", c.address, strs.Printable(text, '\uFFFD'), advice)
}
