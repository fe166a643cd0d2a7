package io.belay.cli.config;

import java.util.concurrent.Callable;

import io.belay.node.cli.ExitCodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code belay config}: the parent of the commands that check and explain settings. */
@Command(
    name = "config",
    header = "Checks and explains settings.",
    hidden = true, // The list of commands fills a screen: its last line names this one.
    description = "Checks and explains settings, and starts nothing. 'belay doctor' checks the machine.",
    subcommands = {ConfigCheckCommand.class, ConfigExplainCommand.class, ConfigCommand.Docs.class},
    mixinStandardHelpOptions = true)
public final class ConfigCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "say what to do: check, explain, or docs");
    }

    /** {@code belay config docs}: prints the settings reference of the manual. */
    @Command(
        name = "docs",
        description = "Prints each key with its default, range and meaning: the manual's tables, in Markdown.",
        mixinStandardHelpOptions = true)
    static final class Docs implements Callable<Integer>
    {
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call()
        {
            final KnownKeys keys = new KnownKeys();
            spec.commandLine().getOut().print(keys.nodeTable() + "\n" + keys.storeTable());
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }
    }
}
