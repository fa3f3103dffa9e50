// Package findings groups the code that follows a finding over time. It orders the versions of Sluice,
// which decide whether a new rule may deny.
//
//   - about describes what a finding is about, in terms that survive unrelated edits.
//   - baseline uses that to match findings with an earlier report, also one of an earlier release.
//   - results holds the findings of one file for the report formats.
//   - unread lists what a run did not read or decide, and which answers that could change.
package findings
