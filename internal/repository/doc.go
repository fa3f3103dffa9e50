// Package repository groups the code that finds out what a directory deploys. It builds on the files and
// findings domains, and never uses the network or runs a program from the directory.
//
//   - discovery finds the entry points, follows Flux and Argo CD, and groups the results into environments.
//   - sandbox renders charts and kustomizations in child processes, with limits on time, memory and paths.
package repository
