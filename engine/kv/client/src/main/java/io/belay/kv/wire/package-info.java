/** Code shared by store clients and replicas. Not part of the public API. */
@Internal
package io.belay.kv.wire;

import io.belay.support.api.Internal;
