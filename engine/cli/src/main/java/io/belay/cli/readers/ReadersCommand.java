package io.belay.cli.readers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Stack;
import java.util.concurrent.Callable;
import java.util.concurrent.TimeUnit;

import io.belay.cli.common.FilesAction;
import io.belay.cli.common.OperatorCheck;
import io.belay.cli.common.UnreachableException;
import io.belay.cli.status.StatusText;
import io.belay.fanout.ObservedReader;
import io.belay.node.cli.ExitCodes;
import io.belay.runner.ReplicaStatus;
import io.belay.runner.internal.MachineFiles;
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
    header = "Lists readers, resets their positions, or forgets them.",
    description = "Manages the readers of this machine's nodes: lists them with their lag, resets the position in a 'belay " +
        "read --resume' file, or forgets a stopped reader. The default subcommand is 'list'.",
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
    static final class DriverOption
    {
        @Option(names = "--aeron-dir", paramLabel = "DIR",
            description = "Directory of the nodes' media driver (default: Aeron's default directory).")
        private String name;

        String directory()
        {
            final String directory = DriverNodes.driverDirectory(name);
            if (Files.notExists(Path.of(directory, "cnc.dat")))
            {
                throw new UnreachableException("there is no media driver in " + directory + "; run this command on a node's " +
                    "machine, and pass the directory of its driver with --aeron-dir");
            }

            return directory;
        }
    }

    /** {@code belay readers forget}: deletes the status files of a stopped reader or state machine replica. */
    @Command(
        name = "forget",
        header = "Stops retaining journal files for a stopped reader.",
        description = "Removes a stopped reader from the list. Within a second or two, retention deletes the journal files " +
            "that this machine's nodes retained for it. Use it for a named reader that will not run again. The reader's " +
            "--resume file is not changed.",
        exitCodeListHeading = "%nExit status:%n",
        exitCodeList = {
            "0:the reader was forgotten",
            "1:the reader is still running, or the caller is not an operator",
            "2:invalid command line",
            "4:the media driver does not exist",
            "6:no reader has that name, or this user has no permission to remove it"},
        mixinStandardHelpOptions = true)
    static final class Forget implements Callable<Integer>
    {
        @Parameters(paramLabel = "NAME", description = "Name of the reader, as 'belay readers' lists it.")
        private String name;

        @Mixin
        private DriverOption driverOption;

        @Spec
        private CommandSpec spec;

        @Override
        public Integer call() throws IOException
        {
            final Path directory = Path.of(driverOption.directory());
            final List<ObservedReader> named = ObservedReader.in(directory).stream().filter((seen) -> !seen.name().isEmpty())
                .toList();
            final ObservedReader reader = named.stream().filter((seen) -> name.equals(seen.name())).findAny().orElse(null);
            // A state machine's replica may have no reader: it opens one only after loading its snapshot.
            final ReplicaStatus replica =
                ReplicaStatus.in(directory).stream().filter((seen) -> name.equals(seen.name())).findAny().orElse(null);
            if (null == reader && null == replica)
            {
                throw new IOException("no reader in " + directory + " has the name '" + name + "': 'belay readers' lists them. " +
                    "A reader that is listed by its pid has no name, and no files are retained for it");
            }

            if (!OperatorCheck.permits(spec, directory.toString(), name))
            {
                return ExitCodes.NEGATIVE;
            }

            if (null != replica && !ReplicaStatus.forget(directory, name))
            {
                FilesAction.warn(spec.commandLine().getErr(), "replica '" + name + "' is still running" +
                    (replica.isReadable() ? ", in process " + replica.pid() : "") + ": stop the replica first");

                return ExitCodes.NEGATIVE;
            }

            if (null != reader && !ObservedReader.forget(directory, name))
            {
                FilesAction.warn(spec.commandLine().getErr(), "reader '" + name + "' is still running, in process " +
                    reader.pid() +
                    " (for a remote reader, that is the process of its server): stop the reader first");

                return ExitCodes.NEGATIVE;
            }

            if (null != replica && name.contains("@"))
            {
                new MachineFiles(directory, replica.node()).retire(replica.market(), TimeUnit.SECONDS.toNanos(5));
            }

            spec.commandLine().getOut().println("forgot reader '" + StatusText.oneLine(name) + "': journal files are no longer " +
                "retained for it");
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }
    }
}
