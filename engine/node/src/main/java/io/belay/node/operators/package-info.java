/**
 * Identifies and authorises the callers of operator commands. Begin with {@link io.belay.node.operators.OperatorSocket}.
 */
@Internal
package io.belay.node.operators;

import io.belay.support.api.Internal;
