/**
 * The floors, which are minimal reference systems for judging Belay's performance: the disk alone, the transport alone, a minimal
 * replicated log of two processes (the NIO pair), and Aeron Archive.
 */
package io.belay.bench.floor;
