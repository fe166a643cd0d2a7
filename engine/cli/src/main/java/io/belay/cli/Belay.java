package io.belay.cli;

import io.belay.cli.append.AppendCommand;
import io.belay.cli.append.SnapshotCommand;
import io.belay.cli.change.AssignCommand;
import io.belay.cli.change.DrillCommand;
import io.belay.cli.change.HandoverCommand;
import io.belay.cli.change.MarketCommand;
import io.belay.cli.change.PromoteCommand;
import io.belay.cli.change.RebalanceCommand;
import io.belay.cli.cluster.ClusterCommand;
import io.belay.cli.common.DevDefaults;
import io.belay.cli.common.FatalErrors;
import io.belay.cli.common.HelpGroup;
import io.belay.cli.common.InputPath;
import io.belay.cli.common.SavedDefaults;
import io.belay.cli.common.SubCommand;
import io.belay.cli.common.UnreachableException;
import io.belay.cli.config.ConfigCommand;
import io.belay.cli.doctor.DoctorCommand;
import io.belay.cli.engine.StateMachineCommand;
import io.belay.cli.files.FilesCommand;
import io.belay.cli.files.RebuildCommand;
import io.belay.cli.journal.DiffCommand;
import io.belay.cli.journal.DumpCommand;
import io.belay.cli.journal.ExportCommand;
import io.belay.cli.journal.ReplayCommand;
import io.belay.cli.journal.RestoreCommand;
import io.belay.cli.journal.TailCommand;
import io.belay.cli.journal.VerifyCommand;
import io.belay.cli.journal.output.Progress;
import io.belay.cli.kv.KvCommand;
import io.belay.cli.log.ProcessLog;
import io.belay.cli.machine.DevCommand;
import io.belay.cli.machine.InitCommand;
import io.belay.cli.machine.SupervisorWatch;
import io.belay.cli.machine.UpCommand;
import io.belay.cli.readers.ReadCommand;
import io.belay.cli.readers.ReadersCommand;
import io.belay.cli.readers.ServeCommand;
import io.belay.cli.redis.RedisCommand;
import io.belay.cli.service.CoordinatorCommand;
import io.belay.cli.service.DriverCommand;
import io.belay.cli.service.LinkCommand;
import io.belay.cli.service.NodeCommand;
import io.belay.cli.site.RejoinCommand;
import io.belay.cli.site.SiteCommand;
import io.belay.cli.status.EventsCommand;
import io.belay.cli.status.StatusCommand;
import io.belay.cli.web.DashboardCommand;
import io.belay.cli.web.MetricsCommand;
import io.belay.client.BelayException;
import io.belay.coordination.server.CoordinatorRefusedException;
import io.belay.driver.DriverRefusedException;
import io.belay.driver.SecretFile;
import io.belay.fanout.ReaderException;
import io.belay.files.segment.CorruptObjectException;
import io.belay.journal.CorruptJournalException;
import io.belay.journal.JournalException;
import io.belay.journal.OutputFile;
import io.belay.journal.SnapshotException;
import io.belay.kv.StoreException;
import io.belay.node.ConfigException;
import io.belay.node.NodeRefusedException;
import io.belay.node.cli.ExitCodes;
import io.belay.node.status.ProductVersion;
import io.belay.support.internal.HeapGrowthMonitor;
import io.belay.support.internal.IoErrors;
import io.belay.support.process.OutputPipeMonitor;
import io.belay.support.process.StandardOutput;
import io.belay.support.process.StopSignal;
import io.belay.support.text.TerminalText;
import org.agrona.concurrent.SystemEpochClock;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.UsageMessageSpec;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;
import picocli.CommandLine.TypeConversionException;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The main class of {@code belay}. Builds the picocli command line, runs one command, and maps its exceptions to error messages
 * and exit statuses.
 */
@Command(
    name = "belay",
    description = "Belay is a replicated write-ahead log. An append is acknowledged once its market's owner and standby have " +
        "fsynced it, or the owner alone while the market runs at W=1.",
    commandListHeading = "", // Each group of commands has its own heading.
    mixinStandardHelpOptions = true,
    version = "belay " + ProductVersion.TEXT,
    footer = "%nRun 'belay COMMAND --help' for the options and exit statuses of a command.")
