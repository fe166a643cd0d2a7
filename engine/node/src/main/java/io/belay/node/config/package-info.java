/** Parses and validates groups of related settings, which {@link io.belay.node.NodeConfig} combines. */
package io.belay.node.config;
