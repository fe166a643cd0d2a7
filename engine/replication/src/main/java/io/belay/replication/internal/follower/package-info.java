/** The messages of a follower, and what a node's agents know of followers. See engine/docs/design/followers.md. */
@Internal
package io.belay.replication.internal.follower;

import io.belay.support.api.Internal;
