package servers

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"testing"
)

var javacVersion = regexp.MustCompile(`javac (\d+)`)

// findJava returns the java program of a JDK of at least the given version. The default JDK may be
// older than the one that a test needs.
func findJava(t *testing.T, least int) string {
	t.Helper()
	var compilers []string
	if home := os.Getenv("JAVA_HOME"); home != "" {
		compilers = append(compilers, filepath.Join(home, "bin", "javac"))
	}
	if onPath, err := exec.LookPath("javac"); err == nil {
		compilers = append(compilers, onPath)
	}
	for _, pattern := range []string{"/usr/lib/jvm/*/bin/javac", "/Library/Java/JavaVirtualMachines/*/Contents/Home/bin/javac"} {
		installed, _ := filepath.Glob(pattern)
		compilers = append(compilers, installed...)
	}
	for _, compiler := range compilers {
		resolved, err := filepath.EvalSymlinks(compiler)
		if err != nil {
			continue
		}
		output, _ := exec.CommandContext(t.Context(), resolved, "-version").CombinedOutput()
		if match := javacVersion.FindSubmatch(output); match != nil {
			if version, _ := strconv.Atoi(string(match[1])); version >= least {
				return filepath.Join(filepath.Dir(resolved), "java")
			}
		}
	}
	t.Fatalf("this test needs JDK %d or later: install one and set JAVA_HOME to it (tried %q)", least, compilers)
	return ""
}
