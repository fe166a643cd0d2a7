package io.belay.cli;

import java.io.PrintWriter;
import java.util.concurrent.Callable;

import io.belay.node.cli.ExitCodes;
import picocli.AutoComplete;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Prints a shell completion script for all commands and options.
 */
@Command(
    name = "completion",
    header = "Prints a completion script for bash and zsh.",
    description = {
        "Prints a script that completes belay's commands and options in bash and zsh. To enable it, add this line to your " +
            "shell's start-up file:",
        "  eval \"$(belay completion)\""},
    mixinStandardHelpOptions = true)
final class CompletionCommand implements Callable<Integer>
{
    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        final PrintWriter out = spec.commandLine().getOut();
        out.print(AutoComplete.bash("belay", Belay.commandLine()));
        out.flush();

        return ExitCodes.OK;
    }
}