public final class Belay implements Callable<Integer>
{
    /** The built-in commands, in the order in which the help lists them. */
    private static final Map<HelpGroup, List<Class<?>>> COMMANDS = new EnumMap<>(Map.of(
        HelpGroup.SERVICES,
        List.of(DevCommand.class, UpCommand.class, DriverCommand.class, NodeCommand.class, CoordinatorCommand.class,
            ServeCommand.class, RedisCommand.class),
        HelpGroup.APPEND_AND_READ,
        List.of(AppendCommand.class, ReadCommand.class, ReadersCommand.class, MarketCommand.class, StateMachineCommand.class),
        HelpGroup.MONITORING,
        List.of(StatusCommand.class, ClusterCommand.class, EventsCommand.class, MetricsCommand.class, DashboardCommand.class),
        HelpGroup.OWNERSHIP,
        List.of(HandoverCommand.class, PromoteCommand.class, AssignCommand.class, RebalanceCommand.class, DrillCommand.class,
            SiteCommand.class, RejoinCommand.class),
        HelpGroup.JOURNALS,
        List.of(DumpCommand.class, TailCommand.class, VerifyCommand.class, DiffCommand.class, ExportCommand.class,
            ReplayCommand.class),
        HelpGroup.BACKUP,
        List.of(SnapshotCommand.class, RestoreCommand.class, FilesCommand.class, RebuildCommand.class),
        HelpGroup.KEY_VALUE_STORE,
        List.of(KvCommand.class),
        HelpGroup.CONFIGURATION,
        List.of(InitCommand.class, DoctorCommand.class, ConfigCommand.class, LinkCommand.class, ClassPathCommand.class,
            CompletionCommand.class),
        HelpGroup.HELP,
        List.of(CommandLine.HelpCommand.class)));

    /**
     * Commands whose purpose is their output, and which therefore exit when standard output is closed. Other commands change
     * state, so they run to completion.
     */
    private static final Set<String> STREAMING_COMMANDS = Set.of(
        "append", "read", "status", "dump", "tail", "replay", "diff", "export", "verify", "demo", "bench", "crash",
        "events");
    /** The same for the subcommands of {@code belay kv}. */
    private static final Set<String> STREAMING_KV_COMMANDS = Set.of("watch", "history");

    /** Long-running commands. Their standard error is a log, which needs timestamps when it is written to a file. */
    private static final Set<String> SERVICES = Set.of(
        "node", "driver", "coordinator", "serve", "redis", "metrics", "dashboard");
    /** The environment variable that systemd sets if output goes to its journal, which adds its own timestamps. */
    private static final String SYSTEMD_JOURNAL = "JOURNAL_STREAM";

    private static final String HELP = "help";

    @Spec
    private CommandSpec spec;

    /** Prints the table of exit statuses. */
    @Command(name = "exit-codes", header = "Lists the exit statuses of all commands.")
    static final class ExitCodesCommand implements Callable<Integer>
    {
        @Spec
        private CommandSpec spec;

        @Override
        public Integer call()
        {
            spec.commandLine().getOut().print(ExitCodes.HELP);
            spec.commandLine().getOut().flush();

            return ExitCodes.OK;
        }
    }

    @Override
    public Integer call()
    {
        spec.commandLine().usage(spec.commandLine().getErr());

        return ExitCodes.USAGE;
    }

    /**
     * Builds the command line with all commands, including {@link SubCommand} plug-ins.
     *
     * @return a new command line.
     */
    public static CommandLine commandLine()
    {
        return commandLine((name) -> true, "");
    }

    /**
     * Builds the command line for one invocation. Only the requested command is registered, because registering all of them takes
     * half a second and a node should restart quickly.
     *
     * @param args the command-line arguments.
     * @return a command line with the command that the first argument names, or with all commands if it names none.
     */
    public static CommandLine commandLineFor(final String... args)
    {
        final CommandLine one = commandLine(
            (name) -> args.length > 0 && name.equals(args[0]) && !HELP.equals(name), args.length > 1 ? args[1] : "");

        one.setExpandAtFiles(ArgumentGuard.mayExpandArgumentFiles(args));

        final boolean isVersion = 1 == args.length && List.of("-V", "--version").contains(args[0]);

        return isVersion || one.getSubcommands().size() > 1 ? one : commandLine(); // exit-codes is always registered.
    }

