/**
 * The operator commands, which change a market's owner or standby: {@code promote}, {@code handover}, {@code assign},
 * {@code rebalance} and {@code drill}.
 */
package io.belay.cli.change;
