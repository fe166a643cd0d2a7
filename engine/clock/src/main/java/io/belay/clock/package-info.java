/**
 * A hybrid logical clock ({@link io.belay.clock.HybridLogicalClock}), whose timestamps ({@link io.belay.clock.Hlc}) increase even
 * if the wall clock steps back, and a latency histogram ({@link io.belay.clock.TimeBuckets}).
 */
package io.belay.clock;