    private static CommandLine commandLine(final Predicate<String> isWanted, final String subcommand)
    {
        final CommandLine commandLine = new CommandLine(new Belay());
        final CommandList commands = new CommandList(commandLine);
        COMMANDS.forEach((group, types) -> types.stream()
            .filter((type) -> isWanted.test(nameOf(type)))
            .forEach((type) -> commands.add(
                group, KvCommand.class == type ? KvCommand.commandLine(subcommand) : new CommandLine(type))));
        if (1 != commandLine.getSubcommands().size()) // One built-in command starts faster without the plug-ins.
        {
            ServiceLoader.load(SubCommand.class).stream()
                .filter((provider) -> isWanted.test(provider.type().getAnnotation(Command.class).name()))
                .map(ServiceLoader.Provider::get)
                .forEach((plugIn) -> commands.add(plugIn.helpGroup(), new CommandLine(plugIn)));
        }

        addSectionHeadings(commandLine); // Before exit-codes is added, whose help must be only its table.

        final CommandLine exitCodes = new CommandLine(new ExitCodesCommand());
        // `help exit-codes` prints a usage message, so make the table the whole usage message.
        exitCodes.getCommandSpec().addOption(OptionSpec.builder("-h", "--help").usageHelp(true).hidden(true).build());
        exitCodes.getCommandSpec().usageMessage().synopsisHeading("").customSynopsis(ExitCodes.HELP.split("\n"));
        commands.add(HelpGroup.HELP, exitCodes);
        HelpWrapper.installIn(commandLine);
        SavedDefaults.of(System.getenv()).install(commandLine);
        configureHeaders(commandLine);
        commands.installInHelp();
        commandLine.setExecutionExceptionHandler((ex, failed, result) -> reportFailure(ex, failed.getErr()));
        commandLine.setParameterExceptionHandler((ex, args) -> reportUsageError(ex));
        commandLine.setExecutionStrategy(ArgumentGuard::execute);
        commandLine.setCaseInsensitiveEnumValuesAllowed(true);
        commandLine.getCommandSpec().preprocessor((args, command, arg, info) -> rejectSecretArguments(args, command));
        commandLine.registerConverter(Path.class, InputPath::nonEmpty);
        registerNumberConverter(commandLine, List.of(int.class, Integer.class), Integer::valueOf, "whole number");
        registerNumberConverter(commandLine, List.of(long.class, Long.class), Long::valueOf, "whole number");
        registerNumberConverter(commandLine, List.of(double.class, Double.class), Double::valueOf, "number");

        return commandLine;
    }

    /** Rejects an argument that contains a link secret. Runs before parsing, so that no error message can quote the secret. */
    private static boolean rejectSecretArguments(final List<String> args, final CommandSpec command)
    {
        if (args.stream().anyMatch(SecretFile::containsSecret))
        {
            throw new ParameterException(command.commandLine(), "an argument contains a secret; pass the path of the secret " +
                "file instead");
        }

        return false;
    }

    /** Registers number converters whose error messages do not mention Java types. */
    private static <T extends Number> void registerNumberConverter(
        final CommandLine commandLine, final List<Class<T>> types, final Function<String, T> reader, final String typeName)
    {
        types.forEach((type) -> commandLine.registerConverter(type, (text) ->
        {
            try
            {
                return reader.apply(text);
            }
            catch (final NumberFormatException ex)
            {
                throw new TypeConversionException("'" + text + "' is not a " + typeName);
            }
        }));
    }

