package damage_test

import (
	"fmt"
	"math/rand/v2"
	"path"
	"strings"
)

// repository is a generated input.
type repository struct {
	files map[string]string
	// referred lists the files that another refers to, and applications the directory of each client.
	referred, applications []string
	// flags select its production environment.
	flags []string
}

func (r *repository) add(name, text string, referred bool) {
	if r.files[name] = text; referred {
		r.referred = append(r.referred, name)
	}
}

const kafka = `apiVersion: v1
kind: Namespace
metadata: {name: bus, labels: {istio-injection: enabled}}
---
apiVersion: v1
kind: Service
metadata: {name: log, namespace: bus}
spec:
  clusterIP: None
  selector: {app: log}
  ports: [{name: tcp-clients, port: 9092}, {name: tcp-quorum, port: 9093}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: log, namespace: bus}
spec:
  serviceName: log
  selector: {matchLabels: {app: log}}
  template:
    metadata: {labels: {app: log}}
    spec:
      containers:
      - name: kafka
        image: apache/kafka:4.1.0
        env:
        - {name: KAFKA_NODE_ID, value: "0"}
        - {name: KAFKA_PROCESS_ROLES, value: "broker,controller"}
        - {name: KAFKA_LISTENERS, value: "PLAINTEXT://:9092,CONTROLLER://:9093"}
        - {name: KAFKA_ADVERTISED_LISTENERS, value: "PLAINTEXT://log.bus:9092"}
        - {name: KAFKA_CONTROLLER_LISTENER_NAMES, value: CONTROLLER}
        - {name: KAFKA_CONTROLLER_QUORUM_VOTERS, value: "0@localhost:9093"}
        - {name: KAFKA_AUTHORIZER_CLASS_NAME, value: org.apache.kafka.metadata.authorizer.StandardAuthorizer}
`

// client returns a workload in a namespace of its own. STRICT mTLS would cut off one that is not in the mesh.
func client(name string, inMesh bool) string {
	return fmt.Sprintf(`apiVersion: v1
kind: Namespace
metadata: {name: %[1]s, labels: {istio-injection: %[2]s}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: %[1]s, namespace: %[1]s}
spec:
  selector: {matchLabels: {app: %[1]s}}
  template:
    metadata: {labels: {app: %[1]s}}
    spec:
      serviceAccountName: %[1]s
      containers:
      - {name: app, image: "example.com/app:1", env: [{name: KAFKA_BOOTSTRAP_SERVERS, value: "log.bus:9092"}]}
`, name, map[bool]string{true: "enabled", false: "disabled"}[inMesh])
}

func role(name, topic string) string {
	return fmt.Sprintf(`apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata: {name: %[1]s, namespace: bus}
rules:
- {apiGroups: [kafka.sluice.dev], resources: [topics], resourceNames: ["%[2]s"], verbs: [write]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: {name: %[1]s, namespace: bus}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: %[1]s}
subjects: [{kind: ServiceAccount, name: %[1]s, namespace: %[1]s}]
`, name, topic)
}

func closed(name string) string {
	return fmt.Sprintf("apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: closed, namespace: %s}\nspec: {podSelector: {}, policyTypes: [Egress]}\n", name)
}

func kustomization(resources ...string) string {
	return "resources:\n- " + strings.Join(resources, "\n- ") + "\n"
}

func flux(name, directory string) string {
	return fmt.Sprintf("apiVersion: kustomize.toolkit.fluxcd.io/v1\nkind: Kustomization\nmetadata: {name: %s, namespace: flux-system}\n"+
		"spec:\n  path: %s\n  sourceRef: {kind: GitRepository, name: flux-system}\n", name, directory)
}

func argo(name, directory, options string) string {
	return fmt.Sprintf("apiVersion: argoproj.io/v1alpha1\nkind: Application\nmetadata: {name: %s, namespace: argocd}\n"+
		"spec:\n  destination: {server: https://kubernetes.default.svc, namespace: %[1]s}\n  source:\n    repoURL: https://example.com/shop/deploy.git\n    path: %s\n%s", name, directory, options)
}

var layouts = []string{"plain", "overlays", "flux", "argo"}

// generate returns a repository with a broker and three clients, each with a Role. One client is outside the mesh,
// and a policy blocks another.
func generate(random *rand.Rand, layout string) *repository {
	r := &repository{files: map[string]string{}}
	r.add("kafka/broker.yaml", kafka, layout != "plain")
	r.add("kafka/kustomization.yaml", kustomization("broker.yaml"), layout == "overlays")
	names := []string{"orders", "billing", "mailer"}
	random.Shuffle(len(names), func(i, j int) { names[i], names[j] = names[j], names[i] })
	included := []string{"../../kafka"}
	for i, name := range names {
		directory := "apps/" + name
		r.applications = append(r.applications, directory)
		files := map[string]string{"client.yaml": client(name, i != 0), "role.yaml": role(name, name)}
		if i == 1 {
			files["policy.yaml"] = closed(name)
		}
		options := r.addApplication(random, layout, directory, files)
		switch layout {
		case "flux":
			r.add("clusters/prod/"+name+".yaml", flux(name, directory), false)
		case "argo":
			r.add("argocd/"+name+".yaml", argo(name, directory, options), false)
		default:
			included = append(included, "../../"+directory)
		}
	}
	switch layout {
	case "overlays":
		r.add("overlays/prod/kustomization.yaml", kustomization(included...), false)
		r.add("overlays/dev/kustomization.yaml", kustomization(append(included, "../../debug")...), false)
	case "flux":
		r.add("clusters/prod/kafka.yaml", flux("kafka", "kafka"), false)
		r.add("clusters/dev/debug.yaml", flux("debug", "debug"), false)
	case "argo":
		r.add("argocd/kafka.yaml", argo("bus", "kafka", ""), false)
	}
	if layout == "overlays" || layout == "flux" {
		r.flags = []string{"--env", "prod"}
		r.add("debug/kustomization.yaml", kustomization("role.yaml"), false)
		r.add("debug/role.yaml", role("debugger", "secrets"), true)
	}
	return r
}

// addApplication adds its files as manifests, a kustomization or a chart, and returns the options of an Argo CD source.
func (r *repository) addApplication(random *rand.Rand, layout, directory string, files map[string]string) (options string) {
	switch form := random.IntN(3); {
	case form == 0 && layout == "argo":
		name := path.Base(directory)
		files["role.yaml"] = "{{- if .Values.topic }}\n" + role(name, "{{ .Values.topic }}") + "{{- end }}\n"
		for file, text := range files {
			r.add(directory+"/templates/"+file, text, false)
		}
		r.add(directory+"/Chart.yaml", "apiVersion: v2\nname: app\nversion: 1.0.0\n", true)
		r.add(directory+"/access.yaml", "topic: "+name+"\n", true)
		return "    helm: {valueFiles: [access.yaml]}\n"
	case form == 1 && layout != "overlays":
		for file, text := range files {
			r.add(directory+"/"+file, text, false)
		}
	default:
		var listed []string
		for _, file := range []string{"client.yaml", "role.yaml", "policy.yaml"} {
			if files[file] != "" {
				listed = append(listed, file)
				r.add(directory+"/"+file, files[file], true)
			}
		}
		r.add(directory+"/kustomization.yaml", kustomization(listed...), layout == "overlays")
	}
	return ""
}
