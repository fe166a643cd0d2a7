package io.belay.cli;

import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.MissingParameterException;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.ParseResult;
import picocli.CommandLine.UnmatchedArgumentException;

import java.io.File;
import java.io.PrintWriter;
import java.util.List;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Prevents a command from exiting with status 0 after it has taken a key, a value or a name for something else. Picocli rejects
 * most unexpected options, but it reads {@code -hedged} as {@code -h}, {@code -Data} as a setting, and {@code @name} as a file of
 * arguments.
 */
final class ArgumentGuard
{
    /** The commands outside {@code belay kv} that store or remove what their arguments name. */
    private static final Set<String> DATA_COMMANDS = Set.of(
        "belay append", "belay snapshot", "belay files add", "belay files rm", "belay readers forget", "belay cluster remove");
    private static final Set<String> HELP_OPTIONS = Set.of("-h", "--help", "-V", "--version");
    private static final Pattern WORD_READ_AS_HELP = Pattern.compile("-[hV]++.+", Pattern.DOTALL);
    /** A key of Belay or Aeron, or any other dotted key with a value. */
    private static final Pattern SETTING = Pattern.compile("(belay|aeron)\\..*|[^=.]*\\.[^=]*=.*", Pattern.DOTALL);
    private static final String REMEDY = ". Nothing was done. Put -- before arguments that begin with a minus sign";

    private ArgumentGuard()
    {
    }

    /** Returns false if an argument that begins with @ may be a key, a value or a published name, or if it names a file. */
    static boolean mayExpandArgumentFiles(final String... args)
    {
        final String command = String.join(" ", args);

        return !command.startsWith("kv ") && !command.startsWith("files rm ") &&
            Stream.of(args).noneMatch((argument) -> argument.startsWith("@") && new File(argument).exists());
    }

    /** Checks a parsed command line, and then runs its command or prints the requested help. Returns the exit status. */
    static int execute(final ParseResult root)
    {
        check(root);

        return new CommandLine.RunLast().execute(root);
    }

    /** Throws a {@link ParameterException} if an argument that was parsed as an option may be data. */
    static void check(final ParseResult root)
    {
        final List<CommandLine> commands = root.asCommandLineList();
        final CommandLine command = commands.get(commands.size() - 1);
        final boolean takesData = takesData(command.getCommandSpec());
        if (command.isUsageHelpRequested() || command.isVersionHelpRequested())
        {
            final List<String> args = root.originalArgs();
            for (final String argument : args)
            {
                if (WORD_READ_AS_HELP.matcher(argument).matches())
                {
                    throw new ParameterException(command, "unknown option '" + argument + "'" + REMEDY);
                }
            }

            // The names of the subcommands and one option are as many as the commands, which include belay itself.
            if (takesData && (args.size() != commands.size() || !HELP_OPTIONS.contains(args.get(args.size() - 1))))
            {
                throw new ParameterException(command, "-h, --help, -V and --version must be the only argument" + REMEDY);
            }
        }

        if (takesData)
        {
            requireSettings(command);
        }
    }

    /** Explains how to pass data that picocli has taken for an unknown option, and has rejected or skipped. */
    static void printRemedy(final ParameterException ex, final PrintWriter err)
    {
        if ((ex instanceof UnmatchedArgumentException || ex instanceof MissingParameterException) &&
            takesData(ex.getCommandLine().getCommandSpec()))
        {
            err.println("If an argument begins with a minus sign but is not an option, put -- before it.");
        }
    }

    private static boolean takesData(final CommandSpec command)
    {
        return DATA_COMMANDS.contains(command.qualifiedName()) ||
            (command.qualifiedName().startsWith("belay kv ") && !command.positionalParameters().isEmpty());
    }

    private static void requireSettings(final CommandLine command)
    {
        final OptionSpec define = command.getCommandSpec().findOption("-D");
        for (final String setting : null == define ? List.<String>of() : define.originalStringValues())
        {
            if (!SETTING.matcher(setting).matches())
            {
                throw new ParameterException(command, "'-D" + setting + "' is not a setting such as -Dbelay.node=alpha" + REMEDY);
            }
        }
    }
}
