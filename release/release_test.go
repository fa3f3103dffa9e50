package main

import (
	"bytes"
	"fmt"
	"io"
	"log"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	"github.com/google/go-containerregistry/pkg/v1/empty"
	"github.com/google/go-containerregistry/pkg/v1/layout"
	"github.com/google/go-containerregistry/pkg/v1/remote"

	"github.com/sluice-dev/sluice/release/image"
)

// sourceVersion returns the tag under which this source can be released.
func sourceVersion(t *testing.T) string {
	t.Helper()
	return appVersion.FindStringSubmatch(read(t, "../charts/sluice/Chart.yaml"))[1]
}

func read(t *testing.T, path ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(path...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func wantAll(t *testing.T, text string, parts ...string) {
	t.Helper()
	for _, part := range parts {
		if !strings.Contains(text, part) {
			t.Errorf("%q is missing from:\n%.2000s", part, text)
		}
	}
}

func TestTheTagMustMatchTheSource(t *testing.T) {
	source := sourceVersion(t)
	for version, want := range map[string]struct{ image, all bool }{
		source: {true, true}, source + "-rc.1": {true, true}, source + "-dev-0123456789ab-dirty": {true, true},
		"dev": {true, false}, "v0.3": {true, false}, "v0.2.0": {}, source[1:]: {}, source + "1": {}, "a b": {}, "": {},
	} {
		for archives, accepted := range map[bool]bool{false: want.image, true: want.all} {
			r := release{root: "..", archives: archives, about: image.About{Version: version}}
			if err := r.checkVersion(); (err == nil) != accepted {
				t.Errorf("%q with archives %t: %v", version, archives, err)
			}
		}
	}
}

// Runs the whole release for this machine's platform alone, with a stand-in for the plugin's jar.
func TestARelease(t *testing.T) {
	version, jar := sourceVersion(t), filepath.Join(t.TempDir(), "plugin.jar")
	if err := os.WriteFile(jar, []byte("a jar"), 0o600); err != nil {
		t.Fatal(err)
	}
	r := release{
		root: "..", out: t.TempDir(), plugIn: jar, about: image.About{Version: version},
		architectures: []string{runtime.GOARCH}, platforms: []platform{{runtime.GOOS, runtime.GOARCH}}, archives: true,
	}
	if err := r.run(t.Context()); err != nil {
		t.Fatal(err)
	}
	archive := fmt.Sprintf("sluice_%s_%s_%s.tar.gz", version, runtime.GOOS, runtime.GOARCH)

	t.Run("checksums", func(t *testing.T) {
		var listed []string
		for line := range strings.Lines(read(t, r.out, "SHA256SUMS")) {
			want, file, _ := strings.Cut(strings.TrimSpace(line), "  ")
			if got, err := checksum(filepath.Join(r.out, file)); got != want {
				t.Errorf("%s has the checksum %s, want %s: %v", file, got, want, err)
			}
			listed = append(listed, file)
		}
		want := []string{
			"go.version", "image.digest", "install.yaml", "krew.yaml", "sluice-" + version[1:] + ".tgz", "sluice-" + runtime.GOARCH + ".cdx.json",
			imageArchive, "sluice-principal.jar", "sluice.rb", archive,
		}
		if !slices.Equal(listed, want) || read(t, r.out, "sluice-principal.jar") != "a jar" {
			t.Errorf("the files are %q, want %q", listed, want)
		}
		sum, _ := checksum(filepath.Join(r.out, archive))
		for _, file := range []string{"krew.yaml", "sluice.rb"} {
			wantAll(t, read(t, r.out, file), "/releases/download/"+version+"/"+archive, sum)
		}
	})
	t.Run("install.yaml", func(t *testing.T) {
		manifest := read(t, r.out, "install.yaml")
		wantAll(t, manifest, "kind: Namespace\n", `image: "`+repository+":"+version+`"`, "denyUpTo: ")
		if strings.Contains(manifest, "kind: MutatingAdmissionPolicy") {
			t.Error("older clusters would reject its MutatingAdmissionPolicy")
		}
	})
	t.Run("the archive's program", func(t *testing.T) {
		directory, _ := unpack(t, []byte(read(t, r.out, archive)))
		works(t, filepath.Join(directory, "sluice"), version)
	})
	t.Run("the image archive has the pushed image", func(t *testing.T) {
		directory := t.TempDir()
		if output, err := exec.CommandContext(t.Context(), "tar", "-xf", filepath.Join(r.out, imageArchive), "-C", directory).CombinedOutput(); err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		digest := strings.TrimSpace(read(t, r.out, "image.digest"))
		wantAll(t, read(t, directory, "index.json"), digest, `"`+repository+":"+version+`"`)
		index, err := layout.ImageIndexFromPath(directory)
		if err == nil {
			_, err = layout.Write(t.TempDir(), index) // reads every blob
		}
		if err != nil {
			t.Error(err)
		}
	})
	t.Run("containerd imports the image archive as kind does", func(t *testing.T) {
		ctr := startContainerd(t)
		ctr(read(t, r.out, imageArchive), "images", "import", "--all-platforms", "--digests", "--snapshotter=native", "-")
		wantAll(t, ctr("", "images", "check", "--snapshotter=native", "name=="+repository+":"+version), strings.TrimSpace(read(t, r.out, "image.digest")), " complete ", " true")
	})
}

// startContainerd starts a containerd of the test's own, and returns a function that runs ctr on it.
func startContainerd(t *testing.T) func(stdin string, arguments ...string) string {
	t.Helper()
	if _, err := exec.LookPath("containerd"); err != nil || os.Geteuid() != 0 {
		t.Skip("this needs containerd and root")
	}
	// The path of a socket is limited to about 100 bytes, which t.TempDir can exceed.
	directory, err := os.MkdirTemp("", "containerd") //nolint:usetesting // see above
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = os.RemoveAll(directory) })
	socket, config := filepath.Join(directory, "sock"), filepath.Join(directory, "config.toml")
	const settings = "version = 2\ndisabled_plugins = ['io.containerd.grpc.v1.cri', 'io.containerd.internal.v1.opt', 'io.containerd.nri.v1.nri']\n"
	if err := os.WriteFile(config, []byte(settings), 0o600); err != nil {
		t.Fatal(err)
	}
	daemon := exec.CommandContext(t.Context(), "containerd", "--config", config, "--address", socket, "--root", directory+"/root", "--state", directory+"/state")
	if err := daemon.Start(); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = daemon.Wait() }) // the test's context has killed it
	for end := time.Now().Add(time.Minute); time.Now().Before(end); time.Sleep(50 * time.Millisecond) {
		if _, err := os.Stat(socket); err == nil {
			break
		}
	}
	return func(stdin string, arguments ...string) string {
		t.Helper()
		command := exec.CommandContext(t.Context(), "ctr", append([]string{"--address", socket, "--namespace=k8s.io"}, arguments...)...)
		command.Stdin = bytes.NewBufferString(stdin)
		output, err := command.CombinedOutput()
		if err != nil {
			t.Fatalf("ctr %q: %v\n%s", arguments, err, output)
		}
		return string(output)
	}
}

