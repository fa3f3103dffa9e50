package workload_test

import (
	"context"
	"strings"
	"testing"

	"github.com/sluice-dev/sluice/document"
	"github.com/sluice-dev/sluice/surroundings"
	"github.com/sluice-dev/sluice/workload"
)

// FuzzScript interprets arbitrary scripts that operate on a config file.
func FuzzScript(f *testing.F) {
	for _, script := range []string{
		"cp /config/zoo.cfg /conf/zoo.cfg; sed -i -e 's/a/b/g;/x/d' /conf/zoo.cfg",
		"cat <<EOF | envsubst '$A' | tee -a /conf/zoo.cfg\na=$A\nEOF",
		"f() { printf '%s=%d\\n' a 1 b; f; }; for i in 1; do f; done > /conf/zoo.cfg",
		"{ echo -n a=; cat /config/*; } >> /conf/zoo.cfg; . /config/zoo.cfg; sed -E 's|^(a)(.*)$|\\2&\\n|I' < /config/zoo.cfg > zoo.cfg",
		"cp -r /config/. /conf; mv /conf/zoo.cfg /x; rm /x; replace_in_file /conf/zoo.cfg '[^]a]' b; kafka_server_conf_set a b",
	} {
		f.Add(script+"\nexec zkServer.sh start-foreground /conf/zoo.cfg", "a=b\nserver.1=${A}\n")
	}
	f.Fuzz(func(t *testing.T, script, file string) {
		container := document.NewMapping(
			document.NewString("zookeeper:3.9").WithKey("image"),
			document.NewSequence(document.NewString("bash"), document.NewString("-c"), document.NewString(script)).WithKey("command"),
			document.NewSequence(document.NewMapping(document.NewString("v").WithKey("name"), document.NewString("/config").WithKey("mountPath"))).WithKey("volumeMounts"),
		)
		root := document.NewMapping(
			document.NewString("v1").WithKey("apiVersion"), document.NewString("Pod").WithKey("kind"),
			document.NewMapping(
				document.NewSequence(container).WithKey("containers"),
				document.NewSequence(document.NewMapping(
					document.NewString("v").WithKey("name"),
					document.NewMapping(document.NewString("c").WithKey("name")).WithKey("configMap"),
				)).WithKey("volumes"),
			).WithKey("spec"))
		found := workload.Recognise(t.Context(), root, "", zooCfg{text: file})
		if found == nil {
			return
		}
		for _, process := range found.Processes {
			for name, setting := range process.Properties() {
				if setting.Known && strings.Contains(setting.Value, "\x00") || !setting.Known && setting.Value != "" {
					t.Errorf("%q is %+v", name, setting)
				}
			}
		}
	})
}

// zooCfg is cluster state with one single-entry ConfigMap.
type zooCfg struct {
	surroundings.None
	text string
}

func (z zooCfg) ConfigMap(context.Context, string, string) (surroundings.ConfigMap, surroundings.Knowledge) {
	return surroundings.ConfigMap{Data: map[string]document.Text{"zoo.cfg": {Value: z.text}}}, surroundings.Found
}
