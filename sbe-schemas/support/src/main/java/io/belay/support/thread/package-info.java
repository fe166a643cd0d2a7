/** Interrupts, detection of calls from a second thread, and threads that do not inherit a CPU affinity. */
package io.belay.support.thread;
