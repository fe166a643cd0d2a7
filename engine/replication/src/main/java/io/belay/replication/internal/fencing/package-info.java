/** What a node knows of a forced promotion that its own journal lacks. */
@Internal
package io.belay.replication.internal.fencing;

import io.belay.support.api.Internal;
