package discovery

import (
	"cmp"
	"path/filepath"
	"slices"
	"strings"
)

// stages maps the usual names of environments to one spelling. Those in wholeNames are also common in other
// names, such as load-test and local-path, so they count only if they stand alone.
var (
	stages = map[string]string{
		"dev": "dev", "develop": "dev", "development": "dev", "prod": "prod", "prd": "prod", "production": "prod", "preprod": "preprod", "nonprod": "nonprod",
		"staging": "staging", "stage": "staging", "stg": "staging", "qa": "qa", "uat": "uat", "sandbox": "sandbox",
	}
	wholeNames = map[string]string{"test": "test", "testing": "test", "local": "local", "minikube": "minikube"}
)

// Canonical returns the spelling of an environment's name that Sluice uses.
func Canonical(name string) string {
	return cmp.Or(stages[strings.ToLower(name)], wholeNames[strings.ToLower(name)], name)
}

// stageOf returns the environment in a name such as prod, kafka-prod or prod-eu, or "".
func stageOf(name string) string {
	name = strings.ToLower(name)
	if strings.Contains(name, "pre-prod") || strings.Contains(name, "non-prod") {
		name = strings.ReplaceAll(name, "-prod", "prod")
	}
	words := strings.FieldsFunc(name, func(r rune) bool { return strings.ContainsRune("-_.", r) })
	words = slices.DeleteFunc(words, func(word string) bool {
		return slices.Contains([]string{"k8s", "kubernetes", "cluster", "env", "manifests", "overlay"}, word)
	})
	if len(words) == 0 {
		return ""
	}
	return cmp.Or(wholeNames[strings.Join(words, "-")], stages[words[len(words)-1]], stages[words[0]])
}

// labelOfNames returns the first environment in some names or paths.
func labelOfNames(names ...string) string {
	for _, name := range names {
		for element := range strings.SplitSeq(filepath.ToSlash(name), "/") {
			if stage := stageOf(element); stage != "" {
				return stage
			}
		}
	}
	return ""
}

// labelOfValues returns the environment of the last values file that has one in its name or directory.
func labelOfValues(files ...string) string {
	for _, file := range slices.Backward(files) {
		name := strings.TrimSuffix(filepath.Base(file), filepath.Ext(file))
		if label := labelOfNames(strings.Trim(strings.Replace(name, "values", "", 1), "-_."), filepath.Base(filepath.Dir(file))); label != "" {
			return label
		}
	}
	return ""
}

// labelOfPath returns the environment of a directory from its path below the argument. Directories in clusters
// are environments only if Flux or Argo CD starts there, because they may also be Kafka clusters.
func (d *discovery) labelOfPath(directory string, declares bool) string {
	elements := d.below(directory)
	for i, element := range elements {
		if i > 0 && !slices.Contains([]string{"base", "_base", "common", "shared"}, element) &&
			(elements[i-1] == "environments" || elements[i-1] == "envs" || elements[i-1] == "clusters" && declares) {
			return Canonical(element)
		}
		if stage := stageOf(element); stage != "" {
			return stage
		}
	}
	return ""
}
