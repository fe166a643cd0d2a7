/** Operator commands, which change a market's owner or standby. */
package io.belay.cli.change;
