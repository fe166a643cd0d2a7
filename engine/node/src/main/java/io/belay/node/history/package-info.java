/** The event log: a persistent record of a node's starts, stops, ownership changes and operator commands. */
@Internal
package io.belay.node.history;

import io.belay.support.api.Internal;
