/** The placement of created markets. */
@Internal
package io.belay.replication.internal.placement;

import io.belay.support.api.Internal;
