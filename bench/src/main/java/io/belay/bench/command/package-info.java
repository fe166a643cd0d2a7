/** The {@code belay bench} command, and the subcommands that measure only Belay. */
package io.belay.bench.command;
