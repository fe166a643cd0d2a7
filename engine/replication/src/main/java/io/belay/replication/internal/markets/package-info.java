/** Replicates the market list, and applies its changes to a running node. */
@Internal
package io.belay.replication.internal.markets;

import io.belay.support.api.Internal;
