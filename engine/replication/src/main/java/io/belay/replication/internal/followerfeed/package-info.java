/** Sends followers the committed entries of the markets that this node owns. See engine/docs/design/followers.md. */
@Internal
package io.belay.replication.internal.followerfeed;

import io.belay.support.api.Internal;
