/** What nodes and tools share with the replicas of state machines. Not part of the API. */
@Internal
package io.belay.runner.internal;

import io.belay.support.api.Internal;
