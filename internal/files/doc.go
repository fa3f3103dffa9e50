// Package files groups the code that reads and writes users' files. It knows nothing about Kafka.
//
//   - input opens every file that Sluice reads: it decompresses, decodes and bounds it.
//   - kustomize renders -k as kubectl does, and traces the result to its source lines.
//   - overlay tells patches from manifests without rendering.
//   - atomicfile replaces a file, so that an interrupted write leaves the old content.
package files
