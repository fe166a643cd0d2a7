/** Measures what it costs to watch a cluster, and how soon a death is seen. Begin with {@code WatchCommand}. */
package io.belay.bench.watch;
