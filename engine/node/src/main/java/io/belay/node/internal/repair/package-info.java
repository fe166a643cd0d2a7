/** Repairs the journal of a stopped node from the other nodes. */
@Internal
package io.belay.node.internal.repair;

import io.belay.support.api.Internal;
