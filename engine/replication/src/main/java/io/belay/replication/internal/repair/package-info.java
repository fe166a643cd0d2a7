/** Contains the effects of damaged journal files, and fetches their entries from other nodes. */
@Internal
package io.belay.replication.internal.repair;

import io.belay.support.api.Internal;
