/** Reading and checking groups of settings. {@link io.belay.node.NodeConfig} puts them together. */
package io.belay.node.config;
