/**
 * Starts and monitors child processes, for tests, demos, benchmarks and the crash harness.
 */
package io.belay.support.child;
