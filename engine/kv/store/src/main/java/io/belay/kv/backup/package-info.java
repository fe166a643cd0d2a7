/** Finds the point to which the shards of a store can be restored together. Start with {@link io.belay.kv.backup.StoreCut}. */
@Internal
package io.belay.kv.backup;

import io.belay.support.api.Internal;
