package io.belay.bench.command;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;

import io.belay.cli.Belay;
import io.belay.cli.common.HelpGroup;
import io.belay.node.cli.ExitCodes;
import org.junit.jupiter.api.Test;
import picocli.CommandLine;
import picocli.CommandLine.Help.Ansi;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.UsageMessageSpec;

/** The help of all commands, including plug-ins, on a terminal of 24 lines and 80 columns. */
class HelpTest
{
    private static final int LINES = 24;
    private static final int COLUMNS = 80;
    /** Commands that only other commands start. */
    private static final Set<String> INTERNAL = Set.of("child", "trader");
    private static final String DESCRIBED_COMMAND = "  [a-z-]+  +[A-Z].*\\.";

    @Test
    void shouldFitTheOverviewOnOneScreenWithThePrompt()
    {
        final String overview = run(ExitCodes.OK, "--help");

        assertTrue(overview.lines().count() < LINES, overview);
        assertTrue(overview.lines().allMatch((line) -> line.length() <= COLUMNS), overview);
        assertTrue(overview.contains("'belay help'"), overview);
        assertEquals(overview, run(ExitCodes.OK, "-h"));
        assertEquals(overview, run(ExitCodes.USAGE));
    }

    @Test
    void shouldDescribeTheFirstCommandsInTheOverviewAndThenNameAllOthers()
    {
        final List<String> lines = run(ExitCodes.OK, "--help").lines().filter((line) -> line.startsWith("  ")).toList();
        final List<String> first = lines.subList(0, 4);

        assertEquals(List.of("dev", "demo", "init", "up"), first.stream().map(HelpTest::firstWord).toList());
        assertTrue(first.stream().allMatch((line) -> line.matches(DESCRIBED_COMMAND)), first::toString);

        final Stream<String> others = lines.stream().skip(first.size())
            .flatMap((line) -> Stream.of(line.substring(line.lastIndexOf("  ")).strip().split(" ", -1)));
        assertEquals(userCommands(), Stream.concat(first.stream().map(HelpTest::firstWord), others).sorted().toList());
    }

    @Test
    void shouldListEveryUserCommandInAGroupWithADescription()
    {
        final String help = run(ExitCodes.OK, "help");

        final List<String> listed = new ArrayList<>();
        for (final HelpGroup group : HelpGroup.values())
        {
            final List<String> lines = linesOf(group, help);
            assertEquals(HelpGroup.OTHER == group, lines.isEmpty(), () -> group + " lists " + lines);
            for (final String line : lines)
            {
                assertTrue(line.matches(DESCRIBED_COMMAND), () -> "the header must be one sentence: '" + line + "'");
                listed.add(firstWord(line));
            }
        }

        assertEquals(userCommands(), listed.stream().sorted().toList());
        assertTrue(help.lines().allMatch((line) -> line.length() <= COLUMNS), help);
    }

    @Test
    void shouldListPlugInsInTheGroupThatTheyChoose()
    {
        final List<String> lines = linesOf(HelpGroup.DEMOS, run(ExitCodes.OK, "help"));

        assertEquals(List.of("bench", "demo"), lines.stream().map(HelpTest::firstWord).sorted().toList());
    }

    @Test
    void shouldFitEveryLineOfHelpIn80Columns()
    {
        final List<String> tooLong = new ArrayList<>();
        for (final CommandLine command : withSubcommands(Belay.commandLine()).toList())
        {
            Stream.concat(
                Stream.of(command.getCommandSpec().usageMessage().footer()),
                command.getUsageMessage().lines().filter((line) -> !line.contains(".properties")))
                .filter((line) -> line.length() > COLUMNS)
                .forEach((line) -> tooLong.add(command.getCommandName() + ": " + line));
        }

        assertEquals(List.of(), tooLong);
    }

    @Test
    void shouldNeverWrapInsideTheNameOfASettingOrAnOption()
    {
        final List<String> broken = new ArrayList<>();
        for (final CommandLine command : withSubcommands(Belay.commandLine()).toList())
        {
            final String declared = declaredText(command.getCommandSpec());
            final List<String> lines = command.getUsageMessage(Ansi.OFF).lines().toList();
            for (int i = 1; i < lines.size(); i++)
            {
                final String before = lines.get(i - 1).substring(lines.get(i - 1).lastIndexOf(' ') + 1);
                final String after = firstWord(lines.get(i));
                // Two plain words may form another by chance, as "at" and "a" do in "data".
                final boolean isName = !before.isEmpty() && !after.isEmpty() && !(before + after).matches("[a-zA-Z]+");
                if (isName && declared.contains(before + after))
                {
                    broken.add(command.getCommandSpec().qualifiedName() + ": " + before + " " + after);
                }
            }
        }

        assertEquals(List.of(), broken);
    }

    @Test
    void shouldWrapAtTheSamePlacesWithColours()
    {
        withSubcommands(Belay.commandLine()).forEach((command) -> assertEquals(
            command.getUsageMessage(Ansi.OFF), command.getUsageMessage(Ansi.ON).replaceAll("\\e\\[[0-9;]*m", "")));
    }

    @Test
    void shouldWrapTheSynopsisAfterAUsageError()
    {
        final String error = run(ExitCodes.USAGE, "kv", "get");
        final String synopsis = run(ExitCodes.OK, "kv", "get", "--help").split("\n\n", 2)[0];

        assertTrue(synopsis.lines().count() > 1 && error.contains(synopsis), error);
    }

    /** Returns all the text from which the help of a command is made, before it is wrapped. */
    private static String declaredText(final CommandSpec command)
    {
        final UsageMessageSpec usage = command.usageMessage();

        return Stream.of(
            Stream.of(usage.description()),
            Stream.of(usage.footer()),
            usage.exitCodeList().values().stream(),
            command.args().stream().flatMap((argument) -> Stream.of(argument.description())),
            command.options().stream().flatMap((option) -> Stream.of(option.names()))
                .map((name) -> "[" + name + "=" + command.findOption(name).paramLabel() + "]"),
            command.subcommands().values().stream()
                .flatMap((subcommand) -> Stream.of(subcommand.getCommandSpec().usageMessage().description())))
            .flatMap((texts) -> texts).collect(Collectors.joining(" "));
    }

    private static Stream<CommandLine> withSubcommands(final CommandLine command)
    {
        return Stream.concat(Stream.of(command), command.getSubcommands().values().stream().flatMap(HelpTest::withSubcommands));
    }

    private static List<String> userCommands()
    {
        final Set<String> names = new TreeSet<>(Belay.commandLine().getSubcommands().keySet());
        names.removeAll(INTERNAL);

        return List.copyOf(names);
    }

    private static List<String> linesOf(final HelpGroup group, final String help)
    {
        return help.lines().dropWhile((line) -> !line.equals(group.heading() + ":")).skip(1)
            .takeWhile((line) -> !line.isEmpty()).toList();
    }

    private static String firstWord(final String line)
    {
        return line.strip().split(" ", 2)[0];
    }

    /** Runs a command, and returns its standard output and standard error. */
    private static String run(final int expectedStatus, final String... args)
    {
        final StringWriter text = new StringWriter();
        final PrintWriter out = new PrintWriter(text);
        assertEquals(expectedStatus, Belay.commandLineFor(args).setOut(out).setErr(out).execute(args), text::toString);

        return text.toString();
    }
}
