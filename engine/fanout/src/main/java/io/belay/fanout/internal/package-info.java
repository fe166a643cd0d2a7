/** Types that the reader library shares with the simulator, and that are not part of the API. */
@Internal
package io.belay.fanout.internal;

import io.belay.support.api.Internal;
