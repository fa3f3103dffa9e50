// Package garbage is empty. It exists so that programs which import it still compile.
//
// Deprecated: Set GOGC, or call [runtime/debug.SetGCPercent].
package garbage
