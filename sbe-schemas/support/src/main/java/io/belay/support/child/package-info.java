/**
 * Starts and watches child processes. This is the one process fixture of tests, demos, benchmarks and the crash harness.
 */
package io.belay.support.child;
