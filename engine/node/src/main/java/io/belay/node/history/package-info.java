/** The event log: a persistent record of a node's starts, stops, ownership changes and operator commands. */
package io.belay.node.history;
