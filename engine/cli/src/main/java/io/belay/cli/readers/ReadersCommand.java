package io.belay.cli.readers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.concurrent.Callable;

import io.belay.cli.common.FilesAction;
import io.belay.cli.common.UnreachableException;
import io.belay.cli.status.StatusText;
import io.belay.fanout.SeenReader;
import io.belay.node.cli.ExitCodes;
import io.belay.transport.DriverNodes;
import picocli.CommandLine.Command;
import picocli.CommandLine.IParameterPreprocessor;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.ArgSpec;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** {@code belay readers}: the parent of the commands that list readers, reset their positions, and unregister them. */
@Command(
    name = "readers",
    header = "Lists, moves and forgets readers.",
    hidden = true, // The list of commands fills a screen: its last line names this one.
    description = "Lists the readers of this machine, moves a place that 'belay read --resume' keeps, or forgets a reader " +
        "that is gone. Without a command it lists.",
    subcommands = {ReadersListCommand.class, ReadersMoveCommand.class, ReadersCommand.Forget.class},
    preprocessor = ReadersCommand.ListByDefault.class,
    mixinStandardHelpOptions = true)
public final class ReadersCommand
{
    /** Makes {@code list} the default subcommand, also when only its options are given. */
    static final class ListByDefault implements IParameterPreprocessor
    {
        @Override
        public boolean preprocess(
            final Stack<String> args, final CommandSpec command, final ArgSpec arg, final Map<String, Object> info)
        {
            if (args.isEmpty() || (args.peek().startsWith("-") && !command.optionsMap().containsKey(args.peek())))
            {
                args.push("list");
            }

            return false;
        }
    }

    /** The option that selects the media driver, whose directory contains the readers' status files. */
    static final class Driver
    {
        @Option(names = "--aeron-dir", paramLabel = "DIR",
            description = "Directory of the media driver that the nodes use (default: Aeron's own default).")
        private String name;

        String directory()
        {
            final String directory = DriverNodes.driverDirectory(name);
            if (Files.notExists(Path.of(directory, "cnc.dat")))
            {
                throw new UnreachableException("there is no media driver in " + directory + "; run this on the machine of a " +
                    "node, and name the directory of its driver with --aeron-dir");
            }

            return directory;
        }
    }

    /** {@code belay readers forget}: deletes the status file of a stopped reader. */
    @Command(
        name = "forget",
        header = "Forgets a reader that is gone.",
        description = "Forgets a reader that is gone: it is listed no more, and within a second or two retention deletes the " +
            "old files that this machine's nodes kept for it. Its --resume file stays as it is.",
        footerHeading = "%nExit codes:%n",
        footer = {
            "  0 forgotten, 1 the reader lives, 2 wrong command line, 4 no media driver",
            "  there, 6 no reader has that name, or this user may not remove it."},
        mixinStandardHelpOptions = true)
    static final class Forget implements Callable<Integer>
    {
        @Parameters(paramLabel = "NAME", description = "As 'belay readers' lists it.")
        private String name;

        @Mixin
        private Driver driver;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException
        {
            final Path directory = Path.of(driver.directory());
            final List<SeenReader> named = SeenReader.in(directory).stream().filter((seen) -> !seen.name().isEmpty()).toList();
            final SeenReader reader = named.stream().filter((seen) -> name.equals(seen.name())).findAny().orElse(null);
            if (null == reader)
            {
                throw new IOException("no reader in " + directory + " has the name '" + name + "': 'belay readers' lists them. " +
                    "One that is listed by its pid has no name, and nothing is kept for it");
            }

            if (!SeenReader.forget(directory, name))
            {
                FilesAction.warn(spec.commandLine().getErr(), "reader '" + name + "' lives, in process " + reader.pid() +
                    " (for one on another machine that is its server): end the reader first");

                return ExitCodes.NEGATIVE;
            }

            spec.commandLine().getOut().println("forgot reader '" + StatusText.oneLine(name) + "': no files are kept for it");
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }
    }
}
