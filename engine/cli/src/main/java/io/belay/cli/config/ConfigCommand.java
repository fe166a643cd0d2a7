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
    header = "Checks, compares, reloads and explains settings.",
    description = "Validates and reloads configuration files, and explains settings. To check the machine " +
        "itself, use 'belay doctor'.",
    subcommands = {ConfigCheckCommand.class, ConfigReloadCommand.class, ConfigExplainCommand.class, ConfigCommand.Docs.class},
    mixinStandardHelpOptions = true)
public final class ConfigCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use check, reload, explain or docs");
    }

    /** {@code belay config docs}: prints the settings reference of the manual. */
    @Command(
        name = "docs",
        header = "Prints the reference of all settings in Markdown.",
        description = "Prints every setting with its default, range and description, as the Markdown tables of the manual.",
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
