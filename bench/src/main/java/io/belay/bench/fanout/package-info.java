/** Readers that follow a node under load from a separate process. */
package io.belay.bench.fanout;
