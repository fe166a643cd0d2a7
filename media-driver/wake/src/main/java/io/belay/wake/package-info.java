/**
 * Idle strategies, and the policies that decide when yielding is worthwhile. Their constants were tuned by measurement. The
 * classes that driver settings refer to are in {@code io.belay.driver}, and delegate to this package.
 * <p>
 * Under a CPU quota, polling exhausts the quota and all threads are then throttled. In that environment a thread blocks when it
 * has no work, and is woken by the thread that publishes a message for it, which may be in another process.
 * <p>
 * Start with {@link io.belay.wake.Sleeper}, which is the idle strategy of such a thread and tracks the streams that it writes.
 * <pre>
 *  writing thread                   wake table in shared memory       reading thread
 *  publishes a message              route of a stream: its readers    registers with the stream's route
 *  end of duty cycle: full fence    slot of a reader: asleep flag     sets its flag, polls once more
 *  clears the flag, notifies  ───►  wake-up signal (Unix socket) ───► blocks on the signal
 * </pre>
 * No wake-up is lost: either the reader's last poll sees the message, or the writer sees the flag, because each side writes first
 * and then reads, with a full fence in between. Only the thread that clears the flag sends the signal, so each sleep gets at most
 * one.
 * <p>
 * Every sleep has a timeout. A writer that dies between clearing the flag and signalling therefore costs only milliseconds, and
 * so do events that have no signal: timers, the end of back pressure, and messages from clients that do not use the wake table. A
 * reader that repeatedly finds such work switches from blocking to short parks.
 */
@Internal
package io.belay.wake;

import io.belay.support.api.Internal;
