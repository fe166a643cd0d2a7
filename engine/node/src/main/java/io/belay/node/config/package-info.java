/** Parses and validates groups of related settings, which {@link io.belay.node.NodeConfig} combines. */
@Internal
package io.belay.node.config;

import io.belay.support.api.Internal;
