/** {@code belay bench followers}: the swap of the standby, a follower's lag, and its cost, beside Aeron Cluster. */
package io.belay.bench.followers;
