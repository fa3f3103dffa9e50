// Package files groups the code that reads and writes users' files. It knows nothing about Kafka.
//
//   - input opens every file that Sluice reads: it decompresses, decodes and bounds it.
//   - fileargs turns the values of -f and -k into arguments, in the order of the command line.
//   - kustomize renders -k as kubectl does, and traces the result to its source lines.
//   - overlay tells patches from manifests without rendering.
//   - atomicfile replaces a file, so that an interrupted write leaves the old content.
package files
