/** Threads that do not inherit a CPU affinity. They are in this module because both the journal and the transport need them. */
package io.belay.wire.thread;
