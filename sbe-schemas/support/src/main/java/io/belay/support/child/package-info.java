/**
 * Starts and watches child processes. Tests, demos, benchmarks and the crash harness all build on this.
 */
package io.belay.support.child;
