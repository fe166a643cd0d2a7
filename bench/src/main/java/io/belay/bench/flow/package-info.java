/**
 * Sources of order events (a recorded file or a seeded generator), and schedules that send them at their own timestamps or at a
 * fixed rate.
 */
package io.belay.bench.flow;