    /** A command's header is its one-line description in the list of commands, so its own help does not repeat it. */
    private static void configureHeaders(final CommandLine commandLine)
    {
        final List<String> sections = new ArrayList<>(commandLine.getHelpSectionKeys());
        sections.removeAll(List.of(UsageMessageSpec.SECTION_KEY_HEADER_HEADING, UsageMessageSpec.SECTION_KEY_HEADER));
        commandLine.setHelpSectionKeys(sections);
        final CommandLine help = commandLine.getSubcommands().get(HELP);
        if (null != help)
        {
            help.getCommandSpec().usageMessage().header("Describes all commands, or prints the help of one.")
                .synopsisHeading("Usage: ")
                .description("Prints the help of COMMAND. Without COMMAND, lists all commands with their descriptions.");
        }
    }

    /** Separates the sections of the help of a command and all its subcommands, as in a manual page. */
    private static void addSectionHeadings(final CommandLine command)
    {
        final UsageMessageSpec usage = command.getCommandSpec().usageMessage();
        usage.descriptionHeading("%n").parameterListHeading("%nArguments:%n").optionListHeading("%nOptions:%n");
        if (null != command.getParent())
        {
            usage.commandListHeading("%nCommands:%n");
        }

        if (0 < usage.footer().length && usage.footer()[0].startsWith("Exit status") && usage.footerHeading().isEmpty())
        {
            usage.footerHeading("%n");
        }

        command.getSubcommands().values().forEach(Belay::addSectionHeadings);
    }

    /** Returns the name of a built-in command. Reading it from the annotation would load all subcommands. */
    private static String nameOf(final Class<?> type)
    {
        return type.getSimpleName().replace("Command", "").toLowerCase(Locale.ROOT);
    }

    /** Prints a usage error and the command's synopsis. The full help is omitted, because it would bury the error. */
    private static int reportUsageError(final ParameterException ex)
    {
        final CommandLine refused = ex.getCommandLine();
        final PrintWriter err = refused.getErr();
        final boolean isNoCommand = null == refused.getParent() && ex instanceof UnmatchedArgumentException;
        err.println("belay: " + (isNoCommand ?
            "unknown command '" + ((UnmatchedArgumentException)ex).getUnmatched().get(0) + "'" : ex.getMessage()));
        UnmatchedArgumentException.printSuggestions(ex, err);
        ArgumentGuard.printRemedy(ex, err);
        err.print(HelpWrapper.synopsis(refused.getHelp()));
        err.println("Run '" + refused.getCommandSpec().qualifiedName() + " --help' for more information.");
        err.flush();

        return ExitCodes.USAGE;
    }

    private static int reportFailure(final Exception ex, final PrintWriter err)
    {
        if (ex instanceof OutputFile.WriteException failure && failure.isForStandardOutput())
        {
            return ExitCodes.OUTPUT_CLOSED;
        }

        final int code = exitStatusOf(ex);
        if (ExitCodes.INTERNAL == code && !(ex instanceof NodeRefusedException))
        {
            err.println(ProcessLog.stackTrace("", ex));
        }

        err.println("belay: " + TerminalText.of(IoErrors.describe(ex)));
        err.flush();

        return code;
    }

