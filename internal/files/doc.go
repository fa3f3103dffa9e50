// Package files groups the code that reads and writes users' files. It knows nothing about Kafka.
//
//   - input opens every file that Sluice reads: it decompresses, decodes and bounds it.
//   - fileargs turns the values of -f and -k into arguments, in the order of the command line.
//   - kustomize and helm render with those tools' libraries, and trace the result to its source lines.
//   - overlay tells patches from manifests, and overlays from bases, without rendering.
//   - fieldtable finds the fields of an object that a table does not list as evaluated or irrelevant.
//   - atomicfile replaces a file, so that an interrupted write leaves the old content.
package files
