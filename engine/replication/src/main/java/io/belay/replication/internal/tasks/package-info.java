/** Passes changes to the threads of a running node. */
@Internal
package io.belay.replication.internal.tasks;

import io.belay.support.api.Internal;
