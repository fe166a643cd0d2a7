package io.belay.cli.engine;

import picocli.CommandLine.Command;

/** {@code belay engine}: the parent of the commands for replicated state machines. */
@Command(
    name = "engine",
    header = "Snapshots a state machine, prints its log, or retires it.",
    description = "Operates a replicated state machine. Run these commands on the machine of one of its nodes.",
    subcommands = {EngineSnapshotCommand.class, EngineLogCommand.class, EngineRetireCommand.class},
    mixinStandardHelpOptions = true)
public final class StateMachineCommand
{
}