func TestADevelopmentImageIsAlsoPushedUnderTheTagThatItsCLIInstalls(t *testing.T) {
	server := httptest.NewServer(registry.New(registry.Logger(log.New(io.Discard, "", 0))))
	defer server.Close()
	for path, test := range map[string]struct {
		version string
		want    []string
	}{
		"development": {"v1.2.3-dev-0123456789ab", []string{"0123456", "v1.2.3-dev-0123456789ab"}},
		"release":     {"v1.2.3", []string{"0123456"}},
	} {
		to, err := name.NewRepository(server.Listener.Addr().String() + "/" + path)
		if err != nil {
			t.Fatal(err)
		}
		r := release{push: to.Tag("0123456").Name(), about: image.About{Version: test.version}}
		if err := r.publish(t.Context(), empty.Index, nil); err != nil {
			t.Fatal(err)
		}
		if tags, err := remote.List(to); !slices.Equal(tags, test.want) {
			t.Errorf("%s has the tags %q, want %q: %v", test.version, tags, test.want, err)
		}
	}
}

func TestPackagesListEachPlatform(t *testing.T) {
	r := release{out: t.TempDir(), about: image.About{Version: "v1.2.3"}}
	var downloads []download
	for _, each := range platforms {
		downloads = append(downloads, download{each.system, each.architecture, "https://example.com/" + each.system + "-" + each.architecture, "0"})
	}
	if _, err := r.writePackages(downloads); err != nil {
		t.Fatal(err)
	}
	oneLine := func(file string) string { return strings.Join(strings.Fields(read(t, r.out, file)), " ") }
	wantAll(t, oneLine("krew.yaml"), "version: v1.2.3 ",
		`{os: darwin, arch: arm64} uri: https://example.com/darwin-arm64 sha256: "0" bin: kubectl-sluice files:`,
		`{os: windows, arch: amd64} uri: https://example.com/windows-amd64 sha256: "0" bin: kubectl-sluice.exe files:`)
	wantAll(t, oneLine("sluice.rb"), `version "1.2.3"`,
		`on_macos do on_intel do url "https://example.com/darwin-amd64" sha256 "0" end on_arm do url "https://example.com/darwin-arm64"`,
		`on_linux do on_intel do url "https://example.com/linux-amd64" sha256 "0" end on_arm do url "https://example.com/linux-arm64"`)
}
