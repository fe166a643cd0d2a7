package io.belay.cli.site;

import java.util.concurrent.Callable;

import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** {@code belay site}: the parent of the commands that move all markets to another site. */
@Command(
    name = "site",
    header = "Switches sites, or takes over from a lost site.",
    description = "Moves all markets to the site of this machine's node, which must be one of their followers.",
    subcommands = {SiteSwitchCommand.class, SitePromoteCommand.class},
    mixinStandardHelpOptions = true)
public final class SiteCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        throw new ParameterException(spec.commandLine(), "missing subcommand; use 'belay site switch' or 'belay site promote'");
    }
}
