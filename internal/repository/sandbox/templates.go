package sandbox

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"text/template"

	"github.com/Masterminds/sprig/v3"
	"github.com/fluxcd/pkg/envsubst"
)

// Templates are those of an ApplicationSet, each of which is expanded with each of the Parameters.
type Templates struct {
	Texts      []string
	Parameters []map[string]any
	// Go is true for Go templates. The others only have placeholders, such as {{path.basename}}.
	Go bool
}

var placeholder = regexp.MustCompile(`\{\{\s*([^{}]*?)\s*\}\}`)

func (t *Templates) expand() (all []string, err error) {
	functions := sprig.HermeticTxtFuncMap()
	functions["normalize"] = Normalize
	for _, parameters := range t.Parameters {
		flat := map[string]string{}
		flatten(flat, "", parameters)
		for _, text := range t.Texts {
			if !t.Go {
				all = append(all, placeholder.ReplaceAllStringFunc(text, func(found string) string {
					if value, ok := flat[placeholder.FindStringSubmatch(found)[1]]; ok {
						return value
					}
					return found
				}))
				continue
			}
			var expanded strings.Builder
			parsed, err := template.New("").Funcs(functions).Parse(text)
			if err == nil {
				err = parsed.Execute(&expanded, parameters)
			}
			if err != nil {
				return nil, err
			}
			all = append(all, expanded.String())
		}
	}
	return all, nil
}

// flatten names parameters as an ApplicationSet without goTemplate does: path, path.basename and path[0].
func flatten(into map[string]string, name string, value any) {
	switch value := value.(type) {
	case map[string]any:
		for key, inner := range value {
			flatten(into, strings.TrimPrefix(name+"."+key, "."), inner)
		}
		if segments, isPath := value["segments"].([]any); isPath {
			into[name] = fmt.Sprint(value["path"])
			for i, segment := range segments {
				into[name+"["+strconv.Itoa(i)+"]"] = fmt.Sprint(segment)
			}
		}
	default:
		into[name] = fmt.Sprint(value)
	}
}

// Normalize makes a text a valid object name, as the Argo CD function of that name does.
func Normalize(text string) string {
	return strings.Trim(strings.Map(func(r rune) rune {
		if r == '.' || r >= '0' && r <= '9' || r >= 'a' && r <= 'z' {
			return r
		}
		return '-'
	}, strings.ToLower(text)), "-.")
}

// Substitution replaces Flux's variables in each of the Texts. One that is not set is empty.
type Substitution struct {
	Texts     []string
	Variables map[string]string
}

func (s *Substitution) expand() (all []string, err error) {
	left := maxSize
	for _, text := range s.Texts {
		replaced, err := envsubst.Eval(text, func(name string) (string, bool) {
			if left -= len(s.Variables[name]); left <= 0 {
				return "", false
			}
			return s.Variables[name], true
		})
		if left <= 0 {
			return nil, errTooLarge
		}
		if err != nil {
			return nil, err
		}
		all = append(all, replaced)
	}
	return all, nil
}
