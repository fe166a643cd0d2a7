/** The commands that send data to a node: {@code belay append} and {@code belay snapshot}. */
package io.belay.cli.append;
