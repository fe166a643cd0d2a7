/**
 * How threads wait: idle strategies, and the policies that decide when a yield pays off. Their constants were tuned by
 * measurement. The classes that driver settings name stay in {@code io.belay.driver}, and take their policy from here.
 * <p>
 * Where CPU time is capped, polling uses up the cap and then all threads stall. There, threads block when they find nothing, and
 * are woken by the thread that writes for them, in whichever process that is.
 * <p>
 * Where to begin: {@link io.belay.wake.Sleeper} is the idle strategy of such a thread, and notes what it writes.
 * <pre>
 *   writer's thread                  table in shared memory               reader's thread
 *   message into a log               route of the stream: who reads it    registers with the stream's route
 *   end of the duty cycle: fence     line of a reader: asleep?            raises its flag, looks once more
 *   lowers the flag, rings   ──────► bell, a Unix socket         ───────► blocks on the bell
 * </pre>
 * Either the reader sees the message when it looks once more, or the writer sees the flag: each writes first, then reads, with
 * a full fence between. Whoever lowers the flag rings, so one bell rings once. A sleep is bounded, so that a ringer which
 * died between the two costs milliseconds, and so does what nobody rings for: timers, room in a log, clients of an earlier
 * version. A reader that keeps finding such work parks briefly in place of blocking.
 */
package io.belay.wake;
