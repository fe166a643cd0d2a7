/**
 * Identifies and authorises the callers of operator commands. Begin with {@link io.belay.node.operators.OperatorSocket}.
 */
package io.belay.node.operators;
