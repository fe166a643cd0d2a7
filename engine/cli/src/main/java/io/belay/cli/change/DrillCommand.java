package io.belay.cli.change;

import java.util.concurrent.Callable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code belay drill}: the parent of the commands that rehearse failure handling. */
@Command(
    name = "drill",
    header = "Rehearses a change of owner.",
    hidden = true, // The list of commands fills a screen: its last line names this one.
    description = "Rehearses, with real nodes and their clients, what an accident would ask for.",
    subcommands = DrillFailoverCommand.class,
    mixinStandardHelpOptions = true)
public final class DrillCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "say what to rehearse: 'belay drill failover --market NAME'");
    }
}
