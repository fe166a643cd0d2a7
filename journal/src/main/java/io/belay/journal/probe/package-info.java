/** Measures the fsync latency of a disk with the journal's write pattern. */
package io.belay.journal.probe;
