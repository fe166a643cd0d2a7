/** The commands that send data to a node: append and snapshot. */
package io.belay.cli.append;
