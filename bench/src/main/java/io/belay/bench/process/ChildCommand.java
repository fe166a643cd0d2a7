package io.belay.bench.process;

import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.Callable;

import io.belay.cli.Belay;
import io.belay.cli.common.SubCommand;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/**
 * Runs another command for as long as the parent process is alive. If the parent dies, deletes the given directories and exits.
 */
@Command(
    name = "child",
    hidden = true,
    mixinStandardHelpOptions = true,
    description = "Runs a command, and exits when standard input is closed.")
public final class ChildCommand implements SubCommand, Callable<Integer>
{
    @Option(names = "--delete", paramLabel = "DIR", description = "Directory to delete if the parent process dies.")
    private List<Path> directories = List.of();

    @Parameters(arity = "1..*", paramLabel = "COMMAND", description = "The command to run, after --.")
    private List<String> command;

    @Spec
    private CommandSpec spec;

    @Override
    public Integer call()
    {
        new ParentGuard(directories);

        final String[] args = command.toArray(new String[0]);

        return Belay.commandLineFor(args)
            .setOut(spec.commandLine().getOut())
            .setErr(spec.commandLine().getErr())
            .execute(args);
    }
}
