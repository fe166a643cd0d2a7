package io.belay.cli.change;

import java.util.concurrent.Callable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code belay drill}: the parent of the commands that rehearse failure handling. */
@Command(
    name = "drill",
    header = "Rehearses a failover on a running cluster.",
    description = "Rehearses failure handling on real nodes with their clients, so that you can observe the effect before a " +
        "real failure occurs.",
    subcommands = DrillFailoverCommand.class,
    mixinStandardHelpOptions = true)
public final class DrillCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use 'belay drill failover --market NAME'");
    }
}