    private static int exitStatusOf(final Exception ex)
    {
        if (ex instanceof NodeRefusedException refusal)
        {
            return refusal.kind().exitCode();
        }

        if (isLocalAccessFailure(ex))
        {
            return ExitCodes.PRECONDITION;
        }

        if (ex instanceof BelayException failure)
        {
            return switch (failure.code())
            {
                case NO_DRIVER, DRIVER_LOST, NO_NODE, NODE_LOST, TIMEOUT, CLOSED -> ExitCodes.UNREACHABLE;
                case SEVERAL_NODES -> ExitCodes.USAGE;
                case REFUSED, UNKNOWN_MARKET, NOT_OWNER, REPLACED -> ExitCodes.PRECONDITION;
                case INTERRUPTED -> ExitCodes.INTERRUPTED;
            };
        }

        if (ex instanceof ReaderException failure)
        {
            return switch (failure.code())
            {
                case NO_NODE -> ExitCodes.UNREACHABLE;
                case UNKNOWN_MARKET, RETIRED, ANOTHER_HISTORY, NO_POSITIONS, NO_JOURNAL, REPLACED, REFUSED ->
                    ExitCodes.PRECONDITION;
                case DAMAGED -> ExitCodes.CORRUPTION;
                case INTERRUPTED -> ExitCodes.INTERRUPTED;
            };
        }

        if (ex instanceof StoreException failure)
        {
            return switch (failure.result())
            {
                case NO_DRIVER, NO_STORE, NO_OWNER -> ExitCodes.UNREACHABLE;
                case UNKNOWN -> ExitCodes.NOT_DURABLE;
                case OUT_OF_BOUNDS, NOT_A_NUMBER, OVERFLOW -> ExitCodes.NEGATIVE;
                case DONE, CONFLICT, COMPACTED, FULL, TOO_LARGE, FUTURE, UNSUPPORTED, INTERRUPTED, LOCKED, UNROUTABLE, ABORTED ->
                    ExitCodes.PRECONDITION;
            };
        }

        if (ex instanceof UnreachableException)
        {
            return ExitCodes.UNREACHABLE;
        }

        if (ex instanceof ConfigException)
        {
            return ExitCodes.USAGE;
        }

        if (ex instanceof CorruptJournalException || ex instanceof CorruptObjectException)
        {
            return ExitCodes.CORRUPTION;
        }

        return ex instanceof JournalException || ex instanceof SnapshotException || ex instanceof CoordinatorRefusedException ||
            ex instanceof IOException || ex instanceof UncheckedIOException ?
            ExitCodes.PRECONDITION : ExitCodes.INTERNAL;
    }

    /**
     * Returns whether the command failed before it could contact anything, because access was denied or its own media driver did
     * not start. Such a failure must not be reported as "unreachable": the node may well be running.
     */
    private static boolean isLocalAccessFailure(final Throwable ex)
    {
        return null != ex && (ex instanceof AccessDeniedException || ex instanceof DriverRefusedException ||
            isLocalAccessFailure(ex.getCause()));
    }

    /**
     * Returns whether the process should exit as soon as its standard output is closed. A replay with {@code --target} should
     * not, because its frames may go elsewhere. {@code cluster status --watch} should: it writes to a pipe only after a change,
     * so it would otherwise outlive the process that reads the pipe.
     */
    static boolean exitsWhenOutputCloses(final String... args)
    {
        if (args.length > 1 && "kv".equals(args[0]))
        {
            return STREAMING_KV_COMMANDS.contains(args[1]); // Any later argument may be a key or a value.
        }

        return args.length > 0 && (STREAMING_COMMANDS.contains(args[0]) || List.of(args).contains("--watch")) &&
            Stream.of(args).noneMatch((argument) -> argument.startsWith("--target"));
    }

    private static boolean isService(final String... args)
    {
        return args.length > 0 && (SERVICES.contains(args[0]) || String.join(" ", args).matches("(files run|kv serve).*"));
    }

    private static boolean needsTimestamps(final String... args)
    {
        return isService(args) && null == System.getenv(SYSTEMD_JOURNAL) && !SupervisorWatch.isSupervised() &&
            !Progress.isTerminal();
    }

    /**
     * Runs one command, and exits the JVM with its exit status.
     *
     * @param args the command-line arguments.
     */
    public static void main(final String[] args)
    {
        FatalErrors.install();
        StandardOutput.install();
        SupervisorWatch.install();
        HeapGrowthMonitor.start();
        DevDefaults.select(args);
        ProcessLog.install(
            needsTimestamps(args) ? new TimestampingOutputStream(System.err, SystemEpochClock.INSTANCE) : System.err);
        if (isService(args) || (args.length > 0 && "up".equals(args[0]) && !List.of(args).contains("--systemd")))
        {
            ProcessLog.configureFromEnvironment();
        }

        if (exitsWhenOutputCloses(args))
        {
            OutputPipeMonitor.exitWhenClosed();
        }

        final CommandLine commandLine = commandLineFor(args)
            .setOut(new PrintWriter(System.out, true, StandardCharsets.UTF_8))
            .setErr(new PrintWriter(System.err, true, StandardCharsets.UTF_8));
        final int code = commandLine.execute(args);
        commandLine.getOut().flush();
        System.exit(StopSignal.unlessSignalled(StandardOutput.finalExitStatus(code, System.err)));
    }
}
