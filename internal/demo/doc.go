// Package demo groups the two demos of the sluice command. Both run the real components, and print
// only what they observed.
//
//   - offline serves the webhook on loopback, and sends it pods as an API server would.
//   - incluster runs a broker and two clients in a mesh, next to any existing installation.
package demo
