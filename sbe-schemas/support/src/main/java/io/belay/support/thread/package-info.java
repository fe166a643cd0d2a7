/** Interrupts, detection of calls from a second thread, daemon threads, and threads that do not inherit a CPU affinity. */
@Internal
package io.belay.support.thread;

import io.belay.support.api.Internal;
