/** Records, logs and reads the latency of acknowledged appends, broken down by stage. */
package io.belay.bench.latency;
