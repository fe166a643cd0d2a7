/** Types that the node shares with the commands, and that are not part of the API. */
@Internal
package io.belay.node.internal;

import io.belay.support.api.Internal;
